"""Build and take apart the IDs of facts, results and questions.

An ID is a path that starts with a repository, a cluster or `organization`. It stays a text, because it is a key in the
evidence, and waivers and baselines refer to it. These are its forms:

    my-org/shop/charts/web               a file or folder
    my-org/shop#deploy-keys              a resource that has a name, but no path
    my-org/shop#ci.yml (push)            a pipeline, with a label that tells it from other pipelines of its workflow
    my-org/shop#ci.yml (push)/build      a job of this pipeline
    my-org/shop@main                     a branch
    my-org/shop@main#ruleset 7           a rule of this branch
    prod/ClusterPolicy/signed#check      a part of an object in a cluster

The text before `#` is the *parent*, and the text after it the *local name*. Other modules call these functions
instead of `split("#")` or `partition("#")`, and `tests/project/test_architecture.py` checks this.
"""

import re
from collections.abc import Callable, Collection, Iterable, Iterator
from functools import cache
from typing import NamedTuple

SEPARATORS = "/#@|"
"""Characters that can follow a path in the ID of a nested resource."""


# --- Parents and local names ---


class IdParts(NamedTuple):
    """The texts before and after the `#` of an ID."""

    parent: str
    name: str


def join_id(parent: str, name: str) -> str:
    """Return the ID of a named resource in a repository or in another resource, such as `my-org/shop#access`."""
    return f"{parent}#{name}"


def id_prefix(parent: str) -> str:
    """Return the text with which the IDs of all named resources in a parent start, such as `my-org/shop#`."""
    return f"{parent}#"


def split_id(identity: str) -> IdParts:
    """Split an ID at its first `#`. An ID without `#` is its own parent, and has an empty name."""
    parent, _, name = identity.partition("#")
    return IdParts(parent, name)


def rsplit_id(identity: str) -> IdParts:
    """Split a text at its last `#`. Without `#`, the parent is empty.

    Use it if the parent can contain `#`, as the name of a branch can.
    """
    parent, _, name = identity.rpartition("#")
    return IdParts(parent, name)


def split_job_pattern(pattern: str) -> IdParts:
    """Split `[REPOSITORY#]JOB` at its first `#`, because the name of a workflow can contain another one."""
    return split_id(pattern) if "#" in pattern else IdParts("", pattern)


def parent_of(identity: str) -> str:
    """Return the resource that contains a named part, such as the admission policy of a rule."""
    return identity.partition("#")[0]


def repository_of(identity: str) -> str:
    """Return the repository of a pipeline, a job or a setting: `my-org/shop` for `my-org/shop#ci.yml/build`.

    It is `parent_of` under a name that tells the reader of a call what the parent is.
    """
    return identity.partition("#")[0]


def local_name(identity: str) -> str:
    """Return an ID without its parent: `ci.yml/build` for `my-org/shop#ci.yml/build`. Empty if it has no `#`."""
    return identity.partition("#")[2]


def name_below(identity: str, folder: str) -> str:
    """Return the rest of a local name that starts with a folder, and "" for other IDs.

    With the folder `environments/`, the result for `my-org/shop#environments/production` is `production`.
    """
    return identity.partition(f"#{folder}")[2]


# --- Branches ---


def branch_id(repository: str, branch: str) -> str:
    """Return the ID of a branch, such as `my-org/shop@main`."""
    return f"{repository}@{branch}"


def split_branch_id(identity: str) -> IdParts:
    """Return the repository and the name of a branch."""
    repository, _, branch = identity.partition("@")
    return IdParts(repository, branch)


def repository_of_branch(identity: str) -> str:
    """Return the repository of a branch or of one of its rules. It also accepts each ID that `repository_of` accepts."""
    return parent_of(identity).partition("@")[0]


# --- Pipelines and jobs ---

_WORKFLOW_PIPELINE = re.compile(r"([^#]*#[^/]*?\.ya?ml)(?: \(([^()]*)\))?([/#@|].*)?", re.DOTALL)
"""Matches the three fields of `PipelineId`."""


class PipelineId(NamedTuple):
    """The parts of an ID in GitHub Actions, such as `my-org/shop#ci.yml (push, tag)/build`.

    The label changes when the workflow gets or loses an event.
    """

    workflow: str
    """`my-org/shop#ci.yml`."""
    label: str
    """`push, tag`. Empty if the workflow has only one pipeline."""
    rest: str
    """`/build`. Empty for the pipeline itself."""

    @property
    def pipeline(self) -> str:
        """The ID of the pipeline."""
        return f"{self.workflow} ({self.label})" if self.label else self.workflow


def parse_pipeline_id(identity: str) -> PipelineId | None:
    """Return the parts of the ID of a pipeline in GitHub Actions or of one of its resources, None for other IDs."""
    match = _WORKFLOW_PIPELINE.fullmatch(identity)
    return PipelineId(*match.groups("")) if match else None


def pipeline_name(identity: str) -> str:
    """Return the local name of the pipeline that contains a job: `ci.yml (push)` for `my-org/shop#ci.yml (push)/build`."""
    return local_name(identity).partition("/")[0]


def pipeline_of(identity: str) -> str:
    """Return the ID of the pipeline that contains a job, or a resource in a job."""
    return join_id(repository_of(identity), pipeline_name(identity))


