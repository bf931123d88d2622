// Shows what Python answers, and tells Python what the reader does. `host.py` is the other side.
import { patch } from "./elements.js";
import { KINDS, paint } from "./painter.js";
import { Recording } from "./recording.js";
import { openTeacher, updateTeacher } from "./teacher.js";

const $ = (selector) => document.querySelector(selector), all = (selector) => [...document.querySelectorAll(selector)];
const dark = matchMedia("(prefers-color-scheme: dark)"), calm = matchMedia("(prefers-reduced-motion: reduce)");
const PREFIX = "raftlab ";
const SEEN = "seen"; // Back and Forward lead to an address with this mark, but a link doesn't.
const now = { keys: [] };
const early = []; // These keys wait until Python has answered the previous key.
const AHEAD = 6, ready = []; // Python works some frames ahead, so one slow frame doesn't stop the motion
let worker, waiting, frame, lastTick, isQuick;
let pauseEnd = 0, pauseTimer; // see `pauseAtExplanation`
let recording, held; // `held` collects Python's answers until Python reaches the end of the played recording.

// -- Python ---------------------------------------------------------------------------------------------------------

function start() {
  if (worker) worker.onerror = (event) => event.preventDefault(); // Ignore the error that comes from stopping a busy Python.
  worker?.terminate();
  worker = new Worker(new URL("worker.js", import.meta.url), { type: "module", name: language });
  worker.onerror = (event) => fail(event.message ?? "", event.message ? "browser" : "network");
  worker.onmessage = ({ data }) => {
    const isTick = !data.isExtra && "tick" in waiting.shift();
    isQuick = isTick && data.tookMs < 25; // Work ahead only while ticks are quick, or a click would wait behind them.
    if (isTick && now.moving && !held && !data.failure && !data.reason) return ready.push(data.answer);
    showReady();
    if (data.failure) fail(data.failure, data.reason);
    else if (held) takeOver(JSON.parse(data.answer), data.isExtra);
    else show(JSON.parse(data.answer));
    if (data.reason) showFailure(data.reason);
    showState();
    if (early.length) setTimeout(pressEarlyKeys); // The delay lets the focus move first.
  };
  [waiting, held, ready.length] = [[], {}, 0];
  showReading();
  open();
}

function showState() {
  const isBusy = held || early.length || waiting.some((it) => !("tick" in it));
  const state = isBusy ? "busy" : now.moving ? "moving" : "still";
  if (document.body.dataset.state !== state) document.body.dataset.state = state;
  showReading();
}

// Python can need some seconds before it shows its own progress. Until then, the reader must see that the files have arrived.
function showReading() {
  const names = waiting.flatMap((it) => it.files ?? []).map((it) => it.name), isHidden = !names.length || !!$("#loading");
  if (!isHidden) $("#reading b").textContent = names.join(", ");
  if ($("#reading").hidden !== isHidden) $("#reading").hidden = isHidden;
}

async function playRecording() {
  recording?.stop();
  const mine = (recording = new Recording());
  $("#starting").hidden = true;
  document.body.classList.add("starting");
  const isEnough = await mine.play(location.hash, browser(), show).catch(() => false);
  if (held && mine === recording && !isEnough) $("#starting").hidden = false;
}

function catchUp() {
  const tick = recording.stop();
  if (tick) send({ tick });
}

function takeOver(answer, isExtra) {
  catchUp();
  held = { ...held, ...answer, store: { ...held.store, ...answer.store } };
  if (waiting.length && !isExtra) return;
  const whole = held;
  [held, $("#starting").hidden] = [null, true];
  document.body.classList.remove("starting");
  show(whole);
  performance.mark("live");
}

function send(message) {
  if (held && (message.action || message.key || message.files)) {
    // A reader who sees no result clicks again. The second click must not undo the first one.
    if (!message.files && JSON.stringify(message) === JSON.stringify(waiting.at(-1))) return;
    catchUp();
    $("#starting").hidden = false;
  }
  waiting.push(message);
  if (!("tick" in message)) document.body.dataset.state = "busy";
  if (message.files) showReading();
  worker.postMessage(message);
}

