// Creates instances of the policy engine for auditor/policy/engine/webassembly.py.
"use strict";

function regorusFactory(module) {
  const encoder = new TextEncoder();
  const decoder = new TextDecoder("utf-8", { ignoreBOM: true });
  // The engine gets no clock and no random numbers: each function that it imports fails.
  const imports = {};
  for (const { module: owner, name } of WebAssembly.Module.imports(module)) {
    (imports[owner] ??= {})[name] = () => {
      throw new Error(`${name} is not available`);
    };
  }
  return () => {
    let engine;
    return (method, name, text) => {
      try {
        engine ??= new WebAssembly.Instance(module, imports).exports; // fails if the browser has too little memory
        const request = encoder.encode(`${method}\0${name}\0${text}`);
        const address = engine.reserve(request.length) >>> 0;
        new Uint8Array(engine.memory.buffer, address, request.length).set(request);
        const sign = engine.call() ? "+" : "-";
        const response = new Uint8Array(engine.memory.buffer, engine.response_address() >>> 0, engine.response_size());
        return sign + decoder.decode(response);
      } catch (error) {
        return `!${error.message}`;
      }
    };
  };
}
