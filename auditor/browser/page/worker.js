// The Web Worker: starts Python, and runs the functions of auditor/browser/session.py.
//
//   page -> worker   {parts}                                once
//                    {bundle: File, key: File | null, authorities: File | null}
//                    {call: NAME, id, arguments}            a function of reading.py, for the last bundle
//   worker -> page   {ready: true}
//                    {progress: TEXT}
//                    {check: Check}                         as soon as it is done
//                    {verification: Verification, verdict}  the verdict is the first line of `auditor verify`
//                    {id, result}
//                    {error: TEXT, hint: TEXT}              with `id` for a call, with `fatal` if the worker is unusable
//
// Messages are handled in their order. A call runs `Reading.NAME(*arguments)`, or `**arguments` for an object.
// The result is sent as JSON data.
"use strict";

const INDEX = "https://verify.invalid/";
const FOLDER = "/chosen";
let python;

async function start(parts) {
  // Pyodide loads its files with fetch(). They are part of the page, so no request is sent.
  globalThis.fetch = async (url) => {
    const name = String(url).slice(INDEX.length);
    return new Response(parts[name], { headers: { "content-type": "application/wasm" } });
  };
  // Pyodide refuses to start if importScripts() works, but a page that is opened from disk has no module workers.
  globalThis.importScripts = undefined;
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
  pyodide.runPython("from auditor.browser.preloading import preload; preload()");
  return { pyodide, session: pyodide.pyimport("auditor.browser.session") };
}

// Return whether a signature is valid, or null if this browser does not support the key or the algorithm.
async function checkSignature({ algorithm, key, signature, data }) {
  const decode = (text) => Uint8Array.from(atob(text), (character) => character.charCodeAt(0));
  try {
    const imported = await crypto.subtle.importKey("spki", decode(key), algorithm, false, ["verify"]);
    return await crypto.subtle.verify(algorithm, imported, decode(signature), decode(data));
  } catch {
    return null;
  }
}

async function verify({ pyodide, session }, files) {
  // WORKERFS reads the files in pieces. They have fixed paths, because their names can contain any character.
  const chosen = ["bundle", "key", "authorities"].filter((role) => files[role]);
  const { FS } = pyodide;
  session.forget();
  if (FS.analyzePath(FOLDER).exists) FS.unmount(FOLDER);
  else FS.mkdir(FOLDER);
  FS.mount(FS.filesystems.WORKERFS, { blobs: chosen.map((name) => ({ name, data: files[name] })) }, FOLDER);
  const names = Object.fromEntries(chosen.map((role) => [role, files[role].name.toWellFormed()]));
  const steps = session.verify(FOLDER, JSON.stringify(names), (message) => postMessage(JSON.parse(message)));
  try {
    for (let step = steps.next(); !step.done; ) {
      step = steps.next(JSON.stringify(await Promise.all(JSON.parse(step.value).map(checkSignature))));
    }
  } finally {
    steps.destroy();
  }
}

function describeCrash(error) {
  const text = String(error?.message ?? error);
  if (/out of memory|MemoryError|allocat/i.test(text)) {
    return {
      error: "The browser does not have enough memory.",
      hint: "Close other tabs and reload this page, or use `auditor verify` on the command line.",
    };
  }
  return {
    error: `Internal error: ${text.trim().split("\n").at(-1)}`,
    hint: "Reload this page. If the error occurs again, use `auditor verify` on the command line.",
  };
}

async function handle(data) {
  try {
    if (data.parts) {
      python = await start(data.parts);
      postMessage({ ready: true });
    } else if (data.call) {
      postMessage({ id: data.id, ...JSON.parse(python.session.call(data.call, JSON.stringify(data.arguments ?? []))) });
    } else {
      await verify(python, data);
    }
  } catch (error) {
    postMessage({ ...(data.call && { id: data.id }), ...describeCrash(error), fatal: true });
  }
}

let queue = Promise.resolve();
onmessage = ({ data }) => (queue = queue.then(() => handle(data)));