function open() {
  early.length = 0;
  $("#failure").hidden = true;
  send({ open: location.hash, is_return: history.state === SEEN, browser: browser() });
  history.replaceState(SEEN, "");
  if (held) playRecording();
  scrollTo(0, 0);
}

function addressIn(wanted) {
  const address = new URL(location);
  if (wanted !== "en" || wanted !== language) address.searchParams.set("lang", wanted);
  return address.href;
}

// Python can't change its language while it runs, so the page loads again.
function changeLanguage(wanted) {
  try { localStorage.setItem("raftlab-language", wanted); } catch { /* Without storage, the address still has the language. */ }
  location.replace(addressIn(wanted));
}

function browser() {
  const found = { width: innerWidth, height: innerHeight, is_dark: dark.matches, is_calm: calm.matches, is_touch: matchMedia("(hover: none)").matches, site: addressIn(language).split("#")[0] };
  try {
    const ours = Object.entries(localStorage).filter(([name]) => name.startsWith(PREFIX));
    return { ...found, storage: Object.fromEntries(ours.map(([name, text]) => [name.slice(PREFIX.length), text])) };
  } catch {
    return { ...found, can_store: false };
  }
}

function fail(text, reason = "bug") {
  recording.stop();
  held = null;
  $("#starting").hidden = true;
  console.error(text);
  now.moving = false;
  $("#failure code").textContent = text.trim().split("\n").pop();
  showFailure(reason);
}

// -- what the reader sees -------------------------------------------------------------------------------------------

function show(answer) {
  Object.assign(now, answer);
  if ($("#go-on")) pauseEnd = Math.max(pauseEnd, performance.now() + 200);
  if (answer.view) patch($("#page"), [answer.view]), pauseAtExplanation();
  if (answer.went && answer.went !== location.hash) history.pushState(SEEN, "", answer.went);
  if (answer.went) scrollTo(0, 0);
  if (answer.title) document.title = answer.title;
  if (answer.view) updateTeacher();
  // In a lecture, a new title means that a scene has just loaded.
  if (answer.title && $("[data-clicker]")) for (const key of early.splice(0)) if (!onlyMoves(key)) early.push(key);
  if (answer.address && !waiting.some((it) => "open" in it)) history.replaceState(SEEN, "", answer.address);
  if ("error" in answer) { // Backticks mark code.
    const code = (textContent) => Object.assign(document.createElement("code"), { textContent });
    $("#error").replaceChildren(...answer.error.split("`").map((it, place) => place % 2 ? code(it) : it).filter(Boolean));
  }
  for (const [download, text] of Object.entries(answer.downloads ?? {})) {
    Object.assign(document.createElement("a"), { download, href: URL.createObjectURL(new Blob([text])) }).click();
  }
  try {
    for (const [name, text] of Object.entries(answer.store ?? {})) localStorage.setItem(PREFIX + name, text);
  } catch {
    send({ browser: { can_store: false } });
  }
  if (Object.keys(answer).length) draw();
  if (now.moving && !frame) [lastTick, frame] = [performance.now(), requestAnimationFrame(tick)];
}

function showReady(count = ready.length) {
  for (const answer of ready.splice(0, count)) show(JSON.parse(answer));
}

function tick(time) {
  showReady(1);
  if (!now.moving) showReady();
  showState();
  frame = now.moving && requestAnimationFrame(tick);
  const room = () => AHEAD - ready.length - waiting.length;
  if (!now.moving || room() < 1 || waiting.some((it) => !isQuick || !("tick" in it))) return;
  const elapsed = Math.max(0, Math.min(250, time - lastTick));
  send({ tick: elapsed });
  if (isQuick && room() && elapsed < 25) send({ tick: elapsed });
  lastTick = time;
}

