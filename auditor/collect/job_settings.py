"""Decide which further settings on GitHub the jobs depend on, and read them after all files."""

from collections.abc import Iterable, Iterator, Mapping
from functools import partial
from typing import Any

from msgspec.structs import replace

from auditor.analysis.scope.declared import find_job_declaration, on_production
from auditor.analysis.scope.recorded_systems import has_production_records
from auditor.analysis.scope.services import get_entry, get_process
from auditor.analysis.vocabulary.secrets import is_harmless
from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collect.named_branches import (
    add_branches,
    list_workflow_branches,
    want_account_lists,
    want_remaining_lists,
)
from auditor.collect.plan import Plan
from auditor.collect.resolve.hosting import ENVIRONMENTS
from auditor.collect.resolve.services.production_jobs import list_system_keys
from auditor.collect.runner import EvidenceBuilder
from auditor.evidence.collected import SettingsReader, WantedSettings
from auditor.evidence.context import CollectContext
from auditor.model.configuration import Scope
from auditor.model.facts.pipelines import Job
from auditor.model.facts.settings import apps_id, names_id
from auditor.model.gap import Gap
from auditor.model.ids import join_id, name_below, prefixes, repository_of
from auditor.model.record import Fact

KINDS = ("stored_names", "installed_apps", "deploy_keys", "available_runners", "actions_setting")
_OPTIONAL = ("policies", "subject", "gates/")
"""Settings that need no gap, because the findings in the files remain without them."""
_GITHUB = "GitHub Actions"


