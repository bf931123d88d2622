// Shows why the site can't run. This is old JavaScript and not a module, so it also runs where app.js can't.
var obstacle = location.protocol === "file:" ? "file"
  : window.WebAssembly && window.DecompressionStream && CanvasRenderingContext2D.prototype.roundRect ? "" : "browser";

function showFailure(reason) {
  var box = document.getElementById("failure");
  for (var text = box.firstElementChild; text; text = text.nextElementSibling) text.hidden = text.getAttribute("data-reason") !== reason;
  box.hidden = false;
}

if (obstacle) showFailure(obstacle);
else document.querySelector("script[type=module]").onerror = function () { showFailure("network"); };