def remove_label(identity: str) -> str:
    """Return an ID or a name up to its first label: `ci.yml` for `ci.yml (push)`, `web` for `web (values-prod.yaml)`."""
    return identity.partition(" (")[0]


def group_by_workflow(pipelines: Iterable[str]) -> dict[str, list[str]]:
    """Return the IDs of the pipelines of each workflow."""
    groups: dict[str, list[str]] = {}
    for identity in pipelines:
        if parts := parse_pipeline_id(identity):
            groups.setdefault(parts.workflow, []).append(identity)
    return groups


def rename_in_message(message: str, former: str, current: str, *, has_events: bool) -> str:
    """Return a message about the resource `former` with the names of the pipeline and the job of `current`.
    `has_events`: whether it names a pipeline with its events, which the messages of built-in controls do not."""
    if former == current:
        return message
    old, new = parse_pipeline_id(former), parse_pipeline_id(current)
    if old is None or new is None:
        return message
    old_job, new_job = _job_name(old), _job_name(new)
    if old_job and new_job:
        message = message.replace(f"`{old_job}`", f"`{new_job}`")
    old_name, new_name = local_name(old.pipeline), local_name(new.pipeline)
    if not has_events:
        old_name, new_name = remove_label(old_name), remove_label(new_name)
    return message.replace(f"`{old_name}`", f"`{new_name}`")


def _job_name(parts: PipelineId) -> str:
    """Return the name of the job without its callers and without a part of it. Empty for a pipeline."""
    return parent_of(parts.rest).rpartition("/")[2]


# --- Nested resources ---


def is_within(path: str, place: str) -> bool:
    """Return whether `path` is the same as `place`, or nested in it."""
    return path == place or (path.startswith(place) and path[len(place)] in SEPARATORS)


def prefixes(path: str) -> Iterator[str]:
    """Return the path itself and all paths that contain it, the longest first."""
    yield path
    find_last = path.replace("#", "/").replace("@", "/").replace("|", "/").rfind  # faster than a loop over SEPARATORS
    end = find_last("/")
    while end > 0:
        yield path[:end]
        end = find_last("/", 0, end)


def container_of(path: str, containers: Collection[str]) -> str:
    """Return the innermost container of a resource, such as its repository or namespace. "" if it is in none of them."""
    for prefix in prefixes(path):
        if prefix in containers:
            return prefix
    return ""


def container_finder(containers: Collection[str]) -> Callable[[str], str]:
    """Return `container_of` for these containers. It is faster for many IDs, because those of all pipelines and jobs in
    a repository have the same parent."""
    find = cache(lambda path: container_of(path, containers))
    if any("#" in name for name in containers):
        return find
    return lambda path: find(parent_of(path) or path)


# --- Variants ---
#
# A resource can have variants: a chart with several sets of values, an object that several files define, or a member of
# a role binding in Google Cloud with several providers. Each variant has its own fact, whose ID needs a suffix only while
# other variants exist. Results therefore use the ID without the suffix, which does not depend on other variants.

_LABEL = re.compile(
    r"^([^#]*?) \((?:default values|\$values of [^()]*|[^()]*\.[a-z]{2,})\)(?: \(\d+\))?(?: again)*(?=$|[/#@|])"
)
"""Matches the values files of a chart, or the file of an object."""
_LABEL_AFTER_HASH = re.compile(
    r"^([^#/]+/[^#/]+/(?:[^#]|#(?![A-Z]\w+/))*?) \((?:default values|\$values of [^()]*|[^()]*\.ya?ml)\)"
    r"(?: \(\d+\))?(?: again)*(?=$|[/#@|])"
)
"""Matches the values files of a chart whose folder contains `#`. Unlike the `#` of an object, no kind follows it."""
_COUNTER = re.compile(r"(#[A-Z]\w+/[^\s/]+)(?: again)+(?=$|[/#@|])|(/skipImageReferences) \d+$")
_GOOGLE_MEMBER = re.compile(
    r"([#.]google_\w+_iam_(?:member|binding|policy)\.[\w-]+(?:\[\"[^\"]*\"\])?)([\[\]#\d]*)(?:@.+)?$"
)
"""Matches a resource in Terraform, the position of a member in it, and the provider of the member's pool."""
_WAIVERS = "organization/waiver/"


def may_be_variant(text: str) -> bool:
    """Return False if `resource_id` changes no ID in a text."""
    return " " in text or "google_" in text


def resource_id(identity: str) -> str:
    """Return the ID of a variant, or of a part of it, without the suffix of the variant."""
    if identity.startswith(_WAIVERS):  # each waiver is a resource, also if it names a variant
        return identity
    if "google_" in identity:
        identity = _GOOGLE_MEMBER.sub(_without_first_position, identity)
    if " " not in identity:
        return identity
    label = _LABEL.match(identity) or _LABEL_AFTER_HASH.match(identity)
    return _COUNTER.sub(r"\1\2", label[1] + identity[label.end() :] if label else identity)


def _without_first_position(member: re.Match[str]) -> str:
    """Return the ID of a member without its provider. The first member has the same ID as an only member."""
    return member[1] + re.sub(r"(?:\[0\])+$", "", member[2])
