"""Remove values from the messages of Helm, which can quote a value, one of its lines or one of its words.

A template can transform a value in any way, so only known words stay: the names in the chart, the keys of the values, and
Helm's own words. They show what to correct.
"""

import json
import re
from collections.abc import Iterable

from auditor.analysis.kubernetes.names import nodes
from auditor.collectors.helm.chart import ChartFiles
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import TextError, parse
from auditor.words import OMITTED

_SHORTEST = 4
_WORD = re.compile(r"[^\W_]+")
_WORD_OR_POSITION = re.compile(r"(?P<position>\.(?:tpl|txt|ya?ml)(?::\d+){1,2}\b|\bline \d+\b)|[^\W_]+")
_HELM_WORDS = WordLists(__file__, "messages.yaml").words("helm_words")


def remove_values(message: str, chart: ChartFiles, values: Iterable[str], inline: frozenset[str]) -> str:
    """Return a message without values. `values`: the texts of the values files that override those of the chart.
    `inline`: values that are removed even if the chart contains their words."""
    documents, names = [text.encode("utf-8", "replace") for text in values], set(_HELM_WORDS)
    for path, data in chart.all_files():
        names |= _list_words(path)
        file = path.rpartition("/")[2]
        if "/templates/" in f"/{path}" or file in {"Chart.yaml", "requirements.yaml", "values.schema.json"}:
            names |= _list_words(data.decode("utf-8", "replace"))
        elif file.endswith((".yaml", ".yml")):
            documents.append(data)
    texts: set[str] = set()
    for document in documents:
        keys, scalars = _split_document(document)
        names |= _list_words(" ".join(keys))
        texts |= scalars
    message = _remove_texts(message, inline | {text for text in texts if not _is_known(text, names)})

    def replace_word(match: re.Match[str]) -> str:
        return match[0] if match["position"] or match[0].lower() in names else OMITTED

    return _WORD_OR_POSITION.sub(replace_word, message)


def _list_words(text: str) -> set[str]:
    return set(_WORD.findall(text.lower()))


def _is_known(text: str, names: set[str]) -> bool:
    """Return whether a value consists only of words that a message can contain anyway."""
    words = _list_words(text)
    return bool(words) and words <= names


def _split_document(document: bytes) -> tuple[set[str], set[str]]:
    """Return the keys and the values of a values file. In invalid YAML, each line counts as a value."""
    try:
        found = [node for root in parse(document) for node in nodes(root)]
    except TextError:
        return set(), set(document.decode("utf-8", "replace").splitlines())
    return {key for node in found for key in node.entries or ()}, {node.text for node in found}


def _remove_texts(message: str, texts: Iterable[str]) -> str:
    """Replace texts and their lines. Short words and parts of paths stay, because a value such as `app` is also in the
    names of templates."""
    parts = {part.strip() for text in texts for part in (json.dumps(text)[1:-1], *text.splitlines())}
    for part in sorted(parts, key=lambda part: (-len(part), part)):
        if len(part) >= _SHORTEST and part in message:
            message = re.sub(rf"(?<![\w/.]){re.escape(part)}(?![\w/])", OMITTED, message)
    return message
