// Buttons that copy a command or a text to paste.
const COMMAND = /^(auditor|kubectl|gh|git|cosign|crane|helm|flux|argocd) \S/;

function addCopyButtons(root) {
  for (const source of all(":is(pre.code, code):not(.copyable, summary *, a *, .about code)", root)) {
    const isBlock = source.matches("pre");
    if (!isBlock && !COMMAND.test(source.textContent)) continue;
    source.classList.add("copyable");
    if (isBlock) source.parentElement.insertBefore(create("div", { className: "copier" }), source).append(source);
    source.after(create("button", { type: "button", className: "copy-button", textContent: "Copy", ariaLive: "polite" }));
  }
}

document.addEventListener("click", async ({ target: button }) => {
  if (!button.matches(".copy-button")) return;
  const source = button.previousElementSibling;
  const text = source.textContent;
  let isCopied = true;
  try {
    await navigator.clipboard.writeText(COMMAND.test(text) || !source.matches("pre") ? text : `${text}\n`); // a line break would run a command
  } catch { // pages from an http: address have no clipboard
    getSelection().selectAllChildren(source);
    isCopied = document.execCommand("copy");
  }
  button.textContent = isCopied ? "Copied" : "Selected";
  setTimeout(() => { button.textContent = "Copy"; }, 2000);
});
