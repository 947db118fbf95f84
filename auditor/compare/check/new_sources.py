"""Find the repositories and branches from which a change lets production take code or manifests, and whose rules the
check did not read.

The check reads only its own repository, so it cannot count the people on such a path. An entry in `auditor.yaml` must
state that the scheduled audit evaluates the source. Mutable code of third parties and charts in registries are left
out, because they have questions of their own.
"""

from collections.abc import Iterable, Iterator
from typing import NamedTuple

from msgspec import UNSET

from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.questions.identities import build_id
from auditor.analysis.scope.declared import matches_any, on_production
from auditor.analysis.scope.entry_lines import format_setting, place_entry
from auditor.analysis.scope.services import find_service, is_glob
from auditor.evidence.compressed import with_entries
from auditor.model.comparison import Difference
from auditor.model.configuration import Scope, ServiceEntry
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import Evidence
from auditor.model.facts.deliveries import Delivery
from auditor.model.facts.inputs import Input
from auditor.model.place import At
from auditor.model.question import Answer, append_answers
from auditor.model.report import Report
from auditor.policy.verdict import affects_exit_code
from auditor.readers.git.revisions import parse_revision
from auditor.readers.text.flow_style import flow_style

_USUAL_DEFAULTS = ("", "main", "master")
_MUTABLE_ORIGINS = ("ref", "release", "run")
_DEFAULT, _TAGS, _FIXED, _VARIABLE = "default branch", "tags", "fixed version", "variable address"
_RISK = "One person may now be able to change production through"


class _Source(NamedTuple):
    """A repository that production depends on."""

    repository: str
    """`OWNER/NAME`, or its address if it does not belong to the organization or contains a variable."""
    ref: str
    """`branch NAME`, `_DEFAULT`, `_TAGS`, `_FIXED` or `_VARIABLE`. All versions are one source, so that an update adds none."""
    at: At
    is_own: bool = True
    """Whether it belongs to the organization."""
    assumed_default: str = ""
    """`main` or `master`, if only this name suggests that the branch is the default."""


def list_questions(before: Evidence, after: Evidence, report: Report, own: Scope) -> Iterator[Difference]:
    """Yield an open question for each new source that nothing evaluates. `own`: the scope after the change."""
    if not affects_exit_code(PEOPLE_CONTROL, report, is_unknown=True):
        return
    asked: set[str] = set()
    for source in _list_new(before, after):
        name = source.repository.lower()
        if name in asked:
            continue
        if source.ref == _VARIABLE:
            found = _ask_for_address(source)
        else:
            found = _ask_for_rules(source, after, own) if source.is_own else _ask_for_trust(source, own)
        if found is not None:
            asked.add(name)
            question, answers = found
            yield Difference(
                control=PEOPLE_CONTROL,
                aspect="design",
                subject=source.repository,
                change="newly unknown",
                why=append_answers(question, answers),
                at=source.at,
                questions=[build_id(source.repository, "new-source")],
                answers=answers or UNSET,
            )


def has_new(before: Evidence, after: Evidence) -> bool:
    """Return whether production has a new source, also one that auditor.yaml lists."""
    return any(_list_new(before, after))


def _list_new(before: Evidence, after: Evidence) -> Iterator[_Source]:
    sources_before = _Sources(before)
    earlier = [*sources_before.list_all(before), *sources_before.list_commit_targets()]
    known = {(each.repository.lower(), ref) for each in earlier for ref in (each.ref, _FIXED)}
    for current in _Sources(after).list_all(before):
        source = _doubt_default(current, earlier)
        if (source.repository.lower(), source.ref) not in known:
            yield source


def _doubt_default(source: _Source, earlier: Iterable[_Source]) -> _Source:
    """Return a source as an ordinary branch, if it replaces the other usual default. Only one of them is the default."""
    names = {each.assumed_default for each in earlier if each.repository.lower() == source.repository.lower()} - {""}
    if source.assumed_default and names and source.assumed_default not in names:
        return source._replace(ref=f"branch {source.assumed_default}")
    return source


