// The teacher's window. It shows a copy of the hidden element #teacher, and passes its keys to the lecture.
import { patch } from "./elements.js";

let own, startedAt;

export function openTeacher() {
  if (own && !own.closed) return own.focus();
  own = open("", "", "popup,width=1000,height=720");
  if (!own) return; // The browser tells the teacher that it has blocked the window.
  const { document: page } = own, { href } = document.querySelector("link[rel=stylesheet]");
  page.head.append(Object.assign(page.createElement("link"), { rel: "stylesheet", href }));
  page.documentElement.lang = document.documentElement.lang;
  page.addEventListener("keydown", passOn);
  page.addEventListener("click", ({ target }) => target.matches("button") && (restartClock(), target.blur()));
  own.setInterval(() => (showTime(), showPicture()), 250);
  restartClock();
}

export function updateTeacher() {
  const source = document.querySelector("#teacher");
  if (!source || !own || own.closed) return;
  own.document.title = document.title;
  patch(own.document.body, [["div", { class: "teacher" }, plain(source)[2]]]);
  showTime();
}

const plain = (node) => node.data ?? [node.localName, node.given, [...node.childNodes].map(plain)];
const restartClock = () => (startedAt = Date.now());

function showTime() {
  const seconds = Math.floor((Date.now() - startedAt) / 1000), clock = own.document.querySelector("time");
  if (clock) clock.textContent = `${Math.floor(seconds / 60)}:${String(seconds % 60).padStart(2, "0")}`;
}

function showPicture() {
  const [picture, copy] = [document.querySelector("main canvas"), own.document.querySelector("canvas")];
  if (!picture?.width || !copy) return;
  const pen = Object.assign(copy.getContext("2d"), { fillStyle: getComputedStyle(picture.closest(".hall")).backgroundColor });
  pen.fillRect(0, 0, copy.width, copy.height);
  pen.drawImage(picture, 0, 0, copy.width, copy.height);
}

function passOn(event) {
  const { key, repeat, ctrlKey, metaKey, altKey, target } = event;
  if (target.matches("button") && (key === "Enter" || key === " ")) return;
  const copy = new KeyboardEvent("keydown", { key, repeat, ctrlKey, metaKey, altKey, bubbles: true, cancelable: true });
  if (!document.body.dispatchEvent(copy)) event.preventDefault();
}

for (const name of ["hashchange", "pagehide"]) addEventListener(name, () => own?.close());
