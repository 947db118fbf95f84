"""Find the branches that the files connect with production, so that their rules and lists are read."""

import re
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from msgspec.structs import replace

from auditor.analysis.scope.declared import on_production
from auditor.analysis.scope.services import get_entry
from auditor.analysis.vocabulary.secrets import is_for_hosting
from auditor.analysis.vocabulary.words import normalize
from auditor.collect.resolve.hosting import ENVIRONMENTS
from auditor.collect.resolve.production_roles import list_assumed_roles, list_stored_parts
from auditor.collect.resolve.services.plans.job_refs import follows_merge, list_starts
from auditor.collect.runner import EvidenceBuilder
from auditor.evidence.collected import WantedSettings
from auditor.evidence.compressed import with_entries
from auditor.model.configuration import Scope
from auditor.model.facts.inputs import Input
from auditor.model.facts.settings import apps_id
from auditor.model.ids import join_id, prefixes, repository_of

KINDS = ("deployed_branch", "federation_trust", "job", "pipeline")
_NO_BRANCH = re.compile(r"|\*+|tag .*|v?\d[\w.+-]*|.*\$.*")
"""The default branch, any ref, tags, and names that are known only when the job runs."""


def add_branches(
    wanted: Mapping[str, WantedSettings],
    facts: Mapping[str, Mapping[str, Any]],
    gathered: EvidenceBuilder,
    deploying: Iterable[tuple[str, str]],
) -> dict[str, WantedSettings]:
    """Return the settings with the branches whose rules were not read yet. `facts`: those of the types in KINDS.
    `deploying`: see `list_workflow_branches`."""
    hosted, read = gathered.facts["hosted_repository"], gathered.facts["ref_rules"]
    names = {name.lower(): name for name in hosted}
    result = dict(wanted)
    for identity, ref in sorted(
        {*_list_refs(facts), *((name, f"branch {each}") for name, each in deploying)} if names else ()
    ):
        name = _find_hosted(identity, names)
        branch, own = ref.removeprefix("branch "), join_id(name, "refs/heads")
        if not name or _NO_BRANCH.fullmatch(ref) or own in read or f"{own}/{branch}" in read:
            continue
        if branch not in {hosted[name].default_branch, "*", "**"}:
            settings = result.get(name, WantedSettings())
            result[name] = replace(settings, branches=(*settings.branches, branch))
    return result


def list_workflow_branches(facts: Mapping[str, Mapping[str, Any]], scope: Scope) -> Iterator[tuple[str, str]]:
    """Yield the repository and name of each branch that starts a production job. A plan must protect it."""
    for identity, job in with_entries(facts["job"], "touches"):
        is_production = any(on_production(touch, scope) for touch in job.touches or ())
        if is_production and (pipeline := facts["pipeline"].get(job.pipeline)):
            names = {name for start in list_starts(job, pipeline) if follows_merge(start) for name in start.branches}
            names.difference_update(job.excluded_branches)
            yield from ((repository_of(identity), name) for name in names if set(name).isdisjoint("*?+[!"))


def want_account_lists(
    facts: Mapping[str, Mapping[str, Any]], gathered: EvidenceBuilder, scope: Scope
) -> dict[str, WantedSettings]:
    """Return the lists of accounts for the repositories that can be on a path to production. The lists of an
    organization are read with its first repository. The secrets can include the key of a declared hosting platform."""
    names = {name.lower(): name for name in gathered.facts["hosted_repository"]}
    named = {identity for identity, _ in _list_refs(facts)} if names else ()
    found = {_find_hosted(identity, names) for identity in named} - {""}
    systems = {name: get_entry(scope, name).deployed_by for name in names.values()}
    found.update(name for name, system in systems.items() if system)
    records = gathered.facts["deployment_record"].items()
    found.update(repository_of(identity) for identity, record in records if record.maker == "other")
    first = {name.partition("/")[0].lower(): name for name in sorted(found, reverse=True)}.values()
    secrets = {name: ("",) for name, system in systems.items() if system and is_for_hosting(normalize(system))}
    return {
        name: WantedSettings(accounts=True, organization=name in first, secrets=secrets.get(name, ()))
        for name in sorted(found)
    }


