"""Check the permissions of the credentials with one repository of each kind. Private repositories and rulesets of
organizations require additional permissions.

Each request of the collector names the permission that it requires (`needs=`).
"""

import re
from collections.abc import Iterable, Iterator
from fnmatch import fnmatchcase
from functools import partial

from auditor.collectors import Access, Notice
from auditor.collectors.github import Config, job_settings, retention
from auditor.collectors.github.api import Api
from auditor.collectors.github.credentials import estimating, roles
from auditor.collectors.github.credentials.granting import ADMINISTRATION, APPS_ONLY, OF_ORGANIZATION
from auditor.collectors.github.credentials.handover import read_part, read_with_any
from auditor.collectors.github.credentials.pool import Pool, Run
from auditor.collectors.github.listing import list_with_all
from auditor.collectors.github.repositories import ConfiguredRepository, group_by_owner
from auditor.collectors.github.steps import Content, arrange, check_format
from auditor.evidence.collected import WantedSettings
from auditor.evidence.context import CollectContext
from auditor.model.gap import Gap
from auditor.model.ids import repository_of_branch
from auditor.readers.http.errors import RequestError

MAX_REPOSITORIES = 30
"""Maximum number of repositories per owner that are considered."""
_COUNTED = ("repository_access", "team", "branch_rule.pushers")
"""Facts that no control reads directly. The number of people that a service needs depends on them."""
_FOR_WORKFLOWS = (
    "GitHub: `duties.two_people_at_least` needs more permissions for some workflows: Secrets: read and Environments: read "
    "(secrets in an environment), Variables: read (variables in commands){}. For other services, each list that it "
    "cannot read is an assumption."
)
_FOR_ORGANIZATIONS = ", and of the organization, Administration: read (keys of Apps) and Self-hosted runners: read"
_WORKFLOW_LIMITS = (
    "GitHub: the built-in token of a workflow cannot get the permissions for administration, members, secrets and "
    "variables. If this is such a token, replace it with the token or App below."
)
_READS = {
    **dict.fromkeys(("read", "triage"), "whether a branch is protected, rulesets, environments and changes"),
    **dict.fromkeys(
        ("write", "maintain"), "whether a branch is protected, rulesets, environments, changes and writers"
    ),
    "admin": "all settings of the repository",
}
_PERMISSION = re.compile(r"[A-Z][a-z]+(?:[ -][a-z]+)*: (?:read|write)(?: \(of the organization\))?")


def check_access(config: Config, context: CollectContext) -> Iterator[Access | Notice]:
    """Yield the result for each owner, and how long GitHub keeps checks. Raises UsageError if GitHub rejects the credentials."""
    notices: dict[Notice, None] = {}
    run = Run()
    counted = (*_COUNTED, "deployment_record") if context.scope.services else _COUNTED  # records verify the entries
    for owner, patterns in group_by_owner(config.repositories):
        pool = Pool(config.api_url, owner, context, run)
        configured = list_with_all(pool, patterns, config.without)
        api = next(iter(pool.available(pool.apis)), pool.apis[0])
        repositories = [entry for entry in configured if isinstance(entry, ConfiguredRepository)]
        errors = {f"{entry[0]}: {entry[1].reason}": entry[1].hint for entry in configured if isinstance(entry, tuple)}
        samples, own_roles = _select_samples(api, repositories)
        is_personal = _is_personal(api, owner)
        if untrusted := api.client.untrusted:
            yield Notice("problem", f"GitHub: {untrusted}. {untrusted.hint}")
            return
        previous_requests = pool.request_count
        results = [(sample, read_with_any(pool, sample, files=config.files).content) for sample in samples]
        gaps = [item for item in arrange(results, set()) if isinstance(item, Gap)]
        missing: dict[str, set[str]] = {}
        hidden: dict[str, set[str]] = {}
        for gap in gaps:
            kind = "service.exact" if gap.kind.startswith(counted) else gap.kind
            if role := _find_missing_role(gap, own_roles, api.host):
                hidden.setdefault(role, set()).add(kind)
            elif needed := _find_needed(gap):
                for permission in needed:
                    missing.setdefault(permission, set()).add(kind)
            else:
                errors[f"{gap.path}: {gap.reason}"] = gap.hint
        contents = [content for _, content in results if content[1]]
        lists = list(_check_job_settings(pool, contents, hidden, is_personal=is_personal))
        permissions = [
            _format_permission(permission)
            for permission in _find_permissions([*api.used_permissions, *missing])
            if ": read" in permission and not (is_personal and OF_ORGANIZATION in permission)
        ]
        yield Access(
            server="GitHub",
            owner=owner,
            tried=", ".join(entry.name for entry in samples) if own_roles else "",  # empty if no repository responded
            count=len(repositories),
            spent=pool.request_count - previous_requests,
            left=None if (left := pool.left()) is None else int(left.requests),
            missing=missing,
            least=permissions,
            grantees="to a GitHub App or a fine-grained token",
            errors=[f"{reason} {hint}".rstrip() for reason, hint in errors.items()],
        )
        yield from _describe_roles(own_roles if len(pool.apis) == 1 else {}, hidden, api.host)
        if not api.credentials.app and any(
            one.text == roles.advise_app(api.host) for gap in gaps if gap.topic for one in gap.topic.answers
        ):
            yield Notice("note", _WORKFLOW_LIMITS)
        yield from lists
        yield from estimating.describe(pool, repositories, config)
        notices |= dict.fromkeys(retention.describe(api, [entry.name for entry in samples]))
    yield from notices


