// Updates the page to match the elements from Python. Only differences are written, so the focus and typed text stay.
const SVG = "http://www.w3.org/2000/svg";

// If the element with the focus goes away, the focus returns to the element that had it before.
let focused = [];
addEventListener("focusin", ({ target }) => (focused = [target, ...focused.filter((it) => it.isConnected && it !== target)]));
new MutationObserver(() => {
  const usable = (it) => it.isConnected && !it.disabled;
  if (focused.length && !usable(focused[0])) focused.find(usable)?.focus({ preventScroll: true });
}).observe(document, { childList: true, subtree: true, attributeFilter: ["disabled"] });

export function patch(parent, children) {
  const tagOf = (node) => node?.localName ?? node?.nodeName;
  children.forEach((child, place) => {
    const [tag, attributes, inner] = typeof child === "string" ? ["#text", {}] : child;
    const fits = (node) => tagOf(node) === tag && node.given?.id === attributes.id;
    const later = [...parent.childNodes].slice(place);
    let node = attributes.id ? later.find(fits) : fits(later[0]) && later[0];
    if (node) later.slice(0, later.indexOf(node)).forEach((gone) => gone.remove());
    else {
      node = inner ? document.createElementNS(tag === "svg" ? SVG : parent.namespaceURI, tag) : new Text();
      parent.insertBefore(node, later[0] ?? null);
      if (!later[0]?.id) later[0]?.remove();
    }
    if (inner) {
      patch(node, inner);
      setAttributes(node, attributes);
    } else if (node.data !== child) node.data = child;
  });
  while (parent.childNodes.length > children.length) parent.lastChild.remove();
}

function setAttributes(node, attributes) {
  const old = node.given ?? {};
  const preventScroll = !node.given && "data-opens-in-place" in attributes;
  node.given = attributes;
  for (const name in old) if (!(name in attributes)) node.removeAttribute(name);
  if (node.localName === "input") node.checked = "checked" in attributes;
  for (const [name, value] of Object.entries(attributes)) {
    if (old[name] === value) continue;
    if (name === "style") node.style.cssText = value; // The Content-Security-Policy forbids setting `style` as an attribute.
    else node.setAttribute(name, value);
    // Don't overwrite a field while the reader types, because Python's answer can lack the newest letters.
    // But Python can empty a field after Enter, if the reader has typed nothing since then.
    const isTyping = node.localName === "input" && node === document.activeElement && attributes["on-input"] && (value || node.value !== node.entered);
    if (name === "value" && !isTyping) node.value = value;
    if (name === "data-focus") queueMicrotask(() => queueMicrotask(() => focus(node, preventScroll))); // This runs after all scrolling.
    if (name === "data-centre") queueMicrotask(() => centre(node));
    if (name === "data-reveal" && !preventScroll) queueMicrotask(() => node.scrollIntoView({ block: "nearest" }));
  }
}

function focus(node, preventScroll) {
  node.focus({ preventScroll });
  node.select?.();
  if (node.hasAttribute("data-keeps-top") && node.getBoundingClientRect().top < 0) node.scrollIntoView({ block: "start" });
}

function centre(node) {
  const row = node.getBoundingClientRect(), list = node.parentNode.getBoundingClientRect();
  if (row.top < list.top || row.bottom > list.bottom) node.parentNode.scrollTop += row.top - list.top - (list.height - row.height) * 0.7;
}