def want_remaining_lists(
    services: Mapping[str, WantedSettings], facts: Mapping[str, Mapping[str, Any]], gathered: EvidenceBuilder
) -> dict[str, WantedSettings]:
    """Return the secrets, Apps, runners and settings for forks of services that were not requested yet. `services`:
    the result of `want_account_lists`."""
    names = {name.lower(): name for name in services}
    kinds = ("stored_names", "installed_apps", "available_runners", "actions_setting")
    requested = [*(each for kind in kinds for each in gathered.facts[kind])]
    requested += [gap.path for gap in gathered.gaps if gap.kind in kinds]
    skipped, environments = dict[str, list[str]](), dict[str, dict[str, None]]()
    for identity in requested:
        skipped.setdefault(repository_of(identity), []).append(identity)
    for identity, fact in (*gathered.facts["environment"].items(), *gathered.facts["environment_refs"].items()):
        name = repository_of(identity)
        hosted = gathered.facts["hosted_repository"].get(name)
        if hosted is not None and set(fact.refs or ()) - {"*", f"branch {hosted.default_branch}"}:
            environments.setdefault(name, {})[fact.name] = None
    for_roles = _list_role_environments(facts, names, gathered)
    pipelines = facts["pipeline"].items() if names else ()
    with_workflows = {_find_hosted(identity, names) for identity, each in pipelines if each.product != "gocdnext"}
    return {
        name: WantedSettings(
            secrets=("", *environments.get(name, {}) | for_roles.get((name, "secrets"), {})),
            variables=tuple(for_roles.get((name, "variables"), ())),
            open_environments=True,
            apps=settings.organization and apps_id(name) not in skipped,
            runners=name in with_workflows,
            private_forks=True,
            skipped=tuple(skipped.get(name, ())),
        )
        for name, settings in services.items()
    }


def _list_role_environments(
    facts: Mapping[str, Mapping[str, Any]], names: Mapping[str, str], gathered: EvidenceBuilder
) -> dict[tuple[str, str], dict[str, None]]:
    """Return the environments that take a role from the same secret or variable, by repository and type of list."""
    spelled = {identity.lower(): fact.name for identity, fact in gathered.facts["environment"].items()}
    users: dict[tuple[str, str, str], dict[str, None]] = {}
    for identity, job in with_entries(facts["job"], "cloud_logins", "chained_roles") if names else ():
        name = _find_hosted(identity, names)
        environment = spelled.get(f"{name}{ENVIRONMENTS}{job.environment}".lower(), job.environment)
        for login in () if job.unknown_environment else list_assumed_roles(job):
            for part, key in list_stored_parts(login.role):
                users.setdefault((name, part, key.upper()), {})[environment] = None
    result: dict[tuple[str, str], dict[str, None]] = {}
    for (name, store, _), environments in users.items():
        if len(environments) > 1:
            result.setdefault((name, store), {}).update(environments)
    return result


def _find_hosted(identity: str, names: Mapping[str, str]) -> str:
    return next((names[folder] for folder in prefixes(repository_of(identity).lower()) if folder in names), "")


def _list_refs(facts: Mapping[str, Mapping[str, Any]]) -> Iterator[tuple[str, str]]:
    """Yield each ref with the ID of its repository, or of something in it."""
    for fact in facts["deployed_branch"].values():
        yield fact.repository, fact.ref
        yield from _of_inputs(fact.repository, fact.inputs or ())
    for identity, trust in facts["federation_trust"].items():
        for pattern in (text for claims in trust.accepts for claim in claims for text in claim.patterns):
            before, _, branch = pattern.partition("refs/heads/")
            named = re.match(r"repo:([^:]+)", before)
            yield named[1] if named else identity, branch and f"branch {branch.partition(':')[0]}"
    deploying, inputs = set[str](), list[tuple[str, str, str]]()
    for identity, job in facts["job"].items():
        repository = repository_of(identity)
        inputs += [(repository, *ref) for ref in _of_inputs(repository, job.inputs or ())]
        if job.touches != [] or job.publishes or job.uploads or job.dispatches:
            yield repository, ""
        if job.touches == [] and not job.publishes:
            continue
        deploying.add(repository)
        commits = (commit for touch in job.touches or () for commit in touch.commits if not commit.new_branch)
        yield from ((commit.repository or repository, commit.branch) for commit in commits)
        if job.product == "gocdnext" and (pipeline := facts["pipeline"].get(job.pipeline)):
            starts = (start for start in pipeline.starts or () if start.cause in {"push", "poll"})
            yield from ((repository, f"branch {name}") for start in starts for name in start.branches)
    yield from ((owner, ref) for user, owner, ref in inputs if user in deploying)


def _of_inputs(repository: str, inputs: Iterable[Input]) -> Iterator[tuple[str, str]]:
    return ((each.repository or repository, each.ref) for each in inputs if each.origin in {"ref", "run"})
