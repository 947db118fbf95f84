"""Read the members of the teams that can own files, review deployments or bypass rules, and the owners of the
organization (GitHub Docs, REST, "List repository teams", "List team members", "List organization members").

Teams are read after the rules. The members of each team are requested once for all repositories.
"""

import contextlib
from collections.abc import Iterator

from auditor.collectors.github import environments
from auditor.collectors.github.accounts.people import People
from auditor.collectors.github.repository import GithubRepository, Item, build_gap
from auditor.model.facts.hosting import Team
from auditor.model.record import ORGANIZATION
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument

MAX_TEAMS = 100
"""If the teams of a repository cannot be listed, all teams of an organization up to this size are read."""
_READ_ONLY = {"pull", "read", "triage"}


def folder(repository: str) -> str:
    """Return the ID that contains the teams of a repository's owner."""
    return f"{ORGANIZATION}/teams/{repository.partition('/')[0].lower()}"


def read(repository: GithubRepository) -> Iterator[Item]:
    """Yield the teams that matter for a repository, and the owners of its organization."""
    if repository.is_personal:
        return
    people, prefix = People(repository), folder(repository.name)
    slugs = set(_list_reviewers(repository))
    for actor, name in repository.listed_actors.items():
        actor_type, _, number = actor.partition(" ")
        if actor_type == "team":
            try:
                slugs.add(name or people.name("team", int(number)))
            except RequestError as error:
                yield build_gap("team", f"{prefix}/{number}", _explain_missing(people, error))
    try:
        slugs |= _find_possible_owners(people) if repository.may_have_code_owners else set()
    except RequestError as error:
        yield build_gap("team", prefix, error)
    for slug in sorted({slug.lower() for slug in slugs}):
        try:
            yield from _build_team(people, f"{prefix}/{slug}", people.member_pages(slug), _find_number(people, slug))
        except RequestError as error:
            yield build_gap(
                "team", f"{prefix}/{slug}", _explain_missing(people, error) if error.status == 404 else error
            )
    yield from _read_owners(people)


def _explain_missing(people: People, error: RequestError) -> RequestError:
    """Return the error for a team that GitHub does not show. If it shows other teams, no permission is missing."""
    try:
        people.teams()
    except RequestError:
        return error
    hint = "If the team was deleted, remove it from the settings. To read a secret team, use a GitHub App."
    hint = people.repository.api.mark_access_hint(hint)
    return RequestError(error.reason, hint, source=error.source, unrecorded=error.unrecorded)


def _build_team(people: People, identity: str, pages: list[ResponseDocument], number: int = 0) -> Iterator[Item]:
    """Yield a team or the owners, and a gap if GitHub may have omitted members."""
    if error := people.explain_hidden():
        yield build_gap("team.complete", identity, error)
    members = sorted({str(user["login"]) for page in pages for user in page.value})
    complete = None if error else True
    yield identity, Team(at=pages[0].at(), origin="live", members=members, complete=complete, number=number)


def _find_number(people: People, slug: str) -> int:
    """Return GitHub's ID of a team, or 0."""
    try:
        return next((int(team["id"]) for team in people.teams() if team["slug"].lower() == slug), 0)
    except RequestError:
        return 0


def _read_owners(people: People) -> Iterator[Item]:
    """Yield the owners of the organization."""
    identity = f"{ORGANIZATION}/owners/{people.owner.lower()}"
    try:
        yield from _build_team(people, identity, people.owner_pages())
    except RequestError as error:
        yield build_gap("team", identity, error)


def _list_reviewers(repository: GithubRepository) -> Iterator[str]:
    """Yield the teams that review deployments. Environments other than production count, because a production job can
    depend on a job that uses one."""
    with contextlib.suppress(RequestError):  # the environments have their own gap
        for _, environment in environments.list_facts(repository):
            for review in environment.reviews:
                yield from (name.removeprefix("team ") for name in review.reviewers if name.startswith("team "))


def _find_possible_owners(people: People) -> set[str]:
    """Return the teams that CODEOWNERS can name: those with write access, and their child teams. Raises RequestError."""
    if refusal := people.find_refusal():
        raise refusal
    teams = people.repository.teams
    if isinstance(teams, RequestError):
        with contextlib.suppress(RequestError):
            if len(people.teams()) <= MAX_TEAMS:
                return {str(team["slug"]) for team in people.teams()}
        raise teams
    slugs = {str(team["slug"]) for team in teams if team.get("permission") not in _READ_ONLY}
    with contextlib.suppress(RequestError):  # a child team without a fact is unknown
        parents = {team["slug"]: team["parent"]["slug"] for team in people.teams() if team.get("parent")}
        while children := {child for child, parent in parents.items() if parent in slugs} - slugs:
            slugs |= children
    return slugs
