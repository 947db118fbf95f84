"""Determines which builders the policy of an attestation accepts, if its CUE or Rego is simple enough.

The policy receives the whole attestation, so the builder is in `predicate.runDetails.builder.id` (SLSA v1) or
`predicate.builder.id` (v0.2). CUE adds fields that the attestation does not have (cuelang.org/go, encoding/json,
Validate), so a value at a wrong path has no effect. Rego must set `data.sigstore.isCompliant` to true.
"""

import re
from collections.abc import Iterator

from msgspec import Struct

from auditor.collectors.kubernetes.admission.builders import PATHS, common_builders, list_builders
from auditor.words import clip

_CUE = re.compile(
    r"""//[^\n]{0,5000}|(?P<label>(?:[A-Za-z_$][A-Za-z0-9_$]{0,200}|"[^"\\\n]{0,500}")[?!]?)[ \t]{0,50}:"""
    r"""|(?P<string>"[^"\\\n]{0,2000}")|(?P<mark>[{}\n,|])|(?P<other>[^\s{},|"]{1,500})"""
)
_CHECK = re.compile(
    r"""^input\.([A-Za-z0-9_.]{1,200})\s{0,20}==\s{0,20}"([^"\\]{0,1000})"$"""
    r"""|^"([^"\\]{0,1000})"\s{0,20}==\s{0,20}input\.([A-Za-z0-9_.]{1,200})$"""
)
_RULE = re.compile(r"^isCompliant(?:\s{1,20}if)?\s{0,20}\{", re.MULTILINE)
_DEFAULT = re.compile(r"^default\s{1,20}isCompliant\s{0,20}(?::=|=)\s{0,20}false\s{0,20}$", re.MULTILINE)
MAX_TEXT = 100_000


class AcceptedBuilders(Struct, frozen=True):
    """The builders that a policy accepts."""

    ids: list[str] | None
    """IDs of the builders, [] for all builders, None if unknown."""
    unsure: str = ""
    """Why the builders are unknown."""
    remarks: tuple[str, ...] = ()
    """Why the policy is weaker than it looks."""
    never: tuple[str, ...] = ()
    """Why the policy rejects every attestation."""


_UNSUPPORTED = AcceptedBuilders(
    None, "the policy checks the builder with an expression that `auditor` does not support"
)


def accepted_builders(kind: str, text: str, predicate_type: str) -> AcceptedBuilders:
    """Return the builders that a policy accepts. `kind`: its language, `cue` or `rego`."""
    right = ("predicate", *PATHS.get(predicate_type, "").split("."))
    if len(text) > MAX_TEXT:
        return AcceptedBuilders(None, "the policy is too long to evaluate")
    return _cue(text, right) if kind == "cue" else _rego(text, right)


def _cue(text: str, builder_path: tuple[str, ...]) -> AcceptedBuilders:
    ids: set[str] | None = None
    remarks: list[str] = []
    for path, value in _fields(text):
        plain = tuple(part.rstrip("?!") for part in path)
        if plain[-2:] != ("builder", "id"):
            continue
        if plain != builder_path:
            remarks.append(
                f"`{'.'.join(plain)}` accepts every builder, because the builder is in `{'.'.join(builder_path)}` for this predicate type"
            )
        elif any(part.endswith("?") for part in path):
            remarks.append("the field is optional, so provenance without a builder is accepted")
        elif (values := _values(value)) is not None:
            ids = values if ids is None else common_builders([ids, values])
        elif value and value[0].startswith("=~"):
            expression = "".join(value)[2:].strip('"')
            matched = set(list_builders(expression))
            if not matched:
                remarks.append(f"the expression `{expression[:100]}` accepts more than one builder")
            else:
                ids = matched if ids is None else common_builders([ids, matched])
        else:
            return AcceptedBuilders(None, f"it is unknown which builders `{' '.join(value)[:60]}` accepts")
    if ids is not None:
        return AcceptedBuilders(sorted(ids))
    if not remarks and "builder" in text:
        return _UNSUPPORTED
    return AcceptedBuilders([], remarks=tuple(remarks))


def _values(value: list[str]) -> set[str] | None:
    """Return the texts in `"a" | "b"`, None for other expressions."""
    texts, between = value[::2], value[1::2]
    if len(texts) != len(between) + 1 or not all(text.startswith('"') for text in texts) or set(between) - {"|"}:
        return None
    return {text[1:-1] for text in texts}


def _fields(text: str) -> Iterator[tuple[tuple[str, ...], list[str]]]:
    """Return (path, tokens of the value) for each field of CUE without expressions."""
    open_paths: list[tuple[str, ...]] = [()]
    path: tuple[str, ...] = ()
    value: list[str] = []
    for match in _CUE.finditer(text):
        if match["label"] is not None:
            if not path:
                path = open_paths[-1]
            path = (*path, match["label"].replace('"', ""))
        elif match["mark"] == "{":
            open_paths.append(path or open_paths[-1])
            path = ()
        elif match["mark"] is not None and match["mark"] != "|":
            if path and value:
                yield path, value
            if match["mark"] == "}" and len(open_paths) > 1:
                open_paths.pop()
            if value or match["mark"] != "\n":
                path, value = (), []
        elif match["string"] is not None or match["other"] is not None or match["mark"] == "|":
            value.append(match[0])
            if not path:
                value = []
    if path and value:
        yield path, value


def _rego(text: str, builder_path: tuple[str, ...]) -> AcceptedBuilders:
    bodies = _bodies(text)
    if bodies is None:
        return _UNSUPPORTED if "builder" in text else AcceptedBuilders([])
    ids: set[str] = set()
    never: list[str] = []
    for statement in bodies:
        match = _CHECK.match(statement)
        if match is None:
            if "builder" in statement:
                return AcceptedBuilders(None, f"`auditor` does not support the expression `{clip(statement)}`")
            continue
        path, value = (match[1], match[2]) if match[1] else (match[4], match[3])
        if tuple(path.split(".")) == builder_path:
            ids.add(value)
        elif path.endswith("builder.id"):
            never.append(
                f"`input.{path}` does not exist; for this predicate type, the builder is in `{'.'.join(builder_path)}`"
            )
    if len(ids) > 1:
        never.append("the builder ID must equal two different values")
    return AcceptedBuilders(sorted(ids), never=tuple(never))


def _bodies(text: str) -> list[str] | None:
    """Return the statements of the rule `isCompliant`, None if there is more than one simple rule."""
    plain = re.sub(r"#[^\n]{0,5000}", "", text)
    starts = list(_RULE.finditer(plain))
    mentions = plain.count("isCompliant") - len(_DEFAULT.findall(plain))
    if len(starts) != 1 or mentions != 1:
        return None
    body, _, rest = plain[starts[0].end() :].partition("}")
    if "{" in body or rest.strip():
        return None
    return [statement.strip() for line in body.splitlines() for statement in line.split(";") if statement.strip()]
