// Writes bytecode.zip: the bytecode of each module that the page preloads, under the name of its source file.
// runtime.py runs this script with Node.js, in a folder with the files of the page.
import { readFileSync, writeFileSync } from "node:fs";
import { loadPyodide } from "./pyodide.mjs";

// By default, Node.js prints the line that failed, which is all of Pyodide.
process.on("uncaughtException", (error) => {
  console.error(error.message);
  process.exit(1);
});

// Without the columns for tracebacks, the bytecode is smaller.
const pyodide = await loadPyodide({ env: { PYTHONHASHSEED: "0", PYTHONNODEBUGRANGES: "1" } });
pyodide.unpackArchive(new Uint8Array(readFileSync("site.zip")), "zip", { extractDir: "/site" });
pyodide.runPython(`
import importlib.util, marshal, sys, zipfile

sys.path.insert(0, "/site")
from auditor.browser.preloading import preload

preload()
HEADER = importlib.util.MAGIC_NUMBER + bytes(12)  # without a source file, Python ignores the time and size in it
with zipfile.ZipFile("/bytecode.zip", "w") as archive:
    for _, module in sorted(sys.modules.items()):
        spec = getattr(module, "__spec__", None)
        if spec and spec.has_location and spec.origin.endswith(".py"):
            name = spec.origin.removeprefix("/site/").rpartition(".zip/")[2]
            if name not in archive.NameToInfo:
                # The standard library and other packages do not need their docstrings.
                optimize = 0 if name.startswith(("auditor/", "pyodide/", "_pyodide/")) else 2
                code = compile(spec.loader.get_data(spec.origin), name, "exec", dont_inherit=True, optimize=optimize)
                archive.writestr(name, HEADER + marshal.dumps(code))
`);
writeFileSync("bytecode.zip", pyodide.FS.readFile("/bytecode.zip"));
