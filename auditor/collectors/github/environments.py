"""Read deployment environments: those with a production name, and all others that require an approval.

GitHub documents them in "List environments" (REST) and in "Deployments and environments".

They are read after the branches, because the option "Protected branches only" depends on which branches are protected.
"""

from collections.abc import Iterator
from fnmatch import fnmatchcase
from typing import Any

import msgspec

from auditor.analysis.vocabulary.stages import resembles_production, undeclared_reason
from auditor.collectors.github import plans
from auditor.collectors.github.accounts.people import People
from auditor.collectors.github.api import encode_path
from auditor.collectors.github.repository import GithubRepository, Item, build_gap
from auditor.model.facts.hosting import DeploymentReview, Environment
from auditor.model.facts.refs import EnvironmentRefs
from auditor.model.ids import join_id
from auditor.model.place import At
from auditor.model.record import Remark
from auditor.readers.http.errors import RequestError
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.ref_patterns import matches

NEEDS = "Actions: read"
_PAGE = "/settings/environments"
_POLICY = "deployment_branch_policy"
_UNTRUSTED_REFS = {
    "qzx": "any branch or tag",
    "qzx/qzx": "any branch or tag",
    "refs/pull/1/merge": "any pull request",
}
"""Refs with arbitrary names: a pattern that matches one of them matches anything that is pushed or proposed."""


def read(repository: GithubRepository) -> Iterator[Item]:
    """Yield the production environments, and others with required reviewers. Raises RequestError."""
    for identity, environment, page, number in _list_environments(repository):
        if environment.production is None:
            yield build_gap("environment.production", identity, undeclared_error(environment.name, page.source))
        if not environment.production:
            yield identity, environment
            continue
        unrestricted, refs = None, None
        try:
            policy = _find_policy(repository, page, number)
            patterns = list(_read_patterns(repository, environment.name)) if _has_patterns(policy) else []
            refs = _list_refs(policy, patterns)
            repository.deploying_branches.update(_list_branches(refs))
            unrestricted = list(_find_unrestricted(repository, environment.name, page, number, patterns))
        except RequestError as error:
            yield build_gap("environment.unrestricted", identity, error)
            if refs is None:
                yield build_gap("environment.refs", identity, error)
        if environment.administrators_bypass is None:
            reason = "GitHub does not return whether administrators can bypass the protection rules."
            unknown = RequestError(reason, code="environment.unknown-bypass", source=page.source)
            yield build_gap("environment.administrators_bypass", identity, unknown)
        yield identity, msgspec.structs.replace(environment, unrestricted=unrestricted, refs=refs)


def read_refs(repository: GithubRepository) -> Iterator[Item]:
    """Yield the refs of the environments other than production, which can hold credentials too, and the branches behind
    "Protected branches only". Raises RequestError."""
    for name, (page, number) in _list_entries(repository).items():
        entry, identity = page.value["environments"][number], join_id(repository.name, f"environments/{name}")
        policy, can_bypass = _find_policy(repository, page, number), entry.get("can_admins_bypass")
        is_protected = policy is not None and not _has_patterns(policy)
        is_production = _matches_any(repository.api.context.scope.production.environments, name)
        if not is_protected and (is_production or not (policy or entry["protection_rules"])):
            continue
        refs: list[str] | None = ["*"]
        try:
            if is_protected:
                repository.deploying_branches.add("*")
                refs = [f"branch {branch}" for branch in repository.list_branches(protected="true")]
            elif policy is not None:
                refs = _list_refs(policy, list(_read_patterns(repository, name)))
            repository.deploying_branches.update(_list_branches(refs) if refs else ())
        except RequestError as error:
            refs = None
            yield build_gap("environment_refs.refs", identity, error)
        fact = EnvironmentRefs(
            at=page.at("environments", number, _POLICY),
            origin="live",
            name=name,
            refs=refs,
            protected_branches=is_protected,
            administrators_bypass=can_bypass if isinstance(can_bypass, bool) else msgspec.UNSET,
        )
        yield identity, fact


def _list_branches(refs: list[str]) -> Iterator[str]:
    return (ref.removeprefix("branch ") for ref in refs if ref.startswith("branch "))


def list_facts(repository: GithubRepository) -> list[tuple[str, Environment]]:
    """Return the same environments as `read`, without the branches and tags that can deploy. Raises RequestError."""
    return [(identity, environment) for identity, environment, _, _ in _list_environments(repository)]


def undeclared_error(name: str, source: str = "") -> RequestError:
    """Return the error for an environment that is not in the scope, although its name suggests production."""
    hint = "Add it to `scope.production.environments` or `scope.stage.environments`."
    return RequestError(undeclared_reason(name), hint, code="environment.undeclared", values=(name,), source=source)


