// Creates elements. Texts from a bundle are only ever added as text nodes.
"use strict";

const byId = (id) => document.getElementById(id);
const formatNumber = (number) => number.toLocaleString("en-US");

function element(tag, properties, ...children) {
  const created = Object.assign(document.createElement(tag), properties);
  created.append(...children);
  return created;
}

/** Return the text with escape sequences for control characters, such as those that reverse its direction. */
function visible(text) {
  return text.replace(/(?![\n\t])[\p{Cc}\p{Cf}]/gu, (sign) => `\\u${sign.codePointAt(0).toString(16).padStart(4, "0")}`);
}

/** Return the nodes of a message in which code is in backticks. */
function withCode(text) {
  return visible(text)
    .split(/`([^`\n]+)`/)
    .map((part, index) => (index % 2 ? element("code", {}, part) : part));
}

/** Return the terms and descriptions of a description list. */
function descriptions(pairs) {
  return pairs.flatMap(([term, nodes]) => [element("dt", {}, term), element("dd", {}, ...nodes)]);
}
