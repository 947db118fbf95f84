"""Record comparisons of the current digest of a tag with the released digest."""

import re

from auditor.analysis.steps.context import UNRESOLVED, JobContext
from auditor.analysis.steps.images.digest_origin import digest_origin
from auditor.analysis.steps.images.registry_lookups import reads_registry
from auditor.model.facts.actions import DigestCheck
from auditor.readers.shell.state import Command
from auditor.readers.text.images import split
from auditor.readers.text.references import split_words

# Commands that shorten a digest.
_CUT = re.compile(r" \| (?:cut -[cb]|head -c|tail -c|awk [^|]*substr\()")
_NAMES_DIGEST = re.compile(r"(?i)digest|sha256")
_WRONG = {
    "tag": "it compares the current digests of two tags",
    "input": "the expected digest is a variable that is set manually",
    "unresolved": "the expected digest is a reference that is not resolved there",
    "none": "there is no expected digest",
}


def record_comparison(command: Command, context: JobContext) -> bool:
    """Record a comparison of digests. Returns False for other commands."""
    sides = _compared_values(command)
    if sides is None:
        return False
    left, right, equal = sides
    current, released = (left, right) if _is_lookup(left) else (right, left)
    if not _is_lookup(current) or released in {"None", "null"}:  # this only tests whether the tag exists
        return False
    if " | jq " in current and "$" not in released and not _NAMES_DIGEST.search(current + released):
        return False  # it compares another field, such as the platform
    stops = command.fails if equal else command.stops
    kind = "tag" if _is_lookup(released) else digest_origin(_digest(released), context, command.files).kind
    why = _WRONG.get(kind, "") or (
        "the expected value is not a digest" if kind == "other" and "$" not in released else ""
    )
    if not why and (_CUT.search(left) or _CUT.search(right)):
        why = "it compares only a part of each digest"
    if not why and {"-o", "||"} & set(command.words):
        why = "it also passes if another condition is true"
    if not why and not stops:
        why = command.why if equal and command.why else "a difference does not fail the job"
    if not why and command.conditional:
        why = "it does not always run"
    tool = split_words(current[2:-1])[0].rsplit("/", 1)[-1]
    context.actions.digest_checks.append(DigestCheck(tool=tool, honoured=not why, output="", why=why, at=command.at))
    if not why:
        context.actions.compared_digests.update({left, right})
    return True


def _compared_values(command: Command) -> tuple[str, str, bool] | None:
    """Return both values of a comparison and whether they must be equal, None for other commands."""
    words = command.words
    if command.name in {"[", "[[", "test"}:
        for operator, equal in (("=", True), ("==", True), ("!=", False)):
            if operator in words[1:-1]:
                position = words.index(operator, 1)
                negated = "!" in words[1:position]
                left, right = words[position - 1], words[position + 1]
                has_prefix = left[:1] == right[:1] == "x"  # `[ "x$a" = "x$b" ]`, which old shells require
                return left[has_prefix:], right[has_prefix:], equal != negated
        return None
    if command.name not in {"cmp", "diff", "egrep", "fgrep", "grep"}:
        return None
    arguments = [word for word in words[1:] if not word.startswith("-")]
    if command.name in {"cmp", "diff"} and len(arguments) == 2:
        return _file_text(arguments[0], command), _file_text(arguments[1], command), True
    if command.name in {"grep", "fgrep", "egrep"} and arguments:
        if command.nested and "/" in arguments[0] and {"$", "@", ":"}.isdisjoint(arguments[0]):
            return None  # it selects the line of one image name
        searched_text = _file_text(arguments[1], command) if len(arguments) > 1 else command.stdin
        return (arguments[0], searched_text, True) if searched_text else None
    return None


def _file_text(file: str, command: Command) -> str:
    return file if file.startswith("$(") else command.files.get(file, f"$(cat {file})")


def _digest(text: str) -> str:
    """Return the digest of a reference. Other texts are returned unchanged."""
    return split(text)[2] or text if UNRESOLVED not in text else text


def _is_lookup(text: str) -> bool:
    """Return whether a text is the output of a command that looks up a tag in a registry."""
    value = _digest(text.strip().strip("'\""))
    if not value.startswith("$("):
        return False
    words = split_words(value[2:].rstrip(")").split(" | ", 1)[0])
    return reads_registry(words) and not any(_has_digest(word) for word in words[1:])


def _has_digest(word: str) -> bool:
    """Return whether a word is a reference with a digest, or the URL of a manifest with a digest."""
    text = word.strip("'\"")
    tail = text.rpartition("/manifests/")[2] if "://" in text else ""
    return bool(split(text)[2]) if not tail else tail.startswith("sha256:") or "DIGEST" in tail.upper()
