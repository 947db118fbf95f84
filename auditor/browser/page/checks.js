// Shows the checks and the verdict.
"use strict";

const CHECK_TITLES = {
  file: "ZIP file",
  contents: "Contents",
  signature: "Signature",
  time: "Timestamp",
  runs: "Runs",
  period: "Period",
  origin: "Origin of the runs",
  judgement: "Results",
  messages: "Messages of earlier releases",
  answers: "Server responses",
  register: "Register of changes",
  pages: "Pages and workbooks",
};
const STATES = {
  proven: { sign: "✓", name: "proven", style: "proven" },
  "not proven": { sign: "–", name: "not proven", style: "open" },
  "not checked": { sign: "?", name: "not checked here", style: "open" },
  wrong: { sign: "✕", name: "wrong", style: "wrong" },
};
/** The state of the checks before a failed one. They prove nothing about an invalid bundle. */
const SUPERSEDED = { sign: "·", name: "no error found", style: "soft" };
const MAX_DETAILS = 200;
const checkTitle = (check) => CHECK_TITLES[check.what] ?? check.what;

function showCheck(check, { sign, name, style } = STATES[check.state]) {
  const details = check.details.slice(0, MAX_DETAILS).map((detail) => element("li", {}, ...withCode(detail)));
  if (check.details.length > MAX_DETAILS) {
    details.push(element("li", {}, `and ${formatNumber(check.details.length - MAX_DETAILS)} more`));
  }
  const item = element(
    "li",
    {},
    element("span", { className: `state ${style}` }, `${sign} ${name}`),
    element("b", {}, checkTitle(check)),
    element(
      "div",
      {},
      element("p", {}, ...withCode(check.said)),
      element("ul", { className: "soft" }, ...details),
      check.hint ? element("p", { className: "hint" }, ...withCode(check.hint), ...nextStep(check)) : "",
    ),
  );
  item.dataset.check = check.what;
  byId("checks").append(item);
  byId("verification").hidden = false;
}

/** Return a button for the file that a hint asks for. */
function nextStep(check) {
  const add = (id, label) => [" ", element("button", { type: "button", onclick: () => byId(id).click() }, label)];
  if (check.state !== "not proven") return [];
  if (check.hint.includes("public key")) return add("key", "Add the public key");
  return check.hint.includes("root certificate") ? add("authorities", "Add the certificate") : [];
}

function clearChecks() {
  byId("checks").replaceChildren();
  byId("verification").hidden = byId("result").hidden = true;
}

/** Show the verdict. `summary` is the result of `summarize` in reading.py. */
function showVerdict(verification, summary) {
  clearChecks();
  const isInvalid = verification.exit_code === 1;
  for (const check of verification.checks) {
    showCheck(check, isInvalid && check.state === "proven" ? SUPERSEDED : STATES[check.state]);
  }
  const isProven = verification.checks.every((check) => check.state === "proven");
  byId("result").className = `box ${isInvalid ? "wrong" : isProven ? "proven" : "open"}`;
  byId("verdict").textContent = visible(summary.verdict);
  byId("subject").replaceChildren(...withCode(summary.subject));
  const lists = Object.entries(summary.claims).map(([title, claims]) =>
    element("div", {}, element("h3", {}, title), element("ul", {}, ...claims.map((claim) => element("li", {}, ...withCode(claim))))),
  );
  byId("claims").replaceChildren(...lists);
  byId("hashes").replaceChildren(...descriptions(summary.hashes.map(([name, hash]) => [name, [element("code", {}, hash)]])));
  byId("caveat").textContent = summary.caveat;
  byId("caveat").hidden = !summary.caveat;
  byId("to-reading").hidden = byId("meaning").hidden = isInvalid;
  byId("result").hidden = false;
}
