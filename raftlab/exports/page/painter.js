// Paints shapes on a canvas, and finds the shapes between two pictures. A shape is an array: kind, key, opacity, ...
// `PAINTER` in html.py defines KINDS, which names the other fields of each kind.
const COLOURS = new Set(["fill", "line", "colour"]);

// Colours come as pairs for a dark and a light page.
function readShape(array, colours, light) {
  const shape = { kind: array[0], key: array[1], opacity: array[2] };
  KINDS[shape.kind].forEach((name, place) => {
    const value = array[place + 3];
    shape[name] = COLOURS.has(name) && value >= 0 ? colours[value][light ? 1 : 0] : COLOURS.has(name) ? "" : value;
  });
  return shape;
}

function channels(colour) {
  return [1, 3, 5].map((at) => parseInt(colour.slice(at, at + 2), 16));
}

function mixed(one, other, part, name) {
  if (one === other || typeof other === "boolean") return other;
  if (typeof other === "number" && name !== "style") return one + (other - one) * part;
  if (Array.isArray(other) && one.length === other.length) return other.map((value, at) => one[at] + (value - one[at]) * part);
  if (typeof other === "string" && one[0] === "#" && other[0] === "#" && one.length === 7 && other.length === 7) {
    const [a, b] = [channels(one), channels(other)];
    return "#" + a.map((value, at) => Math.round(value + (b[at] - value) * part).toString(16).padStart(2, "0")).join("");
  }
  return part >= 0.5 ? other : one;
}

// A shape whose key is in both pictures moves and changes its colour. All other shapes fade in or out.
function between(before, after, part) {
  if (part <= 0) return before;
  if (part >= 1) return after;
  const old = new Map(before.map((shape) => [shape.key, shape]));
  const stays = new Set(after.map((shape) => shape.key));
  const leaving = Math.max(0, 1 - 2 * part), coming = Math.max(0, 2 * part - 1);
  const found = before.filter((it) => !stays.has(it.key)).map((it) => ({ ...it, opacity: it.opacity * leaving }));
  for (const shape of after) {
    const was = old.get(shape.key);
    if (!was || was.kind !== shape.kind) found.push({ ...shape, opacity: shape.opacity * coming });
    else if (was === shape) found.push(shape);
    else found.push(Object.fromEntries(Object.keys(shape).map((name) => [name, mixed(was[name], shape[name], part, name)])));
  }
  return found;
}

function stroke(context, shape) {
  if (!shape.line || !shape.line_width) return;
  context.strokeStyle = shape.line;
  context.lineWidth = shape.line_width;
  context.lineCap = shape.style === 1 ? "butt" : "round";
  context.setLineDash(shape.style === 1 ? [11, 8] : shape.style === 2 ? [0.1, 14] : []);
  context.stroke();
}

// Parts in backticks are code. Code is a little smaller, as in `measure.py`.
function write(context, { text, x, y, size, colour, align, bold, mono }) {
  const parts = text.split("`").map((part, place) => {
    const code = `400 ${mono ? size : size * 0.94}px "JetBrains Mono", Chinese, ui-monospace, monospace`;
    const font = (context.font = mono || place % 2 ? code : `${bold ? 600 : 400} ${size}px Inter, Chinese, system-ui, sans-serif`);
    // The layout is made for Inter, in which "term 10" is at most 3.58 em wide. Squeeze a wider font, but not Chinese.
    const wantsInter = font !== code && !/\p{Script=Han}/u.test(part);
    const squeeze = wantsInter ? Math.min(1, (3.58 * size) / context.measureText("term 10").width) : 1;
    return { part, font, width: context.measureText(part).width * squeeze };
  });
  x -= { start: 0, middle: 0.5, end: 1 }[align] * parts.reduce((sum, it) => sum + it.width, 0);
  Object.assign(context, { textAlign: "left", fillStyle: colour });
  for (const { part, font, width } of parts) {
    context.font = font;
    context.fillText(part, x, y, width);
    x += width;
  }
}

function paint(context, shapes) {
  for (const shape of shapes) {
    if (shape.opacity < 0.01) continue;
    context.globalAlpha = shape.opacity;
    context.beginPath();
    if (shape.kind === "Text") {
      write(context, shape);
      continue;
    }
    if (shape.kind === "Box") context.roundRect(shape.x, shape.y, shape.width, shape.height, shape.radius);
    else if (shape.kind === "Circle") context.arc(shape.x, shape.y, Math.max(0, shape.radius), 0, 2 * Math.PI);
    else for (let at = 0; at < shape.points.length; at += 2) context.lineTo(shape.points[at], shape.points[at + 1]);
    if (shape.fill) {
      context.fillStyle = shape.fill;
      context.fill();
    }
    stroke(context, shape);
  }
  context.globalAlpha = 1;
}

function pointOf(way, part) {
  const rest = 1 - part, weights = [rest ** 3, 3 * rest * rest * part, 3 * rest * part * part, part ** 3];
  return [0, 1].map((axis) => weights.reduce((sum, weight, at) => sum + weight * way[2 * at + axis], 0));
}

// Returns the shapes of a flying message and of the trail behind it.
function flying(flight, part, shapes) {
  const [x, y] = pointOf(flight.way, part);
  const points = Array.from({ length: 25 }, (_, at) => pointOf(flight.way, (part * at) / 24)).flat();
  const trail = { kind: "Path", key: "", opacity: 0.7, points, line: flight.colour, line_width: 6, style: 0, fill: "" };
  const moved = shapes.map((it) =>
    it.points ? { ...it, points: it.points.map((value, at) => value + (at % 2 ? y : x)) } : { ...it, x: it.x + x, y: it.y + y },
  );
  return [trail, ...moved];
}