def _is_personal(api: Api, owner: str) -> bool:
    """Return whether an owner is known to be a user. The links to GitHub's forms use the stored response."""
    try:
        return bool(check_format(lambda: api.get(f"/users/{owner}").value["type"] == "User"))
    except RequestError:
        return False


def _find_needed(gap: Gap) -> list[str]:
    """Return the permissions that would close a gap."""
    is_classic = gap.topic and fnmatchcase(gap.topic.id, "*#branch/*/protection")
    return [ADMINISTRATION] if is_classic else _find_permissions([gap.hint])


def _find_missing_role(gap: Gap, own_roles: dict[str, str], host: str) -> str:
    """Return the role that a gap needs, if no permission of the token can replace it. Otherwise, return ""."""
    own = own_roles.get(repository_of_branch(gap.path), "")
    for permission in _find_needed(gap):
        if roles.is_too_low(own, permission.removesuffix(f" {OF_ORGANIZATION}")):
            return "owner" if OF_ORGANIZATION in permission else "administrator"
    return next((name for name, role in roles.ROLES.items() if gap.hint == role.hint(host)), "")


def _describe_roles(own_roles: dict[str, str], hidden: dict[str, set[str]], host: str) -> Iterator[Notice]:
    """Yield what the roles of the token's account can read, and who can read the rest."""
    for role, name in {role: name for name, role in reversed(own_roles.items()) if role}.items():
        yield Notice(
            "ok", f"GitHub: the token's account has the role {role} in {name}. This role can read {_READS[role]}."
        )
    for role, kinds in sorted(hidden.items()):
        _, reason, hint = roles.ROLES[role]
        yield Notice("note", f"{reason} {hint(host)} Results that can be unknown:", tuple(sorted(kinds)))


def _check_job_settings(
    pool: Pool, contents: list[Content], hidden: dict[str, set[str]], *, is_personal: bool
) -> Iterator[Notice]:
    """Yield the permissions that only some workflows need, and which of them are missing for one repository. Add the
    missing roles to `hidden`."""
    if not contents:
        return
    content = max(contents, key=lambda content: bool(job_settings.guess_wanted(content).secrets))
    environments = job_settings.guess_wanted(content).secrets[:1] or ("",)

    def list_gaps(wanted: WantedSettings) -> list[Gap]:
        result = read_part(pool, ConfiguredRepository(content[0]), partial(job_settings.read, content[0], wanted))
        return [item for item in result.content[1] or () if isinstance(item, Gap) and not item.unconfigured]

    # These settings give no gaps, but `auditor doctor --report` describes their responses.
    list_gaps(WantedSettings(private_forks=True, policies=True, subject=True, gates=tuple(filter(None, environments))))
    gaps = list_gaps(WantedSettings(secrets=environments, variables=environments, apps=True, runners=True))
    needed_roles = {_find_missing_role(gap, {}, pool.apis[0].host) for gap in gaps} - {""}
    for role in needed_roles:
        hidden.setdefault(role, set()).add("service.exact")
    missing = _find_permissions(gap.hint for gap in gaps)
    if missing or not gaps:
        state = f"Missing: {', '.join(missing)}." if missing else f"None is missing for {content[0]}."
        yield Notice("note", f"{_FOR_WORKFLOWS.format('' if is_personal else _FOR_ORGANIZATIONS)} {state}")
    if gaps := list_gaps(WantedSettings(accounts=True, organization=True)):
        causes = (
            "It needs the role above."
            if _find_missing_role(gap, {}, pool.apis[0].host) in hidden
            else gap.hint or gap.reason
            for gap in gaps
        )
        advice = " ".join(dict.fromkeys(causes))
        yield Notice("note", f"GitHub: `auditor access` cannot list all keys, Apps and second factors. {advice}")


def _select_samples(
    api: Api, repositories: list[ConfiguredRepository]
) -> tuple[list[ConfiguredRepository], dict[str, str]]:
    """Return one repository of each kind, distinguished by visibility, role and the owners of their rulesets. Also
    return the role of the token's account in each repository."""
    own_roles: dict[str, str] = {}
    seen: set[str] = set()
    samples: list[ConfiguredRepository] = []
    for repository in repositories[:MAX_REPOSITORIES]:
        try:
            settings = api.get(f"/repos/{repository.name}").value
            role = own_roles[repository.name] = roles.find_own(settings)
            kinds = {f"visibility {settings.get('visibility')}", f"role {role}"}
            if settings.get("size") != 0 or not samples:
                rulesets = api.pages(
                    f"/repos/{repository.name}/rulesets", needs="Metadata: read", includes_parents="true"
                )
                kinds |= {f"ruleset of {ruleset.get('source_type')}" for page in rulesets for ruleset in page.value}
        except RequestError:
            kinds = {"unanswered"}
        if not kinds <= seen:
            samples.append(repository)
            seen |= kinds
    return samples, own_roles


def _format_permission(permission: str) -> str:
    return f"{permission} (GitHub Apps only)" if permission == APPS_ONLY else permission


def _find_permissions(texts: Iterable[str]) -> list[str]:
    return sorted({permission for text in texts for permission in _PERMISSION.findall(text)})
