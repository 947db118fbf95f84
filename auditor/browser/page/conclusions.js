// Keeps the conclusions of the assessor, and exports them.
"use strict";

const ROW_CONCLUSIONS = ["No exception", "Exception", "More evidence needed", "Not applicable"];
const OVERALL_FIELDS = ["assessor", "overall", "overall-note"];

const conclusions = {
  /** SHA-256 of the bundle that the conclusions are about. */
  bundle: "",
  /** "TABLE ROW" -> {table, row, conclusion, note} */
  rows: new Map(),
  /** Number of edits, and their number at the last export. */
  edits: 0,
  exported: 0,

  get unsaved() {
    return this.edits !== this.exported;
  },

  /** Switch to a bundle. Returns false if the assessor keeps the unsaved conclusions about another one instead. */
  switchTo(sha256) {
    if (sha256 === this.bundle) return true;
    const question = "You have not exported your conclusions about the previous bundle. Discard them?";
    if (this.unsaved && !confirm(question)) return false;
    Object.assign(this, { bundle: sha256, rows: new Map(), edits: 0, exported: 0 });
    for (const id of OVERALL_FIELDS.slice(1)) byId(id).value = "";
    byId("saved").textContent = "";
    return true;
  },

  edited() {
    this.edits++;
    byId("saved").textContent = "Your latest changes are not exported yet.";
  },

  count(table) {
    return [...this.rows.values()].filter((entry) => entry.table === table && entry.conclusion).length;
  },

  /** Return the fields for the conclusion about a row. */
  fields(table, row, label, onEdit) {
    const key = `${table} ${row}`;
    const options = ROW_CONCLUSIONS.map((text) => new Option(text));
    const select = element("select", {}, new Option("No conclusion", ""), ...options);
    const note = element("textarea", { rows: 1, maxLength: 5000, placeholder: "Note", spellcheck: false });
    select.setAttribute("aria-label", `Conclusion for ${label}`);
    note.setAttribute("aria-label", `Note for ${label}`);
    select.value = this.rows.get(key)?.conclusion ?? "";
    note.value = this.rows.get(key)?.note ?? "";
    select.onchange = note.oninput = () => {
      this.rows.set(key, { table, row, conclusion: select.value, note: note.value });
      this.edited();
      onEdit();
    };
    return [select, note];
  },

  /** Download the workbook. `hasRows` is false if the bundle has no tables, because it is invalid. */
  async export(verifier, hasRows) {
    const edits = this.edits;
    const [assessor, conclusion, note] = OVERALL_FIELDS.map((id) => wellFormed(byId(id).value));
    const rows = hasRows ? [...this.rows.values()].map((entry) => ({ ...entry, note: wellFormed(entry.note) })) : [];
    const name = `conclusions-${this.bundle.slice(0, 12)}.xlsx`;
    const time = new Date().toISOString();
    const workbook = await verifier.call("export", { assessor, conclusion, note, rows, titles: CHECK_TITLES, time });
    const type = "application/vnd.openxmlformats-officedocument.spreadsheetml.sheet";
    const url = URL.createObjectURL(new Blob([decodeBase64(workbook)], { type }));
    element("a", { href: url, download: name }).click();
    setTimeout(() => URL.revokeObjectURL(url), 60_000);
    const isComplete = hasRows || !this.rows.size;
    if (isComplete) this.exported = edits;
    byId("saved").textContent = isComplete
      ? `Exported as ${name}. You find it in your downloads.`
      : `Exported as ${name}, without your conclusions about single rows, because the bundle has no verified tables.`;
  },
};

/** Return the text without halves of surrogate pairs, which JSON parsers reject. */
function wellFormed(text) {
  return text.replace(/\p{Cs}/gu, "\ufffd");
}
