// Receives the files, starts a verification for them, and shows its progress and its errors.
"use strict";

const MAX_KEY_BYTES = 1 << 20;
const AS_RECEIVED = "Open evidence.zip as you received it. If your browser unpacked it, download it with another browser.";
const files = { bundle: null, key: null, authorities: null };
let verifier;
let tables = null;
/** Number of the latest verification. Responses to earlier ones are ignored. */
let attempt = 0;
/** The files of the last verification that the conclusions are about. */
let concludedFiles = null;

function showProblem(title, text, hint, retry = "") {
  byId("problem-title").textContent = title;
  byId("problem-text").replaceChildren(...withCode(text));
  byId("problem-hint").replaceChildren(...withCode(hint ?? ""));
  byId("retry").textContent = retry;
  byId("retry").hidden = !retry;
  byId("retry").onclick = () => verify();
  byId("problem").hidden = false;
  byId("problem").focus();
}

function showFailure(title, failure) {
  if (failure.kind === "time limit") {
    showProblem(title, failure.message, failure.hint, "Verify again without a time limit");
    byId("retry").onclick = () => verify({ hasTimeLimit: false });
  } else {
    showProblem(title, failure.message, failure.hint, verifier.failure ? "Verify again" : "");
  }
}

function showFiles() {
  if (files.bundle) byId("bundle-name").textContent = visible(files.bundle.name);
  for (const name of ["key", "authorities"]) {
    byId(`${name}-name`).textContent = visible(files[name]?.name ?? "");
    byId(`open-${name}`).hidden = Boolean(files[name]);
    byId(`remove-${name}`).hidden = !files[name];
  }
}

function clearResults() {
  tables?.close();
  tables = null;
  clearChecks();
  byId("concluding").hidden = byId("problem").hidden = byId("slow").hidden = true;
}

function showProgress(data) {
  if (data.progress) byId("progress").textContent = `${visible(data.progress)}…`;
  if (data.check) showCheck(data.check);
}

function cancel() {
  verifier.end(new Failure("canceled", "You canceled the verification.", "Verify the bundle again, or open another one."));
}

async function verify({ hasTimeLimit = true } = {}) {
  const current = ++attempt;
  if (verifier.isVerifying || (verifier.isReady && verifier.requests.size)) cancel();
  if (verifier.failure) verifier = new Verifier();
  Object.assign(verifier, { hasTimeLimit, onMessage: showProgress, onSlow: (isSlow) => (byId("slow").hidden = !isSlow) });
  clearResults();
  byId("progress").textContent = "Starting…";
  byId("working").hidden = false;
  byId("working").scrollIntoView({ block: "nearest" });
  let title = "The bundle is not verified";
  try {
    const { verification } = await verifier.verify({ ...files });
    const summary = await verifier.call("summarize");
    if (!conclusions.switchTo(verification.sha256)) return void choose(concludedFiles);
    concludedFiles = { ...files };
    showVerdict(verification, summary);
    byId("result").focus();
    byId("concluding").hidden = false;
    if (verification.exit_code === 1) return;
    title = "The results cannot be shown";
    byId("progress").textContent = "Preparing the tables…";
    tables = new Tables(verifier, await verifier.call("list_tables"), (failure) => showFailure(title, failure));
  } catch (failure) {
    if (current !== attempt) return;
    if (byId("result").hidden) clearChecks(); // single checks prove nothing without a verdict
    showFailure(title, failure);
  } finally {
    if (current === attempt) byId("working").hidden = true;
  }
}

/** Use these files instead of the previous ones, and verify the bundle if there is one. */
function choose(chosen) {
  Object.assign(files, chosen);
  showFiles();
  byId("problem").hidden = true;
  if (files.bundle) verify();
}

/** Return what a dropped file is, according to its beginning: "bundle", "key" or "authorities". */
async function fileType(file) {
  if (file.size > MAX_KEY_BYTES) return "bundle";
  const text = await file.text();
  if (text.startsWith("PK")) return "bundle";
  return text.includes("-----BEGIN CERTIFICATE") ? "authorities" : /-----BEGIN [A-Z ]*KEY/.test(text) ? "key" : "bundle";
}

async function drop(transfer) {
  const title = "These files were not opened";
  if ([...transfer.items].some((item) => item.webkitGetAsEntry?.()?.isDirectory)) {
    return showProblem("This folder was not opened", "A folder cannot be verified, only the ZIP file.", AS_RECEIVED);
  }
  const dropped = [...transfer.files];
  let types;
  try {
    types = await Promise.all(dropped.slice(0, 4).map(fileType));
  } catch {
    return showProblem(title, "The browser cannot read them.", "Save the files on your computer, and open them from there.");
  }
  if (new Set(types).size < dropped.length) {
    const hint = "Drop one evidence bundle at a time. You can add one public key and one file with certificates.";
    return showProblem(title, `You dropped ${formatNumber(dropped.length)} files.`, hint);
  }
  if (dropped.length) choose(Object.fromEntries(types.map((type, index) => [type, dropped[index]])));
}

async function exportConclusions() {
  byId("export").disabled = true;
  try {
    await conclusions.export(verifier, Boolean(tables));
  } catch (failure) {
    const hint = "Keep this tab open, because it still has your conclusions. Verify the bundle again, and export them.";
    showProblem("Your conclusions are not exported", failure.message, hint, "Verify again");
  } finally {
    byId("export").disabled = false;
  }
}

function listenForFiles() {
  for (const name of Object.keys(files)) {
    const input = byId(name);
    byId(`open-${name}`).onclick = () => input.click();
    input.onchange = () => {
      const [file] = input.files;
      input.value = ""; // otherwise, the same file cannot be opened twice
      if (!file) return;
      if (name === "bundle" || file.size <= MAX_KEY_BYTES) return choose({ [name]: file });
      const hint = "Choose a small text file that starts with `-----BEGIN`. Its name usually ends with `.pub` or `.pem`.";
      showProblem("This file was not opened", `${file.name} is too large for a key or a certificate.`, hint);
    };
    if (name !== "bundle") byId(`remove-${name}`).onclick = () => choose({ [name]: null });
  }
  const hasFiles = (event) => event.dataTransfer.types.includes("Files");
  addEventListener("dragover", (event) => {
    if (!hasFiles(event)) return;
    event.preventDefault();
    document.body.classList.add("dragging");
  });
  addEventListener("dragleave", () => document.body.classList.remove("dragging"));
  addEventListener("drop", (event) => {
    document.body.classList.remove("dragging");
    if (!hasFiles(event)) return;
    event.preventDefault();
    drop(event.dataTransfer);
  });
}

if (supported) {
  verifier = new Verifier();
  listenForFiles();
  byId("cancel").onclick = cancel;
  byId("export").onclick = exportConclusions;
  for (const id of OVERALL_FIELDS) byId(id).oninput = () => conclusions.edited();
  addEventListener("beforeunload", (event) => {
    if (conclusions.unsaved) event.preventDefault();
  });
  byId("files").hidden = false;
}
