// Shows the beats of a run. Each key press goes to another beat. Each beat has an address, such as #beat=3.
const story = JSON.parse(document.getElementById("story").textContent);
const $ = (name) => document.getElementById(name);
const canvas = $("picture"), context = canvas.getContext("2d");
const calm = matchMedia("(prefers-reduced-motion: reduce)"), bright = matchMedia("(prefers-color-scheme: light)");
let beat = 0, at = 0, playing = false, last = 0, frame = 0, isEarly = false, layout, shapes;

function chooseLayout() {
  layout = story.layouts[innerWidth < 760 ? "narrow" : "wide"];
  shapes = layout.shapes.map((array) => readShape(array, story.colours, bright.matches));
  const scale = canvas.clientWidth / layout.width, ratio = devicePixelRatio || 1;
  canvas.style.height = `${layout.height * scale}px`;
  canvas.width = Math.round(canvas.clientWidth * ratio);
  canvas.height = Math.round(layout.height * scale * ratio);
  context.setTransform(scale * ratio, 0, 0, scale * ratio, 0, -layout.top * scale * ratio);
  draw();
}

const ease = (part) => ((part) => part * part * (3 - 2 * part))(Math.min(1, Math.max(0, part)));
const seen = (places) => places.map((place) => shapes[place]);

function draw() {
  const now = layout.beats[beat], time = story.beats[beat], since = at - time.reading;
  const landed = Math.max(0, ...[...now.flights, ...now.staying].map((it) => (it.after === null ? 0 : it.after + story.flight)));
  context.clearRect(0, layout.top, layout.width, layout.height);
  if (at < time.steps) paint(context, between(seen(now.pictures[0]), seen(now.pictures[1]), ease(at / time.steps)));
  else paint(context, between(seen(now.pictures[2]), seen(now.pictures[3]), ease((since - landed) / story.change)));
  for (const flight of now.flights) {
    const part = (since - flight.after) / story.flight;
    const colour = story.colours[flight.colour][bright.matches ? 1 : 0];
    if (part > 0 && part < 1) paint(context, flying({ ...flight, colour }, ease(part), seen(flight.shapes)));
  }
  // These messages stop before their receivers. Their trails go first, so that they cross no label.
  const staying = now.staying.filter((it) => it.after === null || since > it.after)
    .flatMap((it) => between(...it.ends.map(seen), ease((since - it.after) / story.flight)));
  paint(context, staying.sort((one, other) => other.key.includes(" way") - one.key.includes(" way")));
}

// The caption names a commit only after the messages that cause it have arrived.
function caption() {
  const words = story.beats[beat];
  isEarly = Boolean(words.leadIn) && at < words.result - story.change;
  $("sentence").innerHTML = isEarly ? words.leadIn : words.sentence;
  $("reason").innerHTML = isEarly ? "" : words.reason;
}

function tell() {
  const words = story.beats[beat];
  caption();
  $("clock").textContent = words.clock;
  $("options").replaceChildren(...(words.options || []).map((text, place) => {
    const button = document.createElement("button");
    button.innerHTML = `${String.fromCharCode(65 + place)}&ensp;${text}`;
    button.onclick = () => {
      [...$("options").children].forEach((it, at) => (it.className = at === words.right ? "right" : "wrong"));
      $("reason").innerHTML = (place === words.right ? story.words.RIGHT : story.words.WRONG) + " " + words.because;
    };
    return button;
  }));
  [...$("marks").children].forEach((mark, place) => {
    mark.className = place === beat ? "now" : "";
    mark.style.background = place <= beat ? story.colours[story.beats[place].colour][bright.matches ? 1 : 0] : "";
  });
  [...$("beats").children].forEach((item, place) => (item.className = place === beat ? "now" : ""));
  history.replaceState(null, "", `#beat=${beat + 1}`);
}

function go(number, moving) {
  beat = Math.max(0, Math.min(story.beats.length - 1, number));
  at = moving && !calm.matches ? story.beats[beat].steps ? 0 : story.beats[beat].reading - 300 : story.beats[beat].result;
  tell();
  run();
}

function run() {
  cancelAnimationFrame(frame);
  last = performance.now();
  frame = requestAnimationFrame(tick);
}

function tick(now) {
  at += Math.min(100, now - last);
  last = now;
  draw();
  const time = story.beats[beat];
  if (isEarly && at >= time.result - story.change) caption();
  if (at < time.result) frame = requestAnimationFrame(tick);
  else if (playing && at < time.duration) frame = requestAnimationFrame(tick);
  else if (playing && beat + 1 < story.beats.length) go(beat + 1, true);
  else if (playing) play(false);
}

function play(wanted) {
  playing = wanted;
  $("play").textContent = playing ? story.words.STOP : story.words.PLAY;
  if (playing) go(beat + 1 < story.beats.length ? beat : 0, true);
}

const modes = document.body.classList;
function fillScreen(wanted) {
  modes.toggle("hall", wanted);
  // If the browser refuses full-screen mode, the picture still fills its window.
  if (wanted) document.documentElement.requestFullscreen?.().catch(() => {});
  chooseLayout();
}
addEventListener("fullscreenchange", () => document.fullscreenElement || fillScreen(false));

$("marks").append(...story.beats.map(() => document.createElement("i")));
$("next").onclick = () => { playing && play(false); go(beat + 1, true); };
$("back").onclick = () => { playing && play(false); go(beat - 1, false); };
$("play").onclick = () => play(!playing);
addEventListener("keydown", (event) => {
  if (event.ctrlKey || event.metaKey || event.altKey || event.repeat) return;
  const key = { ArrowRight: "next", PageDown: "next", ArrowLeft: "back", PageUp: "back" }[event.key];
  if (modes.contains("black") || event.key === "." || event.key === "b") modes.toggle("black");
  else if (event.key === "F5" || event.key === "Escape") fillScreen(event.key === "F5");
  else if (key) $(key).click();
  else if (event.key === " " && event.target.tagName !== "BUTTON") $("play").click();
  else if (event.key === "Home") go(0, false);
  else if (event.key === "End") go(story.beats.length - 1, false);
  else return;
  event.preventDefault();
});
const asked = () => Number((location.hash.match(/beat=(\d+)/) || [0, story.start])[1]) - 1;
addEventListener("hashchange", () => asked() !== beat && go(asked(), true));
document.fonts.addEventListener("loadingdone", draw);
addEventListener("resize", chooseLayout);
bright.addEventListener("change", () => { chooseLayout(); tell(); });
go(asked(), asked() === 0);
chooseLayout();
