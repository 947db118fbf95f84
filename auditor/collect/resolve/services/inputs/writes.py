"""An input of a job, and a way to change it."""

import re
from collections.abc import Iterable, Iterator

from msgspec import Struct, field
from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch, Fix, Gate, Unread
from auditor.analysis.vocabulary.unknown_inputs import identify_reason
from auditor.collect.resolve.services.audit import ask
from auditor.collect.resolve.services.handovers import Handovers
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import Effort
from auditor.model.facts import pipelines
from auditor.model.facts.inputs import Input, InputType
from auditor.model.facts.services import PathActor
from auditor.model.ids import repository_of
from auditor.model.question import Answer, Topic
from auditor.readers.text.images import split
from auditor.words import clip

_LONGEST_IMAGE = 200
"""Characters of an image in a message. Registries and expressions make the names longer than others."""
_DERIVED_TAG = re.compile(r":[^:/${]*\{\{[a-z_]+\}\}[^:/]*$")
"""A tag such as `{{version}}`, which stands for the tags that a tool derives, and may not be in the files."""
_VERSION = re.compile(r"@[^@:]*$|\?.*")
"""The ref of an action, or the query of an address."""
_STEP_OUTPUT = re.compile(r"\$\{\{ ?steps\.[\w-]+\.outputs\.([\w-]+) ?\}\}")
"""An output in the name of an input. The ID of a question does not depend on the name of its step."""
_ONLY_TAG = re.compile(r"v?\d[\w.+-]*")
_DIRECT = frozenset(
    {
        "commit",
        "download",
        "event",
        "fetched",
        "pinned",
        "registry",
        "secret",
        "starter",
        "storage",
        "unknown",
        "variable",
    }
)
"""Origins that lead to no other job, and whose entry in `WRITERS` yields no outsiders."""
_TYPES: dict[InputType, str] = {
    "code": "the code of `{}`",
    "workflow": "the workflow `{}`",
    "action": "the action `{}`",
    "manifests": "the manifests of `{}`",
    "script": "the program `{}`",
    "file": "the file `{}`",
    "image": "the image `{}`",
    "text": "`{}` as a command",
    "cache": "the cache of `{}`",
    "runner": "the runner `{}`",
    "package": "the package `{}`",
    "base": "the base image `{}`",
    "build": "the existing image `{}`",
    "option": "`{}` as an argument",
}


class Use(Struct, frozen=True, kw_only=True):
    """An input, with the job and repository that use it."""

    input: Input
    job: pipelines.Job | None
    """None for a deployed branch."""
    repository: Repository
    others: Handovers
    not_evaluated: set[str]
    """Receives what stays outside of the number."""
    followed: set[str]
    """IDs of the jobs whose inputs were listed."""
    effort: Effort = field(default_factory=Effort)
    only_outsiders: bool = False
    """Whether other writers can be omitted."""

    def of_job(self, identity: str, job: pipelines.Job) -> Iterator[Use]:
        """Yield the inputs of another job on the same path."""
        self.followed.add(identity)
        repository = self.find_repository(repository_of(identity))
        inputs = list_outsider_inputs(job, repository) if self.only_outsiders else list_inputs(job, repository)
        return (replace(self, input=each, job=job, repository=repository) for each in inputs)

    def find_repository(self, written: str) -> Repository:
        """Return the repository with this name, which may not be audited. "" stands for that of the job."""
        name = self.repository.audit.repositories.find(written, self.repository.name)
        return self.repository if name == self.repository.name else self.others.other(name, self.input.at)

    def fix(self, text: str, control: str = "") -> Fix:
        """Return a fix at the location of the input."""
        return Fix(control=control, text=text, at=self.input.at)


def list_inputs(job: pipelines.Job, repository: Repository) -> list[Input]:
    """Return the inputs of a job, with the self-hosted runners that have a label of GitHub's standard runners."""
    inputs = list(job.inputs or ())
    written = {label for each in inputs if each.origin == "runner" for label in each.name.split(", ")}
    if labels := [label for label in job.runner or () if label not in written]:
        groups = repository.settings.list_runner_groups()[0]
        own = {label for group in groups for runner in group.runners if not runner.hosted for label in runner.labels}
        inputs += [
            Input(type="runner", name=name, origin="runner", at=job.at) for name in labels if name.lower() in own
        ]
    return inputs


def list_outsider_inputs(job: pipelines.Job, repository: Repository) -> list[Input]:
    """Return the inputs of a job through which an outsider may reach it."""
    has_gaps = bool(repository.audit.outsider_gaps)
    return [each for each in job.inputs or () if has_gaps or each.outsiders or each.origin not in _DIRECT]


