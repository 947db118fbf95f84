"""Find the values without which a chart cannot be rendered, although their content affects no result."""

from __future__ import annotations

from collections.abc import Iterable
from pathlib import Path

from auditor.collectors.helm import chart as charts
from auditor.collectors.helm.templates import has_no_workload, is_template, parse_actions
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

_DECISIONS = frozenset({"=", "if", "range", "set", "with"})
_VARIABLE = compile_lazily(r"""\svalue: +["']?$""")
_ANALYSIS = compile_lazily(r"argoproj\.io/v|flagger\.app/v")


def select_required(keys: Iterable[str], folder: Path) -> list[str]:
    """Return the keys that need a text, if the templates only copy them to objects such as Secrets or to environment
    variables. Only the last part of a key is searched for, because `with` and variables can replace the others."""
    try:
        templates = [
            data.decode(errors="replace") for path, data in charts.load(folder).all_files() if is_template(path)
        ]
    except Unreadable:
        return []
    required, evaluated = set[str](), set[str]()
    for text in templates:
        is_analysis, is_data = _ANALYSIS.search(text), has_no_workload(text)
        for offset, words in parse_actions(text):
            is_copy = is_data or "b64enc" in words or _VARIABLE.search(text, max(offset - 20, 0), offset)
            names = {word.strip('"`') for word in words}
            if is_analysis or not is_copy or not _DECISIONS.isdisjoint(words):
                evaluated |= names
            elif "b64enc" in words or "required" in words:
                required |= names
    required -= evaluated
    return [key for key in keys if "[" not in key and key.rpartition(".")[2] in required]
