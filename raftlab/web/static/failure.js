// Shows why the site can't run. This file uses only old JavaScript, so it also runs where app.js can't.
var obstacle = location.protocol === "file:" ? "file"
  : window.WebAssembly && window.DecompressionStream && CanvasRenderingContext2D.prototype.roundRect ? "" : "browser";

// The language comes from the link, or from the reader's last choice, or from the browser.
var wishes = [(/[?&]lang=(\w+)/.exec(location.search) || [])[1]];
try { wishes.push(localStorage.getItem("raftlab-language")); } catch (error) { /* the browser stores nothing */ }
var language = (document.documentElement.lang = wishes.concat(navigator.languages, "en")
  .map(function (it) { return String(it).slice(0, 2).toLowerCase(); })
  .filter(function (it) { return document.documentElement.getAttribute("data-languages").split(" ").indexOf(it) >= 0; })[0]);

function showFailure(reason) {
  var box = document.getElementById("failure");
  for (var text = box.firstElementChild; text; text = text.nextElementSibling) text.hidden = text.getAttribute("data-reason") !== reason;
  box.hidden = false;
}

if (obstacle) showFailure(obstacle);
else document.querySelector("script[type=module]").onerror = function () { showFailure("network"); };
