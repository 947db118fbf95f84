"""Determine the origins of what a command prints: filters keep or remove them, and lookups add them."""

import re
from collections.abc import Callable, Sequence
from itertools import pairwise

from auditor.analysis.steps.inputs.checked_out_code import NEWEST_TAG
from auditor.analysis.steps.scripts import outsider_texts
from auditor.analysis.steps.scripts.traced_values import (
    CHOSEN,
    EMPTY,
    Form,
    Traced,
    blend,
    chosen,
    derive,
    either,
    join,
)
from auditor.readers.text.word_lists import WordLists

FILTERS = WordLists(__file__, "script_inputs.yaml").words("filters")
type LookUp = Callable[[str, Form], Traced]
"""Returns a value that a command reads from GitHub or Git, by the name of the command and the form of the value."""

_SAFE_CLASS = r"(?:[\w./@:+=,-]|\\[-.+/dn]|\[:(?:alnum|alpha|digit|lower|upper|xdigit):\])+"
_SAFE_PATTERN = re.compile(rf"(?:\[{_SAFE_CLASS}\]|\\[-.+/dK]|[\w/@:,=+*?(){{}}|^$-])+")
_ONLY_SAFE = re.compile(rf"(?:^|;\s*)s(.)\[\^{_SAFE_CLASS}\](?:\\?\+|\*)?\1[\w.-]*\1g$")
_SAFE_SET = re.compile(rf"\[?{_SAFE_CLASS}\]?")
_REMOVED = re.compile(rf"\[[!^]{_SAFE_CLASS}\](?:/[\w.-]*)?")
_GROUP = re.compile(r"\([^()]*\)")
_FORMAT = re.compile(r"(%[-\d.]*[a-z])")
_FREE_FIELD = re.compile(
    r"(?i)\b(?:body|\w*payload|inputs|comments(?!\W*\.)|commits(?!\W*\.)|message\w*|reviews(?!\W*\.))\b"
)
_LINE_FIELD = re.compile(r"(?i)\b(?:title|files|filename|labels|name)\b")
_BRANCH_FIELD = re.compile(r"(?i)\bhead[._]?(?:ref|refName|branch)\b")
_BASE_FIELD = re.compile(r"\.?(?:base(?:Ref\w+|\.ref|\.sha)|mergeCommit(?:\.oid)?)")
_JOINED_FILTER = re.compile(r"--jq=.*\.[A-Za-z_]")
_SELECTED = re.compile(r"select\((?:[^()]|\([^()]*\))*\)")
_OF_REQUESTS = re.compile(r"^gh (?:pr|issue) (?:view|list|diff)|^(?:gh api|curl) .*/(?:pulls|issues)\b")
_OF_RELEASES = re.compile(r"^gh release (?:view|list)|^(?:gh api|curl) .*/releases\b")
_MESSAGE = re.compile(r"%(?:[sBb]|[ac][ne])")
_SCRIPTS = re.compile(r"python[\d.]*|node|perl|php|ruby|tsx|.*\.(?:[cm]?js|py|rb|ts)")
_KEY = re.compile(r"\.[A-Za-z_]")


def is_safe_pattern(pattern: str) -> bool:
    """Return whether a regular expression accepts only whole values without spaces and special characters."""
    outer = pattern
    for _ in range(5):
        outer = _GROUP.sub("", outer)
    is_anchored = all(part.startswith("^") and part.endswith("$") for part in outer.split("|"))
    return is_anchored and len(pattern) < 400 and _SAFE_PATTERN.fullmatch(pattern) is not None


def captures_words(pattern: str) -> bool:
    """Return whether the groups of a regular expression match no spaces and special characters."""
    return len(pattern) < 400 and all(map(_SAFE_PATTERN.fullmatch, _GROUP.findall(pattern) or [pattern]))


def removes_special_characters(argument: str) -> bool:
    """Return whether `${NAME//argument}` leaves only harmless characters."""
    return len(argument) < 100 and _REMOVED.fullmatch(argument) is not None


def find_form(fields: str) -> Form:
    """Return the form of the fields of a pull request, issue or release that a text names."""
    fields = _SELECTED.sub("", fields)
    forms: dict[Form, bool] = {
        "lines": bool(_FREE_FIELD.search(fields)),
        "line": bool(_LINE_FIELD.search(fields)),
        "name": bool(_BRANCH_FIELD.search(fields)),
    }
    return next((form for form, is_named in forms.items() if is_named), "word")


