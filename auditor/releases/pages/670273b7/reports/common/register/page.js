"use strict";
// Search and filter the changes. A printed page states the filter, so that it is not mistaken for the whole register.
{
  const [controls, search, filter, shown, table] = ["controls", "search", "filter", "shown", "changes"].map((id) => document.getElementById(id));
  const changes = [...table.tBodies].map((body) => ({
    body,
    filters: body.dataset.filters.split(" "),
    text: `${body.dataset.search} ${body.textContent} `.toLowerCase(),
  }));

  // "#1" finds change 1, but not change 12.
  const contains = (text, word) => (/#\d+$/.test(word) ? text.split(word).slice(1).some((rest) => !/^\d/.test(rest)) : text.includes(word));

  const update = () => {
    const words = search.value.toLowerCase().split(/\s+/).filter(Boolean);
    let count = 0;
    for (const { body, filters, text } of changes) {
      const matches = (!filter.value || filters.includes(filter.value)) && words.every((word) => contains(text, word));
      if (body.hidden === matches) body.hidden = !matches;
      count += matches;
    }
    const conditions = [filter.value && filter.selectedOptions[0].text.replace(/: [\d,]+$/, ""), words.length && `search for "${search.value.trim()}"`].filter(Boolean);
    shown.textContent = conditions.length ? `Showing ${count} of ${changes.length} changes: ${conditions.join(", ")}` : "";
  };

  const select = (name, label) => {
    if (![...filter.options].some((option) => option.value === name)) filter.add(new Option(label, name));
    filter.value = name;
    search.value = "";
    update();
  };

  document.addEventListener("click", (event) => {
    const link = event.target.closest("a");
    if (link?.dataset.filter) {
      const cell = link.closest("td");
      const column = cell.closest("table").rows[0].cells[cell.cellIndex];
      select(link.dataset.filter, `${cell.parentElement.cells[0].textContent}: ${column.textContent}`);
    } else if (link?.getAttribute("href").startsWith("#change-")) {
      select("", "");
    }
  });
  search.addEventListener("input", update);
  filter.addEventListener("change", update);
  controls.hidden = false;
  update();
}
