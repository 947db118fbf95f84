"""Split the subject (`sub`) of an OIDC token of GitHub Actions into the claims that it contains.

A subject is a list of `CLAIM:VALUE` pairs. By default, these are the repository and the context, which is
`environment:NAME`, `pull_request` or `ref:REF`. A template (`include_claim_keys`) can select any claims in any order.
"""
# upstream: github/docs content/actions/reference/security/oidc.md, up to 2026

from __future__ import annotations

from typing import NamedTuple

from msgspec import Struct

from auditor.readers.text.regex import compile_lazily
from auditor.readers.text.word_lists import WordLists

CLAIMS = WordLists(__file__, "oidc_subjects.yaml").words("claims")
PROPERTY = "repo_property_"
"""The beginning of the claim for a custom property of the repository."""
CONTEXT = "context"
"""The claim of the pair for `pull_request`, which has no name in a subject."""
DEFAULT_CLAIMS = ("repo", CONTEXT)
_ID = compile_lazily(r"@(?:\d+|\*|\$\{[^}]*\})(?=/|$)")
_WORKFLOW = compile_lazily(r"(?P<repository>[^@]+?)/(?P<path>\.github/[^@]*)(?:@(?P<ref>.*))?")


class Subject(NamedTuple):
    """A subject, or a pattern for subjects."""

    pairs: list[tuple[str, str]]
    """(claim, value), with `repository` for `repo`."""
    is_complete: bool
    """False if the text after the pairs has another format."""


class WorkflowRef(Struct, frozen=True):
    """The value of `workflow_ref` or `job_workflow_ref`. Parts that it does not contain are ""."""

    repository: str
    path: str
    ref: str


def parse_subject(text: str) -> Subject:
    """Return the claims in a subject. A `*` between two pairs stands for any claims."""
    pairs: list[tuple[str, str]] = []
    segments = iter(text.split(":"))
    for name in segments:
        if name == "pull_request":
            pairs.append((CONTEXT, name))
        elif name != "*":
            value = next(segments, None)
            if value is None or not is_subject_key(name):
                return Subject(pairs, is_complete=False)
            pairs.append(("repository" if name == "repo" else name, value.replace("%3A", ":").replace("%3a", ":")))
    return Subject(pairs, is_complete=True)


def is_subject_key(name: str) -> bool:
    """Return whether a subject can contain a pair with this name."""
    return name == "repo" or name in CLAIMS or name.startswith(PROPERTY)


def parse_workflow_ref(text: str) -> WorkflowRef:
    """Split `OWNER/NAME/PATH@REF`."""
    match = _WORKFLOW.fullmatch(text)
    return WorkflowRef(*match.groups("")) if match is not None else WorkflowRef("", "", "")


def remove_ids(repository: str) -> str:
    """Convert the immutable format `my-org@1/web@2` to `my-org/web`."""
    return _ID.sub("", repository)