def describe_declarations(before: Evidence, after: Evidence, report: Report, deciding: Scope, own: Scope) -> list[str]:
    """Return how the change relaxes the audit, if its own `auditor.yaml` answers questions. `deciding`: the scope of the
    target branch."""
    asked = {each.subject for each in list_questions(before, after, report, deciding)}
    if asked:
        asked -= {each.subject for each in list_questions(before, after, report, own)}
    return [f"the question about the new source {name}, because this file now lists it" for name in sorted(asked)]


class _Sources:
    """The sources of production on one side of a change."""

    def __init__(self, evidence: Evidence) -> None:
        self._evidence = evidence
        self._remotes = {each.remote.lower() for each in evidence.repository.values() if each.remote}
        self._homes = {remote.rpartition("/")[0] for remote in self._remotes}
        """`HOST/OWNER` of the audited repositories."""
        self._owners = {evidence.scope.organization.lower(), *(home.partition("/")[2] for home in self._homes)}

    def list_all(self, before: Evidence) -> Iterator[_Source]:
        """Yield the sources, those that can move first. `before`: the evidence before the change."""
        mutable = list(self._list_mutable())
        yield from (each for each in mutable if each.is_own)
        with_question = {each.repository.lower() for each in mutable if not each.is_own}
        for identity, delivery in self._evidence.delivery.items():
            home, name = delivery.source.lower().rpartition("/")[0], delivery.source.partition("/")[2]
            if delivery.result == "production" and is_open(delivery.source):
                yield _Source(delivery.source, _VARIABLE, delivery.at)
            if delivery.result != "production" or not self._is_unread_folder(delivery) or name.lower() in with_question:
                continue
            if home in self._homes:
                yield _Source(name, _FIXED, delivery.at)
            elif self._can_replace_services(delivery, before.delivery.get(identity)):
                yield _Source(delivery.source, _FIXED, delivery.at, is_own=False)

    def _list_mutable(self) -> Iterator[_Source]:
        """Yield the deployed branches, their inputs, and the inputs of the jobs that build or deploy for production."""
        for branch in self._evidence.deployed_branch.values():
            yield from self._list_inputs(branch.inputs or ())
            yield self._describe(branch.repository, branch.ref, branch.at)
        for _, job in with_entries(self._evidence.job, "inputs"):
            if job.basis or job.production_images:
                yield from self._list_inputs(job.inputs or ())

    def list_commit_targets(self) -> Iterator[_Source]:
        """Yield the branches to which jobs commit manifests for production, which already depends on them. The same job
        can also commit to a branch for staging, whose rules can be weaker."""
        for _, job in with_entries(self._evidence.job, "touches"):
            changes = [touch for touch in job.touches or () if job.basis and on_production(touch, self._evidence.scope)]
            for commit in (each for touch in changes for each in touch.commits if each.repository):
                yield self._describe(commit.repository, commit.branch and f"branch {commit.branch}", job.at)

    def _list_inputs(self, inputs: Iterable[Input]) -> Iterator[_Source]:
        for each in inputs:
            if each.type == "code" and each.origin == "variable":
                yield _Source(each.name, _VARIABLE, each.at)
            elif each.repository and each.origin in _MUTABLE_ORIGINS:
                if "$" in each.repository:
                    yield _Source(each.repository, _VARIABLE, each.at)
                else:
                    yield self._describe(each.repository, "*" if "$" in each.ref else each.ref, each.at)

    def _describe(self, repository: str, ref: str, at: At) -> _Source:
        typed = ref if " " in ref or ref == "*" else parse_revision(ref) or ""
        branch, fact = typed.removeprefix("branch "), self._evidence.repository.get(repository)
        defaults = ("", fact.default_branch) if fact is not None and fact.default_branch else _USUAL_DEFAULTS
        if typed.startswith("tag "):
            name = _TAGS
        elif branch in defaults:
            name = _DEFAULT
        else:
            name = f"branch {branch}"
        is_own = fact is not None or repository.partition("/")[0].lower() in self._owners
        is_assumed = name == _DEFAULT and defaults == _USUAL_DEFAULTS
        return _Source(repository, name, at, is_own, assumed_default=branch if is_assumed else "")

    def _is_unread_folder(self, delivery: Delivery) -> bool:
        """Return whether a delivery applies manifests from another address than those of the audited repositories."""
        if delivery.has_chart or not delivery.source or is_open(delivery.source) or not self._remotes:
            return False
        is_own_artifact = bool(delivery.other_source and delivery.other_source.is_registry)
        return delivery.source.lower() not in self._remotes and not is_own_artifact

    def _can_replace_services(self, delivery: Delivery, was: Delivery | None) -> bool:
        """Return whether the manifests of another owner are more than an add-on in a namespace of its own."""
        applied_own_files = was is not None and was.source.lower() in self._remotes
        return applied_own_files or matches_any(self._evidence.scope.production.namespaces, delivery.namespace)


