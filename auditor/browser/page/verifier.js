// Starts and ends the Web Worker, and exchanges the messages that worker.js describes.
"use strict";

const SLOW_SECONDS = 30;
const LIMIT_SECONDS = 300;
const OTHER_BROWSER = "Close other tabs and programs, and try again. If that fails, use another browser or computer.";

/** Why a request has no result. `kind` is "error", "stopped", "time limit" or "canceled". */
class Failure extends Error {
  constructor(kind, message, hint = "") {
    super(message);
    Object.assign(this, { kind, hint });
  }
}

async function unpackPart(script) {
  const text = script.textContent;
  const bytes = Uint8Array.fromBase64?.(text) ?? decodeBase64(text);
  const stream = new Blob([bytes]).stream().pipeThrough(new DecompressionStream("gzip"));
  return [script.dataset.part, new Uint8Array(await new Response(stream).arrayBuffer())];
}

function decodeBase64(text) {
  const binary = atob(text);
  const bytes = new Uint8Array(binary.length);
  for (let index = 0; index < binary.length; index++) bytes[index] = binary.charCodeAt(index);
  return bytes;
}

/** Return the files that are embedded in the page: name -> bytes. */
async function unpackParts() {
  if (document.readyState === "loading") {
    await new Promise((resolve) => addEventListener("DOMContentLoaded", resolve));
  }
  try {
    const parts = Object.fromEntries(await Promise.all([...document.querySelectorAll("[data-part]")].map(unpackPart)));
    if (parts["worker.js"]) return parts;
  } catch (error) {
    if (error instanceof RangeError) throw new Failure("stopped", "There is not enough memory.", OTHER_BROWSER);
  }
  throw new Failure("stopped", "This copy of verify.html is damaged.", "Download it again, and compare its hash.");
}

/** One worker. Python cannot be interrupted in it, so the only way to stop a request is to end the worker. */
class Verifier {
  constructor() {
    this.requests = new Map();
    this.lastId = 0;
    this.failure = null;
    this.isReady = false;
    this.hasTimeLimit = true;
    this.onMessage = () => {};
    this.onSlow = () => {};
    // Ticks are counted instead of reading the clock, so that the time in which a computer sleeps does not count.
    this.silentSeconds = 0;
    this.timer = setInterval(() => this.tick(), 1000);
    this.ready = this.expect("ready");
    this.ready.catch(() => {}); // the next request reports it
    this.start().catch((error) => this.end(error instanceof Failure ? error : this.stopped(error.message)));
  }

  async start() {
    const parts = await unpackParts();
    if (this.failure) return;
    this.url = URL.createObjectURL(new Blob([parts["worker.js"]], { type: "text/javascript" }));
    this.worker = new Worker(this.url);
    this.worker.onmessage = ({ data }) => this.receive(data);
    this.worker.onerror = this.worker.onmessageerror = (event) => {
      event.preventDefault();
      this.end(this.stopped(event.message));
    };
    this.worker.postMessage({ parts }, Object.values(parts).map((bytes) => bytes.buffer));
  }

  stopped(reason) {
    const message = this.isReady
      ? "The verification stopped unexpectedly. The browser may have too little memory."
      : "The verification cannot start. The browser may be too old, or have too little memory.";
    return new Failure("stopped", reason ? `${message} (${reason.split("\n")[0]})` : message, OTHER_BROWSER);
  }

  get isVerifying() {
    return this.requests.has("verification");
  }

  /** Return the last message of a verification. `files` contains `bundle`, `key` and `authorities`. */
  verify(files) {
    return this.request("verification", files);
  }

  /** Return the result of a function of reading.py. */
  async call(name, ...values) {
    const id = ++this.lastId;
    return (await this.request(id, { call: name, id, arguments: values })).result;
  }

  request(id, message) {
    if (this.failure) return Promise.reject(this.failure);
    const response = this.expect(id);
    this.ready.then(() => this.worker.postMessage(message), () => {});
    return response;
  }

  expect(id) {
    return new Promise((resolve, reject) => this.requests.set(id, { resolve, reject }));
  }

  receive(data) {
    if (this.failure) return;
    this.silentSeconds = 0;
    this.onSlow(false);
    if ("error" in data) {
      if (!this.isReady) return this.end(this.stopped(data.error));
      const failure = new Failure("error", data.error, data.hint);
      if (data.fatal) return this.end(failure);
      return this.take(data.id ?? "verification")?.reject(failure);
    }
    if (data.ready) this.isReady = true;
    this.onMessage(data);
    this.take(data.ready ? "ready" : data.verification ? "verification" : data.id)?.resolve(data);
  }

  take(id) {
    const request = this.requests.get(id);
    this.requests.delete(id);
    return request;
  }

  tick() {
    this.silentSeconds = this.requests.size ? this.silentSeconds + 1 : 0;
    if (!this.hasTimeLimit) return;
    if (this.silentSeconds === SLOW_SECONDS) this.onSlow(true);
    if (this.silentSeconds >= LIMIT_SECONDS) {
      const message =
        `There was no progress for ${LIMIT_SECONDS / 60} minutes. ` +
        "A policy in the bundle may never end, or the bundle may be too large for this computer.";
      const hint = "Try again without a time limit. If that does not end either, ask the organization for a new bundle.";
      this.end(new Failure("time limit", message, hint));
    }
  }

  /** End the worker, and reject all requests. */
  end(failure) {
    this.failure ??= failure;
    clearInterval(this.timer);
    this.worker?.terminate();
    if (this.url) URL.revokeObjectURL(this.url);
    for (const id of [...this.requests.keys()]) this.take(id).reject(this.failure);
  }
}