def list_uses(
    inputs: Iterable[Input], job: pipelines.Job | None, repository: Repository, others: Handovers, limits: set[str]
) -> Iterator[Use]:
    """Yield the inputs of a production job or deployed branch. `limits` receives what is not evaluated."""
    followed = set[str]()
    for each in inputs:
        yield Use(input=each, job=job, repository=repository, others=others, not_evaluated=limits, followed=followed)


class Write(Struct, frozen=True, kw_only=True):
    """A way to change an input."""

    use: Use
    branch: Branch
    """Who can change it, and which reviews this needs."""
    owner: Repository | None = None
    """The repository of `branch`, if its code owners apply."""
    action: str = ""
    """What the person does, as in `JobInput`. Empty for a change of `branch`."""
    actor: PathActor = "person"
    is_visible: bool = False
    """Whether the approval gates of the job count, because the input is fixed when its reviewers approve."""
    triggers: tuple[str, ...] = ()
    """The triggers with which the job gets the input. Empty for all."""
    through: Use | None = None
    """The cache that carries the change from another job."""
    gates: tuple[Gate, ...] = ()
    """For an outsider or a cache, the approvals before the job in which the change enters."""
    fix: Fix
    unread: Unread = ()


def by_any_writer(use: Use, repository: Repository, action: str, fix: Fix, unread: Unread = ()) -> Write:
    """Return a change that each person with write access to a repository can make alone."""
    branch = repository.branches.any_branch
    return Write(use=use, branch=branch, action=action, is_visible=use.input.fixed, fix=fix, unread=unread)


def ask_about_input(
    use: Use, kind: str = "input", *, of: str = "", hidden: bool = False, answers: tuple[Answer, ...] = ()
) -> Topic:
    """Return the question who can change an input. Its version is not part of the ID, but ends a confirmation."""
    written = use.input.name
    name = split(written)[0] if use.input.type in {"base", "build", "image"} else _VERSION.sub("", written)
    name = "image" if use.input.type == "image" and _ONLY_TAG.fullmatch(name) else name
    known = _describe_known(use.input)
    name = _STEP_OUTPUT.sub(r"\1", name or written)
    return ask(kind, clip(name, _LONGEST_IMAGE), of=of, known=known, hidden=hidden, answers=answers)


def _describe_known(item: Input) -> str:
    """Return what is known about an input, with its program, its token, or the reason why it is unknown."""
    lines = [f"{item.name} {item.ref}".strip()]
    if item.origin in {"fetched", "storage", "unknown"}:
        lines.append(identify_reason(item.source).replace("`", ""))
    return "\n".join([*lines, item.possible_dockerfile] if item.possible_dockerfile else lines)


def name_owner(use: Use) -> str:
    """Return the organization, which the questions about third parties belong to."""
    return use.repository.audit.organization or use.repository.name.partition("/")[0]


def name_of(use: Use) -> str:
    """Return the name of an input for a message. `IMAGE` stands for a name that the files do not contain."""
    name = use.input.name.removeprefix("artifact ").replace("`", "'").replace("${image}", "IMAGE")
    if use.input.type != "image":
        return "vars[...]" if name == "vars.*" else clip(name)
    name = _DERIVED_TAG.sub("", name[: _LONGEST_IMAGE + 1])
    return f"{name[:_LONGEST_IMAGE]}..." if len(name) > _LONGEST_IMAGE else name


def is_unnamed_image(use: Use) -> bool:
    """Return whether an input is an image whose name the job does not show. A command can stand for the name."""
    return use.input.type == "image" and use.input.name.startswith(("${image}", "kamal "))


def describe(use: Use) -> str:
    """Return an input as the object of a sentence: "the action `my-org/actions/setup@main`"."""
    if is_unnamed_image(use):
        return "the published image"
    if use.input.name.startswith("prompt of "):
        return f"the prompt of `{name_of(use).removeprefix('prompt of ')}`"
    if use.input.type == "text" and use.input.name.startswith("file "):
        return f"the content of the file `{name_of(use).removeprefix('file ')}` as a command"
    if use.input.type == "code" and use.input.outsiders:
        return f"the code that `{name_of(use)}` selects"
    is_artifact = (use.input.type, use.input.origin) == ("file", "run")
    return ("the artifact `{}` of another run" if is_artifact else _TYPES[use.input.type]).format(name_of(use))