def _ask_for_address(source: _Source) -> tuple[str, list[Answer]] | None:
    """Return the question about a source that a variable selects. No entry in auditor.yaml can name it."""
    return (
        f"{_RISK} `{source.repository}`, which can be any repository or branch. Write its address without a variable.",
        [],
    )


def _ask_for_rules(source: _Source, evidence: Evidence, own: Scope) -> tuple[str, list[Answer]] | None:
    """Return the question about a source of the organization, and its answers. None if the check has read its rules,
    or if the scheduled audit evaluates them."""
    repository, branch = source.repository, source.ref.removeprefix("branch ")
    if repository in evidence.hosted_repository:
        return None
    if repository not in evidence.repository and not _is_listed(repository, own):
        action, line = place_entry(own, repository, format_setting(repository, ServiceEntry(jobs=[])))
        text = f"If it requires reviews and your scheduled audit reads it, {action}:"
        return f"{_RISK} {repository}, whose rules were not read.", [
            Answer(type="declaration", text=text, example=line)
        ]
    if source.ref in {_DEFAULT, _TAGS, _FIXED} or matches_any(own.production.branches, branch):
        return None
    if branch == "*":
        return f"{_RISK} any branch of {repository}. Use only a branch that requires reviews.", []
    text = "If it requires reviews, add it to `scope.production.branches` in auditor.yaml:"
    line = f"scope: {{production: {{branches: {flow_style([*own.production.branches, branch])}}}}}"
    question = f"{_RISK} the branch `{branch}` of {repository}, whose rules were not read."
    return question, [Answer(type="declaration", text=text, example=line)]


def _is_listed(repository: str, scope: Scope) -> bool:
    """Return whether `services` names a repository as production. A glob also matches those that no one has checked."""
    declared = find_service(scope, repository)
    return declared is not None and not is_glob(declared.name) and declared.entry.production is not False


def _ask_for_trust(source: _Source, own: Scope) -> tuple[str, list[Answer]] | None:
    """Return the question about the manifests of another owner, and its answers. None if the owner is trusted."""
    host, _, path = source.repository.lower().rpartition("://")[2].partition("/")
    owner = path.partition("/")[0] if host in {"github.com", "ghcr.io"} else host
    trusted = own.trusted_owners or []
    if matches_any([each.lower() for each in trusted], owner):
        return None
    text = f"If you trust `{owner}`, add it to `scope.trusted_owners` in auditor.yaml. This list replaces the default:"
    line = f"scope: {{trusted_owners: {flow_style([*trusted, owner])}}}"
    question = f"Production now gets manifests from {source.repository}, which were not read."
    return question, [Answer(type="declaration", text=text, example=line)]
