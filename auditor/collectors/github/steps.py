"""Read a repository step by step. If a step fails, its facts become gaps."""

import logging
from collections.abc import Callable, Iterable, Iterator

from auditor.analysis.scope.services import is_non_production
from auditor.collectors.github import (
    REPOSITORY_KINDS,
    archives,
    changes,
    deployments,
    environments,
    owners,
    settings,
    shortcuts,
)
from auditor.collectors.github.accounts import permissions, teams
from auditor.collectors.github.api import Api
from auditor.collectors.github.credentials.auth import TOKENS
from auditor.collectors.github.deployments import recorded
from auditor.collectors.github.repositories import ConfiguredRepository, excluded_note, find_error
from auditor.collectors.github.repository import GithubRepository, Item, build_gap
from auditor.collectors.github.rules import branches, ref_rules, suites, tags
from auditor.evidence.collected import HostedRepository, Output, ReleaseTags, RenamedRepository
from auditor.model.facts.hosting import Team
from auditor.model.gap import Gap, contains_kind
from auditor.model.question import AnswerType
from auditor.readers.http.errors import RequestError
from auditor.readers.text.files import Unreadable

log = logging.getLogger("auditor")

Content = tuple[str, list[Item | Output] | None]
"""The current name of a repository, and what was read; None if the repository is empty."""

STEPS: tuple[tuple[Callable[[GithubRepository], Iterator[Item]], tuple[str, ...]], ...] = (
    (settings.read, ("hosted_repository",)),
    (branches.read, ("branch", "branch_rule", "bypass")),
    (tags.read, tags.KINDS),
    (environments.read, ("environment",)),
    (environments.read_refs, ("environment_refs",)),
    (ref_rules.read, ("ref_rules",)),
    (owners.read, ("hosted_code_owners",)),
    (permissions.read, ("repository_access",)),
    (teams.read, ("team",)),
    (changes.read, ("change", "branch.created")),
    (suites.read, ("bypass_use",)),
    (deployments.read, ("deployment",)),
    (recorded.read, (recorded.KIND,)),
)
"""What is read for a repository, and which types of facts become gaps if a step raises RequestError."""
_ACTIVITY = (changes.read, suites.read)
"""The steps that a repository with `production: false` does not need. Its rules are read, because the number of people
needs them if production uses the repository after all."""
_TAGS = ("hosted_repository.release_tags",)


def arrange(results: Iterable[tuple[ConfiguredRepository, Content]], seen: set[str]) -> Iterator[Item | Output]:
    """Yield the content of repositories, except the repositories and teams in `seen`. A renamed or transferred
    repository gets its current name."""
    empty: list[str] = []
    for repository, (name, items) in results:
        if name.lower() != repository.name.lower():
            yield RenamedRepository(repository.name, name)
        if items is None:
            empty.append(name)
        elif name not in seen:  # configured with its previous and its current name
            seen.add(name)
            yield HostedRepository(name)
            yield from _without_repeated_teams(items, seen)
        else:
            yield from (item for item in items if isinstance(item, ReleaseTags))
    if empty:
        yield excluded_note("empty repositories", "empty", empty)


def unread_repository(
    api: Api, repository: ConfiguredRepository, error: RequestError, *, files: bool
) -> Iterator[Item | Output]:
    """Yield gaps for everything in a repository that GitHub did not return, or in those that match a pattern."""
    yield ReleaseTags(f"{api.host}/{repository.name}".lower(), Unreadable(error.reason, error.hint, error.hint_type))
    if files:
        yield archives.unreadable_archive(repository, error)
    yield from _build_gaps(REPOSITORY_KINDS, repository.name, error)


def _build_gaps(kinds: tuple[str, ...], repository: str, error: RequestError) -> Iterator[Gap]:
    """Yield a gap of each kind for a repository. Teams belong to its owner."""
    for kind in kinds:
        yield build_gap(kind, teams.folder(repository) if kind == "team" else repository, error)


def _without_repeated_teams(items: list[Item | Output], seen: set[str]) -> Iterator[Item | Output]:
    """Yield the items, except teams and their gaps whose ID is in `seen`. Add the IDs of the others."""
    known = set()
    for item in items:
        match item:
            case (str(identity), Team()) | Gap(kind="team" | "team.complete", path=identity):
                if identity in seen:
                    continue
                known.add(identity)
        yield item
    seen |= known


def read_repository(api: Api, configured: ConfiguredRepository, *, files: bool) -> Content:
    """Return what GitHub returns about a repository. `files`: also its archive."""
    try:
        repository = check_format(lambda: find_repository(api, configured, files=files))
    except RequestError as error:
        return configured.name, list(unread_repository(api, configured, error, files=files))
    if check_format(lambda: repository.is_empty):
        return repository.name, None
    items: list[Item] = []
    skipped = _ACTIVITY if is_non_production(api.context.scope, repository.name) else ()
    for step, kinds in (each for each in STEPS if each[0] not in skipped):
        try:
            items += check_format(lambda step=step: list(step(repository)))  # type: ignore[misc]
        except RequestError as error:
            items += _build_gaps(kinds, repository.name, error)
    items = recorded.mark_environments(repository, items)
    commits = _read_tags(repository, items)
    output: list[Item | Output] = [
        ReleaseTags(f"{api.host}/{name}".lower(), commits) for name in sorted({configured.name, repository.name})
    ]
    if files:
        try:
            output.append(check_format(lambda: archives.repository_archive(repository)))
        except RequestError as error:
            output.append(archives.unreadable_archive(configured, error))
    return repository.name, [*output, *items]


def _read_tags(repository: GithubRepository, items: list[Item]) -> dict[str, list[str]] | Unreadable:
    """Return the commits of the repository's tags. If the release tags are a gap, return its reason."""
    tag_gap = next((item for item in items if isinstance(item, Gap) and contains_kind(_TAGS, item.kind)), None)
    if tag_gap is not None:
        return Unreadable(tag_gap.reason, tag_gap.hint, tag_gap.hint_type)
    try:
        return check_format(lambda: settings.tag_commits(repository.overview))
    except RequestError as error:
        return Unreadable(error.reason, error.hint, error.hint_type)


def find_repository(api: Api, configured: ConfiguredRepository, *, files: bool) -> GithubRepository:
    """Return the repository under its current name. Raises RequestError."""
    try:
        response = shortcuts.read_settings(api, configured.name)
    except RequestError as error:
        if error.status != 404:
            raise
        hint = "Check the name and the repository access of the token."
        if api.client.is_anonymous:
            hint = f"If the repository is private, set {TOKENS[0]}."
        reason = "The repository does not exist on GitHub, or the token cannot read it."
        hint_type: AnswerType = "source" if api.client.is_anonymous else "permission"
        raise RequestError(
            reason, hint, code="github.missing-repository", hint_type=hint_type, status=404, source=error.source
        ) from None
    name = str(response.value.get("full_name") or configured.name)
    if find_error(name):
        raise ValueError("a repository's name that is none")
    return GithubRepository(api, name, response, configured.exactly, files)


def check_format[T](read: Callable[[], T]) -> T:
    """Call `read`, and raise RequestError if GitHub's response does not have the documented format."""
    try:
        return read()
    except (LookupError, TypeError, ValueError, AttributeError) as error:
        raise explain_format(error) from None


def explain_format(error: Exception) -> RequestError:
    """Return the error for a response that does not have the documented format."""
    log.debug("a response of GitHub", exc_info=error)
    reason = f"GitHub returned data in an unexpected format ({type(error).__name__})."
    return RequestError(reason, "Run the command again with `-vv` and report the output.")
