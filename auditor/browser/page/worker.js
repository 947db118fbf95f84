// The Web Worker: starts Python, and runs the functions of auditor/browser/session.py.
"use strict";

const INDEX = "https://verify.invalid/";
let python;

async function start(parts) {
  // Pyodide loads its files with fetch(). They are part of the page, so no request is sent.
  globalThis.fetch = async (url) => {
    const name = String(url).slice(INDEX.length);
    return new Response(parts[name], { headers: { "content-type": "application/wasm" } });
  };
  const load = (name) => import(URL.createObjectURL(new Blob([parts[name]], { type: "text/javascript" })));
  const [{ loadPyodide }, runtime, regorus] = await Promise.all([
    load("pyodide.mjs"),
    load("pyodide.asm.mjs"),
    WebAssembly.compile(parts["regorus.wasm"]),
  ]);
  const pyodide = await loadPyodide({
    indexURL: INDEX,
    packageBaseUrl: INDEX,
    createPyodideModule: runtime.default,
    lockFileContents: new TextDecoder().decode(parts["pyodide-lock.json"]),
  });
  pyodide.unpackArchive(parts["site.zip"], "zip", { extractDir: "/site" });
  pyodide.registerJsModule("page", { instantiate_regorus: regorusFactory(regorus) });
  pyodide.runPython("import os, sys; os.geteuid = os.getuid; sys.path.insert(0, '/site')");
  return { pyodide, session: pyodide.pyimport("auditor.browser.session") };
}

onmessage = async ({ data }) => {
  try {
    if (data.parts) {
      python = start(data.parts);
      await python;
      postMessage({ ready: true });
      return;
    }
    const { pyodide, session } = await python;
    pyodide.FS.mkdirTree("/bundle");
    pyodide.FS.mount(pyodide.FS.filesystems.WORKERFS, { files: [data.bundle] }, "/bundle");
    const verification = session.verify(`/bundle/${data.bundle.name}`, (progress) => postMessage({ progress }));
    postMessage({ verification: JSON.parse(verification) });
  } catch (error) {
    postMessage({ error: String(error.stack ?? error) });
  }
};
