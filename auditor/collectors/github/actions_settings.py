"""Read the settings that decide which runs start and what they receive. Each reader raises RequestError.

GitHub documents them in REST, "Actions": "Permissions", "Policies" and "OIDC", and in "Deployments": "Protection rules".
"""

from collections.abc import Callable, Iterator
from functools import partial
from typing import Any

from msgspec import UNSET

from auditor.analysis.oidc_subjects import DEFAULT_CLAIMS
from auditor.collectors.github.api import encode_path
from auditor.collectors.github.repository import GithubRepository
from auditor.collectors.github.settings import find_visibility
from auditor.evidence.collected import WantedSettings
from auditor.model.facts.federation import SubjectTemplate
from auditor.model.facts.settings import ActionsSetting, EventPolicy, ForkCredential
from auditor.model.place import At
from auditor.readers.text.json_locations import ResponseDocument

_PAGE = "/settings/actions"
_SENT: dict[ForkCredential, str] = {
    "secrets": "send_secrets_and_variables",
    "write tokens": "send_write_tokens_to_workflows",
}
_CONDITIONS = frozenset(
    {"workflow_path", *(f"{of}_{by}" for of in ("repository", "organization") for by in ("name", "id", "property"))}
)
"""The known conditions of a policy. GitHub lists only the policies that apply to the repository."""


def select(
    repository: GithubRepository, wanted: WantedSettings
) -> Iterator[tuple[str, Callable[[GithubRepository], ActionsSetting]]]:
    """Yield the name and the reader of each wanted setting."""
    settings = repository.settings.value
    has_private_forks = find_visibility(settings) != "public" and settings.get("allow_forking") is not False
    if wanted.forks or (wanted.private_forks and has_private_forks):
        yield "forks", _read_forks
    if wanted.token:
        yield "token", _read_token
    if wanted.policies:
        yield "policies", _read_policies
    if wanted.subject:
        yield "subject", _read_subject
    for name in wanted.gates:
        yield f"gates/{name.lower()}", partial(_read_gates, environment=name)


def _read_forks(repository: GithubRepository) -> ActionsSetting:
    """Return whether the pull requests of forks start runs, and what these receive."""
    if find_visibility(repository.settings.value) == "public":
        response, key = _read_permission(repository, "fork-pr-contributor-approval"), "approval_policy"
        needs_approval = response.value[key] == "all_external_contributors"
        return ActionsSetting(at=response.at(key), origin="live", value="approval" if needs_approval else "run")
    response = _read_permission(repository, "fork-pr-workflows-private-repos")
    value, key = response.value, "run_workflows_from_fork_pull_requests"
    if value[key] is False:
        return ActionsSetting(at=response.at(key), origin="live", value="none")
    is_complete = all(isinstance(value.get(field), bool) for field in _SENT.values())
    return ActionsSetting(
        at=response.at(key),
        origin="live",
        value="approval" if value.get("require_approval_for_fork_pr_workflows") is True else "run",
        sends=[name for name, field in _SENT.items() if value[field]] if is_complete else UNSET,
    )


def _read_token(repository: GithubRepository) -> ActionsSetting:
    """Return the default permissions of `GITHUB_TOKEN`."""
    response, key = _read_permission(repository, "workflow"), "default_workflow_permissions"
    is_read_only = response.value[key] == "read"
    return ActionsSetting(at=response.at(key), origin="live", value="read" if is_read_only else "write")


def _read_policies(repository: GithubRepository) -> ActionsSetting:
    """Return the active rules for events, including those of the organization and enterprise."""
    needs, policies = "Administration: write", list[EventPolicy]()
    pages = list(repository.pages("/actions/policies", needs=needs, page=_PAGE))
    for entry in (entry for page in pages for entry in page.value["policies"]):
        if entry["enforcement"] == "active":  # the list can omit conditions and rules
            response = repository.get(f"/actions/policies/{int(entry['id'])}", needs=needs, page=_PAGE)
            policies += _list_event_rules(response.value, response.at("enforcement"))
    return ActionsSetting(at=pages[0].at("total_count"), origin="live", value="listed", policies=policies)


def _read_subject(repository: GithubRepository) -> ActionsSetting:
    """Return the format of OIDC subjects. A repository that has neither the default nor its own claims uses those of
    the organization."""
    path = "/actions/oidc/customization/sub"
    response = repository.get(path, needs="Actions: read", page=_PAGE)
    claims = list(DEFAULT_CLAIMS) if response.value["use_default"] is True else response.value.get("include_claim_keys")
    if not claims:
        owner, needs = repository.name.partition("/")[0], "Administration: read (of the organization)"
        claims = repository.api.get(f"/orgs/{owner}{path}", needs=needs).value["include_claim_keys"]
    if not claims:
        raise TypeError("a template without claims")  # GitHub does not document its subjects
    template = SubjectTemplate(
        repository=repository.name,
        claims=_check_texts(claims),
        prefix=str(response.value.get("sub_claim_prefix") or ""),
    )
    return ActionsSetting(at=response.at("use_default"), origin="live", value="listed", subject=template)


def _read_gates(repository: GithubRepository, environment: str) -> ActionsSetting:
    """Return the Apps that must approve the jobs of an environment."""
    path = f"/environments/{encode_path(environment)}/deployment_protection_rules"
    response = repository.get(path, needs="Actions: read", page="/settings/environments")
    rules = response.value["custom_deployment_protection_rules"]
    apps = sorted(str(rule["app"]["slug"]) for rule in rules if rule["enabled"] is True)
    return ActionsSetting(at=response.at("total_count"), origin="live", value="listed", apps=apps)


def _read_permission(repository: GithubRepository, name: str) -> ResponseDocument:
    return repository.get(f"/actions/permissions/{name}", needs="Administration: read", page=_PAGE)


def _list_event_rules(policy: dict[str, Any], at: At) -> Iterator[EventPolicy]:
    """Yield nothing for a policy with unknown conditions or with exceptions. Rules for actors are not evaluated."""
    conditions = policy.get("conditions") or {}
    if policy["enforcement"] != "active" or policy.get("bypass_actors") or not _CONDITIONS.issuperset(conditions):
        return
    paths = conditions.get("workflow_path", {"include": [], "exclude": []})
    for rule in policy.get("rules") or ():
        if rule["type"] == "restrict_action_events" and set(rule.get("parameters") or ()) == {"allowed_events"}:
            yield EventPolicy(
                events=_check_texts(rule["parameters"]["allowed_events"]),
                include=[] if paths["include"] == ["~ALL"] else _check_texts(paths["include"]),
                exclude=_check_texts(paths["exclude"]),
                at=at,
            )


def _check_texts(value: object) -> list[str]:
    if not isinstance(value, list) or not all(isinstance(each, str) for each in value):
        raise TypeError("not a list of texts")
    return value
