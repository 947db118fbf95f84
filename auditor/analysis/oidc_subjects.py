"""Split the subject (`sub`) of an OIDC token of GitHub Actions into its claims, and write subjects for fixes.

A subject is a list of `CLAIM:VALUE` pairs. By default, these are the repository and the context, which is
`environment:NAME`, `pull_request` or `ref:REF`. A template (`include_claim_keys`) can select any claims in any order.
"""
# upstream: github/docs content/actions/reference/security/oidc.md, up to 2026

import re
from typing import NamedTuple

from msgspec import Struct

from auditor.model.facts.federation import SubjectTemplate
from auditor.model.facts.pipelines import Job
from auditor.readers.text.word_lists import WordLists

CLAIMS = WordLists(__file__, "oidc_subjects.yaml").words("claims")
PROPERTY = "repo_property_"
"""The beginning of the claim for a custom property of the repository."""
CONTEXT = "context"
"""The claim of the pair for `pull_request`, which has no name in a subject."""
DEFAULT_CLAIMS = ("repo", CONTEXT)
ANY_ENVIRONMENT = "FILL_IN_NAME"
_ID = re.compile(r"@(?:\d+|\*|\$\{[^}]*\})(?=/|$)")
_WORKFLOW = re.compile(r"(?P<repository>[^@]+?)/(?P<path>\.github/[^@]*)(?:@(?P<ref>.*))?")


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


def find_template(job: Job) -> SubjectTemplate | None:
    """Return the format of the subjects of a job, None if it was not read."""
    return next((login.subject for login in job.cloud_logins if login.subject), None)


def write_subject(repository: str, template: SubjectTemplate | None, *, environment: str = "", ref: str = "") -> str:
    """Return the subject of a job in the format of its repository, with a placeholder for each unknown claim. Without
    an environment and a ref, the job runs for a pull request."""
    template = template or SubjectTemplate(repository=repository, claims=list(DEFAULT_CLAIMS))
    name, environment = template.repository, environment.replace(":", "%3A")
    values = {"repository": name, "repository_owner": name.partition("/")[0], "environment": environment, "ref": ref}
    parts = {
        "repo": template.prefix or f"repo:{name}",
        CONTEXT: f"environment:{environment}" if environment else f"ref:{ref}" if ref else "pull_request",
    }
    return ":".join(parts.get(key) or f"{key}:{values.get(key) or 'FILL_IN_CLAIM'}" for key in template.claims)


def describe_unread_format(repository: str, template: SubjectTemplate | None) -> str:
    """Return a sentence to append to a fix with a subject, "" if the format was read."""
    command = f"gh api repos/{repository}/actions/oidc/customization/sub"
    return "" if template else f" If `{command}` shows a `sub_claim_prefix`, start the subject with it."


def describe_subject(repository: str, job: Job, environment: str = ANY_ENVIRONMENT) -> str:
    """Return the end of a sentence that names the subject of a job in an environment."""
    template = find_template(job)
    subject = write_subject(repository, template, environment=environment)
    return f"the subject `{subject}`.{describe_unread_format(repository, template)}"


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
