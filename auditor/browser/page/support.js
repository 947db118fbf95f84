// Shows a message if the browser is too old. It has its own script element and uses old syntax, so that it runs
// even if the browser cannot parse the other scripts.
var supported = (function () {
  var missing = ["WebAssembly", "Worker", "DecompressionStream", "structuredClone"].filter(function (name) {
    return !window[name];
  });
  if (missing.length) {
    document.getElementById("unsupported-reason").textContent = "It does not support " + missing.join(", ") + ".";
    document.getElementById("unsupported").removeAttribute("hidden");
  }
  return !missing.length;
})();
