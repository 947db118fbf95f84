"""Determine the plan of the owner of a private repository. GitHub returns its name only to owners and to tokens with the
permission Plan (GitHub Docs, REST, "Get an organization"), but other responses can prove it."""

from typing import Literal

from auditor.collectors.github.repository import GithubRepository
from auditor.model.plans import OFFERED_BY, Feature, GithubPlan, PlanName
from auditor.readers.http.errors import RequestError

_NAMES: dict[str, PlanName] = {"free": "free", "team": "team", "enterprise": "enterprise"}


def lacks(repository: GithubRepository, feature: Feature) -> bool:
    """Return whether the plan is known to lack a feature. GitHub then ignores the settings of an earlier plan."""
    plan = find_plan(repository)
    return plan is not None and plan.name not in ("unknown", *OFFERED_BY[feature])


def find_plan(repository: GithubRepository) -> GithubPlan | None:
    """Return the plan, None if it is not recorded or the repository is public. Raises RequestError at the rate limit."""
    return repository.once("plan", lambda: _read(repository))


def find_server(api_url: str) -> Literal["Enterprise Server", "ghe.com"] | None:
    """Return the product that has this API, None for github.com."""
    return "Enterprise Server" if api_url.endswith("/api/v3") else "ghe.com" if api_url.endswith(".ghe.com") else None


def _read(repository: GithubRepository) -> GithubPlan | None:
    api, settings, owner = repository.api, repository.settings, repository.name.partition("/")[0]
    visibility = settings.value.get("visibility")
    if visibility not in {"private", "internal"} and settings.value.get("private") is not True:
        return None
    if visibility == "internal" or find_server(api.url):
        return GithubPlan(name="enterprise", at=settings.at("visibility"))
    if plan := _prove(repository, owner):
        return plan
    unknown = GithubPlan(name="unknown", at=settings.at("visibility"))
    if repository.is_personal:
        return unknown
    try:
        response = api.get_organization(owner)
    except RequestError as error:
        if error.is_stopped:
            raise
        return None if error.unrecorded else unknown
    match response.value:
        case {"plan": {"name": str(name)}} if name.lower() in _NAMES:
            return GithubPlan(name=_NAMES[name.lower()], at=response.at("plan", "name"))
    return unknown


def _prove(repository: GithubRepository, owner: str) -> GithubPlan | None:
    """Only Free lacks code owners. The only other plan for people is Pro, except for managed users (`ana_my-org`)."""
    try:
        overview = repository.overview
    except RequestError:  # the settings of the repository have this gap
        return None
    is_paid = (overview.value["data"]["repository"].get("planFeatures") or {}).get("codeowners")
    if is_paid is False or (is_paid is True and repository.is_personal and "_" not in owner):
        at = overview.at("data", "repository", "planFeatures", "codeowners")
        return GithubPlan(name="pro" if is_paid else "free", at=at)
    return None
