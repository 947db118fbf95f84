"use strict";

async function unpack(element) {
  const bytes = Uint8Array.fromBase64(element.textContent);
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return [element.dataset.part, new Uint8Array(await new Response(stream).arrayBuffer())];
}

const started = (async () => {
  const parts = Object.fromEntries(await Promise.all([...document.querySelectorAll("[data-part]")].map(unpack)));
  const worker = new Worker(URL.createObjectURL(new Blob([parts["worker.js"]], { type: "text/javascript" })));
  worker.onerror = (event) => output.append(`{"error": ${event.message}}\n`);
  worker.onmessage = ({ data }) => output.append(`${Math.round(performance.now())} ${JSON.stringify(data)}\n`);
  worker.postMessage({ parts });
  return worker;
})();
bundle.onchange = async () => (await started).postMessage({ bundle: bundle.files[0] });
