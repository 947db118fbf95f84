"""Read the values that the options of a Helm command pass, with `${TAG}`, `${DIGEST}` or `${UNKNOWN}` for variables.

The key of a value and the origin of a variable decide what it stands for. The name of the variable does not.
"""

import json
from collections.abc import Callable

from auditor.analysis.inline_values import build_document, mask_secret, nest_value
from auditor.analysis.steps.effects.deployments import find_image_part
from auditor.analysis.steps.options import Options
from auditor.analysis.steps.scripts.origins import SOUND, Origin
from auditor.analysis.tools.hooks.helm import helm_settings
from auditor.model.facts.actions import Trace
from auditor.model.installation import DIGEST, IMAGE, TAG, UNKNOWN, Installation, Layer
from auditor.readers.text.references import is_reference, list_references, mask_references

_WITH_DIGEST = SOUND | {"literal"}
_NO_ORIGIN = Trace(kind="unknown")
type Describe = Callable[[str, str], str]
"""Returns what a key and its value with variables stand for."""


def describe_value(key: str, value: str, part: str = "", origin: Trace = _NO_ORIGIN) -> str:
    """Return a value with `${TAG}` and `${DIGEST}` in place of its variables, or `${UNKNOWN}`.

    `part`: the part of an image that the templates take from this key, if its name does not show this. `origin`: the
    origin of a value that is a single variable.
    """
    if not list_references(value):
        return value
    has_digest = origin.kind in _WITH_DIGEST
    part = find_image_part(key) or part
    # The origin of a digest names its image. Only a text without a slash is certainly what the variable contains.
    source = mask_references(origin.text) if is_reference(value) and has_digest else ""
    if "@" in source and part != "digest" and (part == "image" or "/" not in source):
        value, part = origin.text, part or "tag"
    if not part:
        return UNKNOWN
    if (position := mask_references(value).find("@")) >= 0:  # only a digest can follow
        return f"{_describe_before_digest(value[:position], part)}@{DIGEST}"
    if part == "digest":
        return DIGEST
    if part == "tag":
        return f"{TAG}@{DIGEST}" if has_digest else _replace_references(value, TAG)
    if not is_reference(value):
        return _describe_reference(value) if ":" in mask_references(value).rpartition("/")[2] else UNKNOWN
    if has_digest:
        name = origin.image if isinstance(origin, Origin) else ""
        return f"{_replace_references(name, IMAGE) or IMAGE}@{DIGEST}"
    return f"{IMAGE}:{TAG}" if origin.kind == "tag" else UNKNOWN


def _describe_before_digest(text: str, part: str) -> str:
    return _describe_reference(text) if part == "image" else _replace_references(text, TAG)


def _describe_reference(reference: str) -> str:
    """Describe `NAME` or `NAME:TAG`. A colon before the last slash belongs to the port of a registry."""
    masked = mask_references(reference)
    colon = masked.find(":", masked.rfind("/") + 1)
    if colon < 0:
        return _replace_references(reference, IMAGE)
    return f"{_replace_references(reference[:colon], IMAGE)}:{_replace_references(reference[colon + 1 :], TAG)}"


def _replace_references(text: str, replacement: str) -> str:
    for reference in sorted(list_references(text), key=len, reverse=True):
        text = text.replace(reference, "\0")
    # Nested expressions leave parts of the outer one.
    return replacement if "$" in text else text.replace("\0", replacement)


def read_settings(arguments: Options, describe: Describe, read_file: Callable[[str], str | None]) -> Installation:
    """Return the values of the options `--set*`. Helm applies them in the order below, whatever their position is.

    Only `--set` converts texts to numbers and Booleans, so the other options become inline values.
    """
    settings = _Settings()
    for assignment in arguments.all("--set-json"):
        key, _, text = assignment.partition("=")
        try:
            if list_references(text):
                settings.add_text(key, describe(key, text.strip('"')))
            elif assignment.startswith("{"):
                settings.layers.append(build_document(json.loads(assignment)))
            else:
                settings.add_document(key, json.loads(text))
        except ValueError, RecursionError:
            settings.layers.append(UNKNOWN)
    for option in ("--set", "--set-string", "--set-file", "--set-literal"):
        for word in arguments.all(option):
            for assignment in [word] if option == "--set-literal" else helm_settings.split_settings(word):
                key, equals, text = assignment.strip().partition("=")
                if not equals or "$" in key:  # a variable contains the key, or further settings
                    settings.layers += [UNKNOWN] if "$" in key else []
                elif option == "--set":
                    settings.add_option(key, describe(key, text))
                elif option == "--set-file":
                    content = read_file(text)
                    settings.add_text(key, UNKNOWN if content is None else content)
                else:
                    settings.add_text(
                        key, describe(key, text if option == "--set-literal" else text.replace("\\,", ","))
                    )
    return Installation(values=settings.layers, set=settings.options)


class _Settings:
    """The values of the options that were read so far."""

    def __init__(self) -> None:
        self.layers: list[Layer] = []
        self.options: dict[str, str] = {}

    def add_option(self, key: str, text: str) -> None:
        """Add a value of `--set`."""
        if "\n" in text:
            self.add_document(key, text)
        else:
            self.options[str(key)] = mask_secret(key, str(text))

    def add_text(self, key: str, text: str) -> None:
        """Add a value that stays a text. Most texts mean the same with `--set`, which also works for items of lists."""
        is_converted = text.lstrip("-").isdecimal() or text.lower() in {"true", "false", "null"} or text[:1] == "{"
        if is_converted or any(character in text for character in ",\\\n"):
            self.add_document(key, text)
        else:
            self.add_option(key, text)

    def add_document(self, key: str, value: object) -> None:
        self.options.pop(key, None)
        if (nested := nest_value(key, value)) is None:
            self.options[str(key)] = UNKNOWN
        else:
            self.layers.append(build_document(nested))