function draw() {
  for (const canvas of all("canvas[draw]")) {
    if (!canvas.clientWidth) continue; // The signs of a closed legend are painted when it opens.
    const [left, top, width, height] = canvas.dataset.area.split(" ").map(Number), name = canvas.given.draw;
    const scale = (canvas.clientWidth * devicePixelRatio) / width, context = canvas.getContext("2d");
    const size = { width: Math.round(width * scale), height: Math.round(height * scale) };
    if (canvas.width !== size.width || canvas.height !== size.height) Object.assign(canvas, size);
    context.setTransform(scale, 0, 0, scale, -left * scale, -top * scale);
    context.clearRect(left, top, width + 9, height + 9);
    paint(context, [...now[`${name} still`], ...now[`${name} moving`]].map(shapeOf));
  }
}

function shapeOf([kind, , opacity, ...values]) {
  const shape = { kind, opacity };
  KINDS[kind].forEach((name, place) => (shape[name] = values[place]));
  return shape;
}

// -- what the reader does -------------------------------------------------------------------------------------------

function act(node, attribute, ...values) {
  if (node?.given?.[attribute]) send({ action: node.given[attribute], with: values });
}

// The lecture uses Escape. So, if the browser allows it, Escape goes to the page and doesn't end the full screen.
function changeFullScreen() {
  if (document.fullscreenElement) document.exitFullscreen();
  else document.documentElement.requestFullscreen?.().then(() => navigator.keyboard?.lock(["Escape"])).catch(() => {});
}

// `navigator.clipboard` is missing on a host without HTTPS, such as a teacher's computer.
function copy(text) {
  function fill(event) {
    event.clipboardData.setData("text/plain", text);
    event.preventDefault();
  }
  addEventListener("copy", fill);
  if (!document.execCommand("copy")) navigator.clipboard?.writeText(text).catch(() => {});
  removeEventListener("copy", fill);
}

// In a lesson, "Next picture" turns into "Next step" when the explanation appears. This new button works only after a short
// pause, or quick presses would skip the explanation. If nobody has just pressed "Next picture", the pause is too short to notice.
function pauseAtExplanation() {
  const button = $("[data-leaves-reply]"), leftMs = pauseEnd - performance.now();
  clearTimeout(pauseTimer);
  $(".button[aria-disabled]")?.removeAttribute("aria-disabled");
  if (!button || leftMs <= 0) return;
  button.setAttribute("aria-disabled", "true"); // With `disabled`, the button would lose the focus.
  pauseTimer = setTimeout(pauseAtExplanation, leftMs);
}

addEventListener("click", ({ target, clientX, clientY, detail }) => {
  const [clicked, pointed, copied] = ["on-click", "on-point", "data-copy"].map((name) => target.closest(`[${name}]`));
  if (clicked?.hasAttribute("aria-disabled")) return;
  if (clicked?.id === "go-on") pauseEnd = performance.now() + 700;
  if (detail > 1 && target.matches(".home .node")) return; // A double click would restart the crashed node at once.
  if (target.matches("button.language")) return changeLanguage(target.lang);
  if (target.closest("[data-restart]")) return start();
  if (target.closest("[data-fullscreen]")) changeFullScreen();
  if (target.closest("[data-teacher]")) openTeacher();
  if (copied) copy(copied.dataset.copy);
  if (target.maxLength === 1) target.select(); // The next digit replaces the digit in this field.
  // After a mouse click, Enter must confirm the dialog, and not press the clicked button again. A key has `detail` 0.
  const dialog = $("[role=dialog]:has([data-keys=enter], [on-enter])");
  if (clicked && detail && dialog) (dialog.querySelector("[on-enter]") ?? dialog).focus({ preventScroll: true });
  const box = pointed?.getBoundingClientRect();
  if (held && clicked?.matches(".node")) clicked.dataset.early = ""; // Without an answer, the click would seem lost.
  if (clicked) act(clicked, "on-click");
  else if (box) act(pointed, "on-point", (clientX - box.x) / box.width, (clientY - box.y) / box.height);
});

// A node can move while the mouse button is down. The click must still go to this node.
addEventListener("pointerdown", ({ target, pointerId }) => target.matches("button.node") && target.setPointerCapture(pointerId));

function takeFiles({ target }) {
  if (target.files.length) send({ action: target.given["on-files"], files: [...target.files] });
  target.value = "";
}