def add_settings(plan: Plan, context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Add the facts in KINDS. A request that a recording does not contain gives neither a fact nor a gap."""
    wanted, start = list_wanted(gathered.facts["job"], context.scope, gathered), len(gathered.gaps)
    deploying = list_workflow_branches(gathered.facts, context.scope)
    read_wanted(add_branches(wanted, gathered.facts, gathered, deploying), context, gathered)
    gaps = [gap for gap in dict.fromkeys(gathered.gaps[start:]) if not gap.unconfigured]
    gaps = [gap for gap in gaps if gap.kind not in KINDS or gap.path not in gathered.facts[gap.kind]]
    # without auditor.yaml, the exit code must not depend on the permissions of the token
    gathered.gaps[start:] = [replace(gap, unconfigured=plan.configuration.detects_servers) for gap in gaps]
    if plan.earlier is not None and KINDS[0] in plan.earlier.document.readable:
        gathered.gaps += _explain_new_needs(wanted, plan, gathered)
    add_account_lists(gathered.facts, context, gathered)


def add_account_lists(
    facts: Mapping[str, Mapping[str, Any]], context: CollectContext, gathered: EvidenceBuilder
) -> None:
    """Add the lists that only `auditor access` and its controls need, and the secrets, Apps and runners that no file
    depends on. They come last, so that they cannot use up the rate limit of other controls. The gaps of the former do
    not affect the exit code. The latter have no gaps, because the count states an assumption for a missing list."""
    start, wanted = len(gathered.gaps), want_account_lists(facts, gathered, context.scope)
    read_wanted(wanted, context, gathered)
    gaps = [replace(gap, unconfigured=True) for gap in gathered.gaps[start:] if not gap.unconfigured]
    gathered.gaps[start:] = gaps
    read_wanted(want_remaining_lists(wanted, facts, gathered), context, gathered)
    gathered.gaps[start:] = [*gaps, *(gap for gap in gathered.gaps[start + len(gaps) :] if gap.kind not in KINDS)]


def read_wanted(wanted: Mapping[str, WantedSettings], context: CollectContext, gathered: EvidenceBuilder) -> None:
    """Read the settings of these repositories from the servers that contain them."""

    def collect(reader: SettingsReader, _: object, context: CollectContext) -> Iterator[tuple[str, Fact] | Gap]:
        yield from reader.read(wanted, context)

    start = len(gathered.gaps)
    for task, reader in gathered.settings_readers if wanted else ():
        gathered.run(replace(task, collector=replace(task.collector, collect=partial(collect, reader))), context)
    added = gathered.gaps[start:]
    gathered.gaps[start:] = [gap for gap in added if not name_below(gap.path, "actions/").startswith(_OPTIONAL)]


def list_wanted(jobs: Mapping[str, Job], scope: Scope, gathered: EvidenceBuilder) -> dict[str, WantedSettings]:
    """Return the settings that matter, for each repository on GitHub that has any."""
    hosted = {name.lower(): name for name in gathered.facts["hosted_repository"]}
    names = {identity.lower(): fact.name for identity, fact in gathered.facts["environment"].items()}
    by_repository: dict[str, list[str]] = {}
    for identity in jobs:
        folders = prefixes(repository_of(identity).lower())
        by_repository.setdefault(next((hosted[name] for name in folders if name in hosted), ""), []).append(identity)
    wanted = {}
    for repository, identities in by_repository.items():
        own = [job for identity in identities if repository and (job := jobs[identity]).product == _GITHUB]
        system = get_entry(scope, repository).deployed_by
        settings = _select(own, scope, system, partial(_name_environments, repository, names))
        if getattr(gathered.facts["repository"].get(repository), "renovate_merges", None):
            settings = replace(settings, apps=True)  # an App can approve its updates
        if repository and (used := _list_declared_environments(identities, jobs, scope)):
            settings = replace(settings, records=used)
        if own and get_process(scope, repository) == "gated":
            used = _name_environments(repository, names, own)
            found = (gathered.facts["environment"].get(f"{repository}{ENVIRONMENTS}{name}") for name in used)
            settings = replace(settings, gates=tuple(each.name for each in found if each and not each.reviews))
        if settings != WantedSettings():
            wanted[repository] = settings
    return wanted


def _list_declared_environments(identities: list[str], jobs: Mapping[str, Job], scope: Scope) -> tuple[str, ...]:
    """Return the environments that are production only because declared jobs of one repository use them."""
    entry = get_entry(scope, identities[0])
    if not entry.jobs:
        return ()
    listed = (jobs[identity] for identity in identities if find_job_declaration(identity, scope) == "production")
    names = {job.environment.lower(): job.environment for job in listed if job.product == _GITHUB and job.environment}
    return tuple(
        name
        for _, name in sorted(names.items())
        if not ("${{" in name or names_other_environment(name) or has_production_records(scope, entry, name))
    )


def _select(jobs: list[Job], scope: Scope, system: str, name_environments: partial[tuple[str, ...]]) -> WantedSettings:
    """Return the settings on which the jobs of one repository depend. `system`: as in `deployed_by`."""
    deploying = [job for job in jobs if _may_change_production(job, scope)]
    is_released = bool(deploying) or any(job.publishes or job.uploads for job in jobs)
    uses = [use for job in jobs for use in job.accounts or ()]
    declared = {name.upper(): account for name, account in (scope.credentials or {}).items()}
    accounts = [declared.get(secret.name.upper(), "") for job in jobs for secret in job.secrets]
    with_keys = [
        job
        for job in jobs
        if any(use.secret for use in job.accounts or ()) or any(each.name.upper() in declared for each in job.secrets)
    ]
    holders = [*with_keys, *(job for job in jobs if (deploying and _has_key(job)) or list_system_keys(job, system))]
    inputs = [
        (job, each) for job in jobs for each in job.inputs or () if is_released or job in with_keys or each.outsiders
    ]
    return WantedSettings(
        secrets=name_environments(holders) or (("",) if with_keys else ()),
        variables=name_environments(job for job, each in inputs if each.origin == "variable"),
        apps=any(use.type in {"app key", "hosted app"} for use in uses)
        or any(name.endswith("[bot]") for name in accounts),
        deploy_keys=any(use.type == "deploy key" and not use.repository for use in uses),
        runners=any(each.origin == "runner" for _, each in inputs),
        forks=any(
            each.origin == "runner" or (each.outsiders and (each.origin == "run" or each.source == "workflow_run"))
            for _, each in inputs
        ),
        policies=any(each.outsiders for _, each in inputs),
        token=any(each.outsiders for _, each in inputs) and any("default" in job.token_writes for job in jobs),
    )


def _has_key(job: Job) -> bool:
    """Return whether a job gets a secret that may give access to production."""
    touches = job.touches or ()
    is_used = any(touch.credential or any(each.kind != "role" for each in touch.access or ()) for touch in touches)
    is_used |= any(each.origin == "secret" for each in job.inputs or ())
    return is_used or bool(job.all_secrets) or not all(is_harmless(secret.name) for secret in job.secrets)


def _may_change_production(job: Job, scope: Scope) -> bool:
    if job.touches is None or job.dispatches:
        return True
    changes = (touch for touch in job.touches if touch.verb != "observe")
    return any(touch.namespace is None or touch.commits or on_production(touch, scope) for touch in changes)


def _name_environments(repository: str, names: Mapping[str, str], jobs: Iterable[Job]) -> tuple[str, ...]:
    """Return the environments of jobs as GitHub spells them. "" stands for those that the files do not show."""
    written = {job.environment.lower(): job.environment for job in jobs if job.environment or job.unknown_environment}
    return tuple(names.get(f"{repository.lower()}{ENVIRONMENTS}{key}", written[key]) for key in sorted(written))


def _explain_new_needs(wanted: Mapping[str, WantedSettings], plan: Plan, gathered: EvidenceBuilder) -> Iterator[Gap]:
    """Yield a gap for each list that the earlier document lacks, because no job depended on it then."""
    assert plan.earlier is not None
    before = list_wanted(plan.earlier.document.job, plan.earlier.document.scope, gathered)
    reason = f"{plan.earlier.reference.name} does not contain these settings, because no job depended on them."
    hint = "Run `auditor audit` for this branch with a token for GitHub."
    for name, settings in wanted.items():
        old = before.get(name, WantedSettings())
        added = sorted(set(settings.variables) - set(old.variables))
        lists = [("stored_names", names_id(name, "variables", "environment", each)) for each in added]
        lists += [("stored_names", join_id(name, "secrets"))] if settings.secrets and not old.secrets else []
        lists += [("installed_apps", apps_id(name))] if settings.apps > old.apps else []
        lists += [("deploy_keys", join_id(name, "deploy-keys"))] if settings.deploy_keys > old.deploy_keys else []
        lists += [("available_runners", join_id(name, "runners"))] if settings.runners > old.runners else []
        lists += [("actions_setting", join_id(name, "actions/forks"))] if settings.forks > old.forks else []
        for kind, path in lists:
            if path not in gathered.facts[kind]:
                values = (plan.earlier.reference.name,)
                yield Gap(
                    kind, path, reason, "earlier-evidence.missing-setting", hint=hint, origin="live", values=values
                )
