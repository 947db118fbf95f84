"""Follow the texts and files of outsiders through downloads, patches, coding agents and programs that are not read."""

import re
from collections.abc import Iterable, Sequence

from msgspec.structs import replace

from auditor.analysis.steps.scripts.traced_values import FORK_ONLY, Form, Traced, ValueOrigin, chosen
from auditor.analysis.vocabulary.unknown_inputs import explain_input

OPEN_EVENTS = frozenset(
    {"discussion", "discussion_comment", "issue_comment", "issues", "pull_request_target", "workflow_run"}
)
"""The events that give the texts of outsiders to a job with secrets."""
AGENT_PROGRAMS = frozenset({"aider", "claude", "codex", "copilot", "cursor-agent", "gemini", "opencode"})
_SELECTS_FORK = re.compile(r"head_ref|head_branch|head\.ref|(?:head\.repo|head_repository)\.|(?:diff|patch)_url")
_OF_FILES = re.compile(
    r"raw\.githubusercontent|codeload\.|/(?:archive|contents|raw|tarball|zipball)/|[._](?:diff|patch)\b|(?:diff|patch)_url"
)
_OF_PACKAGE = re.compile(r"git\+|github:|github\.com[/:]|clone_url")


def list_open(values: Iterable[Traced]) -> list[ValueOrigin]:
    """Return the origins of the free texts that an outsider may write."""
    return [o for value in values for o in value.free_texts if o.origin == "event" and o.source in OPEN_EVENTS]


def doubt_output(values: Iterable[Traced], program: str) -> list[ValueOrigin]:
    """Return the texts of outsiders that a program receives, as possible parts of its output."""
    reason = explain_input("program-output", program[:120])
    return [replace(origin, origin="unknown", source=reason) for origin in list_open(values)]


def select_fork(values: Iterable[Traced]) -> list[ValueOrigin]:
    """Return the origins that name a commit, branch or repository of a fork."""
    origins = (o for value in values for o in value.origins if o.origin == "event" and o.source in OPEN_EVENTS)
    return [origin for origin in origins if origin.is_commit or _SELECTS_FORK.search(origin.name)]


def rename(origins: Iterable[ValueOrigin], name: str, form: Form = "lines") -> Traced:
    """Return a text that these origins select. It is an input only if an outsider can choose it."""
    return chosen(*(ValueOrigin(name, "event", o.source, o.at, form, o.is_commit, ref=FORK_ONLY) for o in origins))


def download_fork(arguments: Sequence[Traced]) -> Traced | None:
    """Return the content of a file, archive or patch of a fork if a request downloads it."""
    origins = select_fork(word for word in arguments if _OF_FILES.search(word.text))
    return rename(origins, "file download") if origins else None


def find_package(arguments: Sequence[Traced]) -> list[ValueOrigin]:
    """Return the origins that select the fork which a command installs or builds by its address."""
    is_built = any(word.text in {"add", "build", "get", "i", "install", "run", "--from"} for word in arguments[:3])
    return select_fork(word for word in arguments if is_built and _OF_PACKAGE.search(word.text))