def _list_environments(repository: GithubRepository) -> Iterator[tuple[str, Environment, ResponseDocument, int]]:
    """Yield the ID and the fact of each environment, with its page and its number there. Names are compared without
    regard to upper and lower case."""
    scope = repository.api.context.scope
    for name, (page, number) in _list_entries(repository).items():
        is_production = _matches_any(scope.production.environments, name)
        is_unclear = resembles_production(name) and not _matches_any(scope.stage.environments, name)
        can_bypass = page.value["environments"][number].get("can_admins_bypass") if is_production else False
        environment = Environment(
            at=page.at("environments", number, "can_admins_bypass"),
            origin="live",
            name=name,
            production=is_production or (None if is_unclear else False),
            reviews=list(_read_reviews(repository, page, number)),
            administrators_bypass=can_bypass if isinstance(can_bypass, bool) else None,
        )
        if environment.reviews or environment.production is not False:
            yield join_id(repository.name, f"environments/{name}"), environment, page, number


def _list_entries(repository: GithubRepository) -> dict[str, tuple[ResponseDocument, int]]:
    """Return the page of each environment, and its number there."""
    entries: dict[str, tuple[ResponseDocument, int]] = {}
    for page in repository.environment_pages:
        for number, entry in enumerate(page.value["environments"]):
            entries.setdefault(str(entry["name"]), (page, number))
    return entries


def _matches_any(patterns: list[str], name: str) -> bool:
    return any(fnmatchcase(name.lower(), pattern.lower()) for pattern in patterns)


def _name_reviewer(entry: dict[str, Any]) -> str:
    return f"{str(entry['type']).lower()} {entry['reviewer'].get('slug') or entry['reviewer']['login']}"


def _read_reviews(repository: GithubRepository, page: ResponseDocument, number: int) -> Iterator[DeploymentReview]:
    for index, rule in enumerate(page.value["environments"][number]["protection_rules"]):
        if rule["type"] == "required_reviewers" and rule["reviewers"] and not plans.lacks(repository, "reviewers"):
            prevented = rule.get("prevent_self_review", False)  # omitted by servers without this option
            if not isinstance(prevented, bool):
                raise TypeError("a setting that is neither on nor off")
            reviewers = [(_name_reviewer(entry), entry["reviewer"]) for entry in rule["reviewers"]]
            yield DeploymentReview(
                reviewers=[name for name, _ in reviewers],
                machine_accounts=[name for name, reviewer in reviewers if _is_machine(repository, reviewer)],
                self_review=not prevented,
                at=page.at("environments", number, "protection_rules", index, "prevent_self_review"),
            )


def _is_machine(repository: GithubRepository, reviewer: dict[str, Any]) -> bool:
    """Return whether only programs use the account, or the accounts of the team."""
    if "slug" in reviewer:
        return People(repository).are_machine_accounts(str(reviewer["slug"]))
    return repository.accounts.is_machine(str(reviewer["login"]))


def _find_policy(repository: GithubRepository, page: ResponseDocument, number: int) -> dict[str, Any] | None:
    """Return the setting for deployment branches, None if there is none or the plan ignores it."""
    policy: dict[str, Any] | None = page.value["environments"][number][_POLICY]
    return None if policy is None or plans.lacks(repository, "environments") else policy


def _has_patterns(policy: dict[str, Any] | None) -> bool:
    return policy is not None and policy["custom_branch_policies"] is True


def _read_patterns(repository: GithubRepository, name: str) -> Iterator[tuple[At, dict[str, Any]]]:
    """Yield the patterns of the branches and tags that can deploy. Raises RequestError."""
    path = f"/environments/{encode_path(name)}/deployment-branch-policies"
    for page in repository.pages(path, needs=NEEDS, page=_PAGE):
        yield from page.each("branch_policies", show="name")


def _list_refs(policy: dict[str, Any] | None, patterns: list[tuple[At, dict[str, Any]]]) -> list[str]:
    """Return the value of `Environment.refs`. Servers without patterns for tags omit the type."""
    if policy is not None and not _has_patterns(policy):
        return ["protected branches"]
    return [f"{entry.get('type') or 'branch'} {entry['name']}" for _, entry in patterns]


def _find_unrestricted(
    repository: GithubRepository,
    name: str,
    page: ResponseDocument,
    number: int,
    patterns: list[tuple[At, dict[str, Any]]],
) -> Iterator[Remark]:
    """Yield the settings that allow any branch or tag to deploy. Raises RequestError."""
    policy = _find_policy(repository, page, number)
    if policy is None:
        yield Remark(
            message=f"Any branch or tag can deploy to {name}.",
            at=page.at("environments", number, _POLICY),
        )
    elif _has_patterns(policy):
        for at, entry in patterns:
            pattern = str(entry["name"])
            if allowed := next((text for ref, text in _UNTRUSTED_REFS.items() if matches(pattern, ref)), ""):
                yield Remark(
                    message=f"The pattern `{pattern}` allows {allowed} to deploy to {name}.",
                    at=at,
                )
    elif policy["protected_branches"] is not True:
        raise ValueError("a restriction that restricts nothing")
    elif not repository.protected:
        reason = (
            "Only protected branches can deploy, but without classic branch protection, GitHub allows all "
            "branches. No production branch is known to have it."
        )
        hint = (
            'In the environment, select "Selected branches and tags", and add the production branches or release tags.'
        )
        raise RequestError(reason, hint, code="environment.unknown-branches", source=page.source)