addEventListener("input", (event) => (event.target.files ? takeFiles(event) : act(event.target, "on-input", event.target.value)));
// The page can change while the file dialog is open. If the field is gone then, its event doesn't reach the window.
addEventListener("click", ({ target }) => target.files && target.addEventListener("input", takeFiles));

addEventListener("dragover", (event) => event.preventDefault());
addEventListener("drop", async (event) => {
  event.preventDefault();
  const items = [...event.dataTransfer.items].filter((it) => it.kind === "file");
  drop((await Promise.all(items.map(filesOf))).flat());
});

async function filesOf(item) {
  const [file, entry] = [item.getAsFile(), item.webkitGetAsEntry()];
  const files = entry?.isDirectory ? await filesIn(entry).catch(() => [file]) : [file];
  return files.length ? files : [{ name: entry.name, isEmptyFolder: true }]; // Python reports the empty folder to the reader.
}

// Hidden and empty files in a folder are skipped, as in the terminal. The name of each file includes its folders.
async function filesIn(entry) {
  if (entry.isFile) {
    const file = await new Promise((...ends) => entry.file(...ends));
    return file.size ? [new File([file], entry.fullPath.slice(1), { lastModified: file.lastModified })] : [];
  }
  const [reader, entries] = [entry.createReader(), []];
  for (let some; (some = await new Promise((...ends) => reader.readEntries(...ends))).length; ) entries.push(...some);
  const shown = entries.filter((it) => !it.name.startsWith(".")).sort((a, b) => a.name.localeCompare(b.name));
  return (await Promise.all(shown.map(filesIn))).flat();
}

function drop(files) {
  if (files.length) send({ dropped: true, files }); // Python chooses the field, because the shown page can be outdated.
}

// "c" opens a menu, and "1" chooses in it. So a key must wait until the page shows the result of the previous key.
const isOpening = () => waiting.some((it) => "open" in it);
const isAnswerDue = () => waiting.some((it) => it.action || it.key);

function isEarly({ key, target, isTrusted, repeat }) {
  if (!isTrusted || repeat || target.matches("[data-restart]")) return false;
  // A teacher doesn't wait for the first picture of a lecture.
  if (location.hash.startsWith("#/present/")) return /^(.|Enter|Escape|Home|End|Page.+|Arrow.+)$/.test(key) && (early.length > 0 || isOpening() || isAnswerDue());
  if (held || !$(".acting")) return false;
  return /^(.|Enter|Escape|Backspace|ArrowDown|ArrowUp)$/.test(key) && (early.length > 0 || (isAnswerDue() && !target.matches("input")));
}

// While a scene loads, these keys would skip its first steps. After "/" or "s", they choose a cut or a scene.
const onlyMoves = (key) => /^([ np]|Enter|Home|End|Page.+|Arrow.+)$/.test(key) && !["/", "s"].some((it) => early.includes(it));

function pressEarlyKeys() {
  while (early.length && !isOpening() && !isAnswerDue()) {
    const key = early.shift();
    if (!document.activeElement.dispatchEvent(new KeyboardEvent("keydown", { key, bubbles: true, cancelable: true }))) continue;
    // The browser doesn't type or click for a simulated key, so we do that here.
    const node = document.activeElement;
    if (node.matches("button, a, summary") && (key === "Enter" || key === " ")) node.click();
    else if (node.matches("input") && key === "Backspace") document.execCommand("delete");
    else if (node.matches("input") && key.length === 1) document.execCommand("insertText", false, key);
  }
  showState();
}

// After the last node, or if none of them has the focus, the first node gets it.
function focusNext(nodes) {
  nodes[(nodes.indexOf(document.activeElement) + 1) % nodes.length].focus();
}

// A Chinese input method sends other characters for some keys. A text field still gets the Chinese character.
const KEY_NAMES = { " ": "space", "？": "?", "、": "/", "：": ":", "，": ",", "。": ".", "【": "[", "】": "]" };

addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.isComposing) return;
  // While a lecture loads, its button for F5 doesn't exist yet. The browser would load the page again.
  if (event.key === "F5" && location.hash.startsWith("#/present/") && $("#failure").hidden && (held || isOpening())) {
    return event.repeat || document.fullscreenElement || changeFullScreen(), event.preventDefault();
  }
  if (isEarly(event)) return (isOpening() && onlyMoves(event.key)) || early.push(event.key), event.preventDefault();
  const { target } = event;
  const key = KEY_NAMES[event.key] ?? (event.key.length > 1 ? event.key.toLowerCase().replace("arrow", "") : event.key.normalize("NFKC"));
  if (event.repeat && key === "enter" && $("[data-leaves-reply]")) return event.preventDefault(); // A held key must not skip an explanation.
  if (key === "t") pauseEnd = 0, pauseAtExplanation(); // Nobody presses the key of "Try again" to skip an animation.
  const isShortcut = key === "escape" || (target.inputMode === "numeric" && /^[a-z]$/.test(key));
  if (target.matches("input, textarea, select") && !isShortcut) {
    if (key === "enter") act(target, "on-enter", (target.entered = target.value));
    if (key === "enter" && target.inputMode === "numeric") target.select(); // The next answer replaces this one.
    // A digit after a full field belongs to the next field. Backspace in an empty field deletes the digit before it.
    const digits = [...all("input[maxlength='1']")];
    const step = /^\d$/.test(key) && target.selectionStart === 1 ? 1 : key === "backspace" && !target.value ? -1 : 0;
    const neighbour = step && digits.includes(target) && digits[digits.indexOf(target) + step];
    if (neighbour) neighbour.focus(), neighbour.select();
    return;
  }
  if (target.matches("button, a, summary") && (key === "enter" || key === "space")) return;
  if (event.repeat && $("[data-clicker]")) return event.preventDefault(); // A held key must not skip many steps.
  const dialog = $("[role=dialog]");
  if (!dialog && parent !== window && $("[data-leave]")?.dataset.leave.split(" ").includes(key)) {
    event.preventDefault();
    return parent.focus(); // the next key goes to the slides around this frame
  }
  const options = all("[role=dialog] .menu button:enabled");
  const owner = all(dialog ? "[role=dialog] [data-keys]" : "[data-keys]").find((node) => !node.disabled && node.dataset.keys.split(" ").includes(key));
  if (key === "f5" && owner && document.fullscreenElement) return event.preventDefault(); // F5 never ends the full screen.
  if (owner?.inputMode === "numeric") return owner.focus(), owner.select(); // the digit goes into the field
  if (dialog && !owner && /^\p{L}$/u.test(key)) return dialog.querySelector("input")?.focus(); // the letter goes into the field
  if (owner) dialog?.focus(); // Otherwise, Enter would press the button with the focus instead of sending the choice.
  if (owner?.matches("input")) owner.focus();
  else if (owner) owner.click();
  else if (options.length && (key === "down" || key === "up")) focusNext(key === "down" ? options : options.reverse());
  else if (!dialog && now.keys.includes(key)) send({ key });
  else return;
  event.preventDefault();
});

// A teacher leaves the mouse somewhere, and goes on with the keys. Then present.css ignores what is under the mouse.
for (const name of ["keydown", "pointermove", "pointerdown"]) {
  addEventListener(name, () => document.documentElement.toggleAttribute("data-mouse-rests", name === "keydown"));
}

// A click must not give the focus to the legend's button, to "Previous picture" or to a lesson's node. Otherwise, Enter would press it again.
addEventListener("mousedown", (event) => event.target.closest("[popovertarget], [data-look=previous], .lesson button.node") && event.preventDefault());

function changed() {
  send({ browser: browser() });
  draw();
}
for (const name of ["resize", "storage", "focus"]) addEventListener(name, changed);
for (const wish of [dark, calm]) wish.addEventListener("change", changed);
addEventListener("hashchange", () => $(":fullscreen [data-clicker]") && document.exitFullscreen());
addEventListener("hashchange", open);
// A reload closes the reader's files, so the browser asks first.
addEventListener("beforeunload", (event) => $("[data-has-files]") && $("#failure").hidden && event.preventDefault());
document.fonts.addEventListener("loadingdone", draw);
addEventListener("toggle", draw, true);
if (!obstacle) start(); // see failure.js
