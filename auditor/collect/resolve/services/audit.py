"""Look up the facts and gaps of a repository without reading those of all others."""

from bisect import bisect_left
from collections.abc import Collection, Iterable, Iterator, Mapping
from fnmatch import fnmatchcase
from functools import cached_property, partial
from typing import Any

from msgspec import UNSET, UnsetType
from msgspec.structs import replace

from auditor.analysis.people.permissions import Unread
from auditor.analysis.questions.identities import spell_organization
from auditor.analysis.scope.declared import matches_any, remove_variants
from auditor.collect.resolve.audited import AuditedRepositories
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import WaiverSpec
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from auditor.model.ids import container_of, id_prefix, is_within, join_id, prefixes
from auditor.model.place import At
from auditor.model.plans import Feature
from auditor.model.question import Answer, AnswerType, Topic
from auditor.model.record import ORGANIZATION
from auditor.readers.text.images import split
from auditor.readers.text.text_cache import cache_separately

MAX_QUESTIONS = 100
"""Doubts that are kept for one service. Beyond this limit, it gets a question that cannot be confirmed."""


class Audit:
    """The facts and gaps of all sources. `names`: the IDs of all repositories. `unanswered`: the failed requests."""

    def __init__(
        self,
        facts: Mapping[str, Mapping[str, Any]],
        live: Mapping[str, Mapping[str, Any]],
        gaps: Iterable[Gap],
        repositories: AuditedRepositories,
        names: Collection[str],
        required_people: int = 2,
        merge_waivers: Collection[WaiverSpec] = (),
        unanswered: Iterable[Gap] = (),
    ) -> None:
        self.required_people = required_people
        self.approval_waivers = [waiver for waiver in merge_waivers if waiver.approvers]
        of_bypasses = (waiver for waiver in merge_waivers if not waiver.approvers)
        self.waived_bypasses = {name for waiver in of_bypasses for name in waiver.subjects or [waiver.subject]}
        self.facts, self.live, self.repositories, self.names = facts, live, repositories, names
        self.scope, self.hosting = repositories.scope, repositories.hosting
        self.organization = spell_organization(self.scope.organization, names)
        self._hosted = {name.lower(): name for name in self.hosting.hosted}
        self._patterns = [name for name in self.hosting.hosted if "*" in name]
        self._ids: dict[str, list[str]] = {}
        self._open_jobs: dict[str, Job] = {}
        self.pipelines_of = cache_separately(partial(self.read_repository, "pipeline"), mebibytes=4)
        """Returns the pipelines of a repository, which many of its jobs need."""
        self._gaps: dict[str, dict[str, list[Gap]]] = {}
        self.transient = list(unanswered)
        """The gaps that a later run can close."""
        for gap in gaps:
            self._gaps.setdefault(gap.kind, {}).setdefault(gap.path, []).append(gap)
            self.transient += [gap] if gap.transient else []
        self._gap_paths = {kind: sorted(paths) for kind, paths in self._gaps.items()}

    def find_site(self) -> str:
        """Return the address of the GitHub server that was read, "" if there is none."""
        return next((self.repositories.find_site(each.at) for each in self.facts["hosted_repository"].values()), "")

    def repositories_in_scope(self) -> list[str]:
        """Return the repositories that controls evaluate."""
        return sorted(filter(self.is_in_scope, self.names))

    def is_in_scope(self, repository: str) -> bool:
        """Return whether controls evaluate a repository, like `production_repository` in policies/lib/scope.rego."""
        selected = self.scope.production.repositories
        return not selected or matches_any(selected, repository)

    def hosted_name(self, repository: str) -> str:
        """Return the ID under which the settings of a repository on GitHub are recorded. A folder of a repository has
        the settings of that repository."""
        if not self._hosted:
            return repository
        return next((self._hosted[name] for name in prefixes(repository.lower()) if name in self._hosted), repository)

    def select(self, kind: str, prefix: str) -> Iterator[tuple[str, Any]]:
        """Yield the facts whose ID starts with `prefix`."""
        read = self.get_job if kind == "job" else self.facts[kind].__getitem__
        return ((identity, read(identity)) for identity in self.list_ids(kind, prefix))

    def read_repository(self, kind: str, repository: str) -> dict[str, Any]:
        """Return the jobs or pipelines of a repository."""
        return dict(self.select(kind, id_prefix(repository)))

    def list_ids(self, kind: str, prefix: str) -> list[str]:
        """Return the IDs that start with `prefix`."""
        if kind not in self._ids:
            self._ids[kind] = sorted(self.facts[kind])
        return _starting_with(self._ids[kind], prefix)

    def open_jobs(self, repository: str) -> dict[str, Job]:
        """Return the jobs of a repository. Until the next call, other lookups do not decode them again."""
        self._open_jobs = self.read_repository("job", repository)
        return self._open_jobs

    def get_job(self, identity: str) -> Job:
        """Return a job. Raises KeyError."""
        return self._open_jobs.get(identity) or self.facts["job"][identity]

    def list_publishers(self, image: str) -> list[tuple[str, Job]]:
        """Return the jobs that publish an image, by its name with or without a tag."""
        return [(identity, self.get_job(identity)) for identity in self._publishers.get(split(image)[0], ())]

    def select_publishers(self, repository: str) -> list[tuple[str, Job]]:
        """Return the jobs of a repository that publish any image."""
        return [(name, self.get_job(name)) for name in _starting_with(self._all_publishers, id_prefix(repository))]

    @cached_property
    def _all_publishers(self) -> list[str]:
        return sorted({identity for jobs in self._publishers.values() for identity in jobs})

    @cached_property
    def _publishers(self) -> dict[str, list[str]]:
        by_image: dict[str, list[str]] = {}
        for identity, job in with_entries(self.facts["job"], "publishes"):
            for image in dict.fromkeys(publish.image for publish in job.publishes or ()):
                by_image.setdefault(image, []).append(identity)
        return by_image

    def gaps(self, identity: str, *kinds: str) -> Unread:
        """Return the gaps of these kinds for a resource, for what contains it, and for what it contains."""
        if self._gaps.keys().isdisjoint(kinds):
            return ()
        inside = (
            gap
            for kind in kinds
            for path in _starting_with(self._gap_paths.get(kind, []), identity)
            if path != identity and is_within(path, identity) and not self._is_nested(path, identity)
            for gap in self._gaps[kind][path]
        )
        return (*self.gaps_around(identity, *kinds), *inside)

    def gaps_around(self, identity: str, *kinds: str) -> Unread:
        """Return the gaps of these kinds for a resource and for what contains it."""
        if self._gaps.keys().isdisjoint(kinds):
            return ()
        by_kind = [self._gaps[kind] for kind in kinds if kind in self._gaps]
        paths = dict.fromkeys((*prefixes(identity), ORGANIZATION))
        return tuple(gap for by_path in by_kind for path in paths for gap in by_path.get(path, ()))

    @cached_property
    def outsider_gaps(self) -> Unread:
        """The gaps for inputs that outsiders may be able to choose."""
        return self.all_gaps("job.inputs.outsiders")

    def all_gaps(self, *kinds: str) -> Unread:
        """Return all gaps of these kinds."""
        return tuple(gap for kind in kinds for gaps in self._gaps.get(kind, {}).values() for gap in gaps)

    def gaps_outside_repositories(self, kind: str) -> Unread:
        """Return the gaps of this kind that belong to no known repository."""
        return tuple(gap for gap in self.all_gaps(kind) if not container_of(gap.path, self.names))

    def explain_unhosted(self, repository: str) -> Unread:
        """Return why the settings of a repository were not read from GitHub, nothing if they were."""
        name = self.hosted_name(repository)
        if name in self.facts["hosted_repository"]:
            return ()
        for path in (name, *(pattern for pattern in self._patterns if fnmatchcase(name, pattern))):
            if gaps := self.gaps_around(path, "hosted_repository"):
                return gaps
        reason = f"The rules and permissions of {repository} on GitHub were not read."
        return doubt(
            reason,
            self.hosting.how_to_read(repository),
            unconfigured=True,
            topic=self.hosting.build_topic(repository),
        )

    def _is_nested(self, path: str, identity: str) -> bool:
        """Return whether a path belongs to another repository in a folder of the repository `identity`."""
        return identity in self.names and container_of(path, self.names) != identity


