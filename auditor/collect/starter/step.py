"""What a step of the starter consists of, and what it asks for."""

import os
import re
import shlex
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Literal, NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from auditor.errors import UsageError
from auditor.model.record import group_by
from auditor.words import clip

_URL = r"https?://[\w.:/@+=~%-]+"
"""An address that needs no quotes in YAML, a shell, jq or CEL."""


class Unsupported(UsageError):
    """The starter has no tested files or edits for a setup."""

    def __init__(self, message: str, hint: str = "") -> None:
        general = "For general examples, run `auditor explain release-workflow other-setups`."
        super().__init__(message, f"{hint} {general}".strip())
        self.explanation = f"{message} {hint}".strip()


class Edit(Struct, frozen=True, kw_only=True):
    """A change that the team makes by hand."""

    path: Path
    text: str
    """What the change achieves. If `action` is `describe`, also how to make it."""
    action: Literal["add", "replace", "describe"] = "describe"
    """`add`: insert `lines` after line `last`; `replace`: put them in place of the lines `first` to `last`."""
    first: int = 0
    last: int = 0
    anchor: str = ""
    """Content of line `first`, by which people find it after other edits."""
    lines: tuple[str, ...] = ()


class Step(Struct, kw_only=True):
    """The new files and the edits of one step."""

    number: int
    title: str
    tests: list[str] = []
    """Commands that must name no Pod before the team makes the step."""
    files: dict[Path, str] = {}
    """Absolute path -> content."""
    edits: list[Edit] = []
    notes: list[str] = []
    """Side effects and requirements."""
    then: str = ""
    """What the team does before the next step."""

    def edit(self, *edits: Edit | None) -> None:
        """Add the edits that the step does not have yet."""
        self.edits += [each for each in dict.fromkeys(edits) if each is not None and each not in self.edits]

    @contextmanager
    def fall_back_to(self, instruction: Edit) -> Iterator[None]:
        """If the block raises Unsupported, replace its edits with the reason and an instruction."""
        count = len(self.edits)
        try:
            yield
        except Unsupported as error:
            del self.edits[count:]
            self.edit(replace(instruction, text=f"{error.explanation} {instruction.text}"))

    def list_edits(self) -> list[Edit]:
        """Return the edits of each file in the order of their lines. Neighbors with the same purpose are one edit."""
        joined: list[Edit] = []
        for same_file in group_by(self.edits, lambda edit: edit.path).values():
            for edit in sorted(same_file, key=_order):
                if joined and _continues(joined[-1], edit):
                    repeats_key = edit.lines[:1] == joined[-1].lines[:1]  # both add entries to the same new mapping
                    lines = joined[-1].lines + (edit.lines[1:] if repeats_key else edit.lines)
                    joined[-1] = replace(joined[-1], last=edit.last, lines=lines)
                else:
                    joined.append(edit)
        return joined

    def note(self, text: str) -> None:
        """Add a note once."""
        if text not in self.notes:
            self.notes.append(text)


def _order(edit: Edit) -> tuple[int, bool, int]:
    """Of two additions after one line, the one with more indentation is first, because it continues this line's block."""
    line = edit.lines[0] if edit.action == "add" else ""
    return edit.last, edit.action == "add", len(line.lstrip(" ")) - len(line)


def _continues(first: Edit, second: Edit) -> bool:
    if (first.path, first.text, first.action) != (second.path, second.text, second.action):
        return False
    return {"add": second.first == first.last, "replace": second.first == first.last + 1}.get(first.action, False)


class Value(NamedTuple):
    """A value that the files of a team do not show."""

    option: str
    description: str
    example: str
    pattern: str
    release: str = ""
    """The Helm release to which the value belongs, "" if it is for all."""
    default: str = ""
    """What the files of the team suggest. It applies without a question, unless the option is set."""

    def check(self, text: str) -> str:
        """Return an answer. Raises UsageError if it does not have the form of the example."""
        if not re.fullmatch(self.pattern, text, re.ASCII):
            raise UsageError(f"{self.option}: the value is not valid.", f"Enter a value such as `{self.example}`.")
        return text


type Ask = Callable[[Value], str]
"""Returns a value from the options, or from the user. Without a terminal, a missing value is ""."""

IMAGE = Value("--image", "the names of your images", "ghcr.io/my-org/api,ghcr.io/my-org/web", r"[\w./:,-]+")
BUILD_JOB = Value("--build-job", "the job that pushes the image", "release.yml/build", r"[^\0\n]+")
PROMETHEUS = Value(
    "--prometheus", "the address of Prometheus in the cluster", "http://prometheus.monitoring:9090", _URL
)
COUNTER = Value(
    "--counter",
    "the counter of HTTP requests, with the labels namespace, pod and status",
    "http_requests_total",
    r"[a-zA-Z_:][\w:]*",
)
HEALTH_URL = Value(
    "--health-url", "an address with which the pipeline tests the service", "https://shop.example.com/healthz", _URL
)
TOOLS_IMAGE = Value(
    "--tools-image",
    "an image with sh, docker, crane, cosign 3, syft, jq, curl, helm, kubectl and its plugin for Argo Rollouts",
    "ghcr.io/my-org/release-tools@sha256:DIGEST",
    r"[a-z0-9][\w./:@-]*\w",
)
PUBLIC_KEY = Value("--public-key", "the public key from `cosign generate-key-pair`", "cosign.pub", r"[^\0\n]+")
BUILDER = Value(
    "--builder", "a URL that names your gocdnext agents in the provenance", "https://ci.example.com/agent", _URL
)


def format_apply(*paths: Path) -> str:
    """Return the command that applies only these files, for a note."""
    options = (f"-f {shlex.quote(os.path.relpath(path))}" for path in dict.fromkeys(paths))
    return f"`kubectl apply {' '.join(options)}`"


def check_name(name: str, what: str, hint: str = "") -> str:
    """Return a name from an audited file. Raises Unsupported if YAML, a shell, CEL or Helm could read it as code."""
    if not re.fullmatch(r"\w[\w./:-]*", name, re.ASCII) or ".." in name:
        raise Unsupported(f"The starter cannot write the {what} `{clip(name)}`, because it is not a plain name.", hint)
    return name