def trace_output(name: str, arguments: Sequence[Traced], stdin: Traced, head: Traced, look_up: LookUp) -> Traced:
    """Return the output of a program. That of an unknown program can select code, but does not contain its arguments.
    `head`: the commit in the current folder."""
    if name == "echo":
        return join([word for word in arguments if word.text not in {"-e", "-n"}], " ")
    texts = [argument.text for argument in arguments]
    if name == "printf" and arguments:
        return _format(arguments[0], arguments[1:])
    if name in {"cat", "tee"} and stdin != EMPTY:
        return stdin
    value = derive([*arguments, stdin])
    if name in FILTERS:
        whole = blend([*arguments, stdin])
        return value.limit(form) if value.origins and (form := _find_limit(name, texts, value)) else whole
    if name in {"curl", "gh", "wget"} and (content := outsider_texts.download_fork(arguments)):
        return content
    if name in {"gh", "curl"} and (response := _trace_github(name, texts, look_up)) is not None:
        return response
    if name == "git" and (output := _trace_git(arguments, value, head, look_up)) is not None:
        return output
    if name in {"curl", "wget"}:  # the address determines the response
        return derive([value.limit("word"), *(word for word in arguments if word.text.startswith(CHOSEN))])
    doubts = outsider_texts.doubt_output([value], name) if _SCRIPTS.fullmatch(name) else ()
    return derive([value.limit("word"), chosen(*doubts)])


def _trace_github(name: str, texts: list[str], look_up: LookUp) -> Traced | None:
    """Return the response to a request for pull requests, issues or releases, None for other requests."""
    line = " ".join([name, *texts])
    if not (_OF_REQUESTS.search(line) or _OF_RELEASES.search(line)):
        return None
    words = [part for text in texts for part in (text.split("=", 1) if _JOINED_FILTER.match(text) else [text])]
    filters = [after for flag in ("--jq", "-q", "--json") for text, after in pairwise(words) if text == flag]
    form = find_form(filters[0]) if filters else "lines"  # without a filter, the response contains free text
    if _OF_RELEASES.search(line) and (form == "word" or not filters):
        return NEWEST_TAG
    length = 3 if name == "gh" and texts[0] != "api" else 2  # `gh pr view`, but `gh api`
    command = " ".join(line.split()[:length]).split(" -")[0]
    return look_up(f"{command} (base)" if filters and _BASE_FIELD.fullmatch(filters[0]) else command, form)


def _trace_git(arguments: Sequence[Traced], value: Traced, head: Traced, look_up: LookUp) -> Traced | None:
    """Return the output of `git`, None for other subcommands than these. `value`: the origins of its input."""
    texts = [argument.text for argument in arguments]
    if {"--name-only", "--name-status"} & set(texts) and (forks := outsider_texts.select_fork([head, value])):
        return outsider_texts.rename(forks, "git diff", "line")  # the author of a fork chooses its file names
    if {"log", "show"} & set(texts):
        formats = (text for text in texts if not text.startswith("--date="))  # there, `%b` is the month
        if fields := _MESSAGE.findall(" ".join(formats)):
            return look_up("git log", "lines" if {"%B", "%b"} & set(fields) else "line")
        if any("%h" in text.lower() for text in texts) and not value.origins:
            return head
    if not value.origins and {"describe", "tag", "--tags"} & set(texts):
        return NEWEST_TAG
    if texts[:1] == ["rev-parse"] and not texts[-1].startswith("-"):
        return head if texts[-1].startswith("HEAD") else arguments[-1].limit("word")
    return head if "--show-current" in texts else None


def _format(template: Traced, arguments: Sequence[Traced]) -> Traced:
    parts, remaining = list[Traced](), list(arguments)
    for part in _FORMAT.split(template.text.replace("\\n", "\n")):
        if not _FORMAT.fullmatch(part):
            parts.append(template.part(part))
        elif remaining:
            parts.append(remaining.pop(0).limit("word") if part[-1] in "dq" else remaining.pop(0))
    return either([join(parts), *remaining])


def _find_limit(name: str, texts: Sequence[str], value: Traced) -> Form | None:
    """Return the form of the output of a filter, None if it can be that of its input."""
    flags = "".join(text for text in texts if text.startswith("-"))
    operands = [text for text in texts if not text.startswith("-") and len(text) < 400]
    first = operands[0] if operands else ""
    if name == "tr" and "c" in flags and _SAFE_SET.fullmatch(first):
        return "word"
    if name == "sed" and any(map(_ONLY_SAFE.search, operands)):
        return "word"
    if name == "grep" and (is_safe_pattern(first) or ("o" in flags and _SAFE_PATTERN.fullmatch(first))):
        return "word"
    if name == "jq" and _KEY.search(first) and all(origin.name.startswith(("gh ", "curl")) for origin in value.origins):
        return form if (form := find_form(first)) != "lines" else None
    is_one_line = re.fullmatch(r"(?:head|tail) -n? ?1|xargs", " ".join([name, *texts]))
    return "line" if is_one_line or (name == "tr" and "\\n" in first) or (name == "jq" and "c" in flags) else None