def ask(
    *parts: str,
    of: str = "",
    known: str = "",
    hidden: bool = False,
    can_confirm: bool = True,
    answers: tuple[Answer, ...] = (),
) -> Topic:
    """Return the question `OF#PART/PART`. Without `of`, it belongs to the service whose paths are counted."""
    name = "/".join("-".join(remove_variants(part).replace("`", "").split()) for part in parts if part)
    return Topic(id=join_id(of, name), known=known, is_hidden=hidden, can_confirm=can_confirm, answers=answers)


def doubt(
    reason: str,
    hint: str = "",
    at: At | None = None,
    *,
    topic: Topic,
    unconfigured: bool = False,
    by: AnswerType = "edit",
    example: str = "",
    needs: Feature | UnsetType = UNSET,
) -> Unread:
    """Return a reason why a permission is unknown. The service provides the kind and the path of the gap. If the topic
    has no answers, the hint is its answer, with the type `by` and the fields `example` and `needs`."""
    if hint and not topic.answers:
        topic = replace(topic, answers=(Answer(type=by, text=hint, example=example, needs=needs),))
    source, line = (at.source, at.line) if at is not None else ("", 0)
    gap = Gap("service", "", reason, "service.unknown-permission", hint=hint, source=source, line=line, topic=topic)
    return (replace(gap, unconfigured=unconfigured),)


def _starting_with(names: list[str], prefix: str) -> list[str]:
    return names[bisect_left(names, prefix) : bisect_left(names, f"{prefix}\U0010ffff")]
