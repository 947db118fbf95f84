"""The evidence: one immutable document with everything that controls evaluate."""

import functools
from collections.abc import Iterable, Mapping
from typing import Any, Literal, Self

import msgspec

from auditor.model.configuration import Known, Resolved, Scope, WrittenSettings
from auditor.model.facts import (
    access,
    account_lists,
    accounts,
    attestations,
    charts,
    deliveries,
    deployments,
    federation,
    hosting,
    images,
    kubernetes,
    machines,
    migrations,
    organization,
    pipelines,
    reconciliation,
    refs,
    reviews,
    rollouts,
    services,
    settings,
)
from auditor.model.facts import ci_server as servers
from auditor.model.facts import repository as repositories
from auditor.model.facts.containers import RunningContainers
from auditor.model.facts.readiness import ServiceMark
from auditor.model.formats import FIRST_RELEASE, FORMAT
from auditor.model.gap import Gap
from auditor.model.ids import local_name, repository_of
from auditor.model.place import Source
from auditor.model.question import Topic
from auditor.model.record import Fact, Record

PRODUCTION_JOB = "job.production"
"""Code of the assumption that a job changes production. The subject of each code that starts with `job.` is a job."""
ASSUMED_DEPLOYMENT = "job.deployment"
"""Code of the assumption that an unknown step of a job deploys."""
UNLISTED_JOBS = "service.unlisted-jobs"
"""Code of the assumption about the jobs that an entry of `services` does not list. The subject is the repository."""
DECLARED_EFFECT = "tool.effect"
"""Code of the assumption that a step has the effect that a user has described. The subject is its name."""
ASSUMED_SETTING = "setting.missing"
"""Code of an assumed value for a key of `auditor.yaml`. The subject is the key, such as `scope.production.images`."""


def declare_job(identity: str, key: str, *others: str) -> str:
    """Return the line of auditor.yaml that lists jobs under a key of `scope.production`."""
    names = (each if "/" in repository_of(each) else local_name(each) for each in (identity, *others))
    patterns = '", "'.join(name.replace("[", "[[]").replace('"', "?") for name in names)
    return f'scope: {{production: {{{key}: ["{patterns}"]}}}}'


class Assumed(Record, frozen=True, kw_only=True):
    """An assumption that `auditor` made because a setting is missing."""

    code: str
    """Stable name of the assumption, such as `migrations.released-branch`."""
    subject: str = ""
    """What it is about, such as a job or a repository. With the code, it gives the ID of the question."""
    values: tuple[str, ...] = ()
    """The names and refs that `value` quotes. A confirmation lapses if they change."""
    what: str
    """Setting or topic of the assumption, in words that can change in each version."""
    value: str
    """Assumed value."""
    hint: str | msgspec.UnsetType = msgspec.UNSET
    """How to describe the unknown step that the assumption is about. Missing if there is none."""
    line: str
    """Line that sets the value in `auditor.yaml`, or an instruction."""
    line_type: Literal["declaration", "edit"] = "declaration"
    """`declaration`: `line` ends with text for `auditor.yaml`; `edit`: it is only an instruction."""
    older: int = 0
    """Number of changes that are therefore not evaluated, because they were made before the audit period."""
    topic: Topic | msgspec.UnsetType = msgspec.UNSET
    """Question that the assumption belongs to. Missing if `code` and `subject` identify it."""

    def describe(self) -> str:
        """Return the value and the hint, without a final period."""
        return f"{self.value}. {self.hint}" if self.hint else self.value


def assume_setting(key: str, value: str) -> Assumed:
    """Return the assumption of a value for a key of auditor.yaml, such as `scope.production.images`."""
    parts = key.split(".")
    line = f"{': {'.join(parts)}: {value}{'}' * (len(parts) - 1)}"
    return Assumed(code=ASSUMED_SETTING, subject=key, values=(value,), what=key, value=value, line=line)


def list_assumed_keys(assumed: Iterable[Assumed]) -> set[str]:
    """Return the keys of auditor.yaml whose values are assumed."""
    return {each.subject for each in assumed if each.code == ASSUMED_SETTING}


class Unsupported(Record, frozen=True, kw_only=True):
    """Files of a product that is not supported, but may affect production."""

    product: str
    """Name of the product, such as GitHub Actions."""
    files: list[str]
    """Paths of the files."""
    setting: str | msgspec.UnsetType = msgspec.UNSET
    """Line of `auditor.yaml` that declares that this product deploys a repository with such files. Missing if the product
    is no platform or CI system, or if these repositories have entries in `services`."""


class Period(Record, frozen=True, kw_only=True):
    """The audit period: the dates for which activity is evaluated (RFC 3339)."""

    start: str
    """First moment of the period."""
    end: str
    """Last moment of the period."""


class Checkout(Record, frozen=True, kw_only=True):
    """The commit that was evaluated."""

    uri: str
    """URL of the repository, without credentials."""
    revision: str = ""
    """Commit hash."""
    branch: str = ""
    """Name of the branch."""
    path: str = ""
    """Folder of the configuration in the repository. Empty for the root folder."""


class World(Record, frozen=True, kw_only=True):
    """An earlier evidence document that provides the data of live systems, so that they are not accessed."""

    name: str
    """Name of the file."""
    as_of: str
    """Time of the earlier audit (RFC 3339)."""
    evidence_sha256: str
    """SHA-256 of the earlier evidence."""
    unread: str = ""
    """Reason why it is no longer used. Empty if it is used."""


class Facts(Record, frozen=True, kw_only=True):
    """All facts: one map for each fact type, with IDs as keys."""

    repository: Mapping[str, repositories.Repository] = {}
    code_owners: Mapping[str, repositories.CodeOwners] = {}
    risk_path: Mapping[str, repositories.RiskPath] = {}
    rule_file: Mapping[str, repositories.RuleFile] = {}
    migration_folder: Mapping[str, migrations.MigrationFolder] = {}
    migration: Mapping[str, migrations.Migration] = {}
    schema_change: Mapping[str, migrations.SchemaChange] = {}
    migration_contract: Mapping[str, migrations.MigrationContract] = {}
    workload_migration: Mapping[str, migrations.WorkloadMigration] = {}
    federation_trust: Mapping[str, federation.FederationTrust] = {}
    hosted_repository: Mapping[str, hosting.HostedRepository] = {}
    repository_access: Mapping[str, hosting.RepositoryAccess] = {}
    team: Mapping[str, hosting.Team] = {}
    stored_names: Mapping[str, settings.StoredNames] = {}
    installed_apps: Mapping[str, settings.InstalledApps] = {}
    deploy_keys: Mapping[str, settings.DeployKeys] = {}
    available_runners: Mapping[str, settings.AvailableRunners] = {}
    actions_setting: Mapping[str, settings.ActionsSetting] = {}
    organization_accounts: Mapping[str, account_lists.OrganizationAccounts] = {}
    second_factors: Mapping[str, account_lists.SecondFactors] = {}
    writing_apps: Mapping[str, account_lists.WritingApps] = {}
    writing_keys: Mapping[str, account_lists.WritingKeys] = {}
    invitations: Mapping[str, account_lists.Invitations] = {}
    hosted_code_owners: Mapping[str, hosting.HostedCodeOwners] = {}
    branch: Mapping[str, hosting.Branch] = {}
    branch_rule: Mapping[str, hosting.BranchRule] = {}
    tag_rule: Mapping[str, hosting.TagRule] = {}
    bypass: Mapping[str, hosting.Bypass] = {}
    tag_bypass: Mapping[str, hosting.TagBypass] = {}
    environment: Mapping[str, hosting.Environment] = {}
    environment_refs: Mapping[str, refs.EnvironmentRefs] = {}
    ref_rules: Mapping[str, refs.RefRules] = {}
    change: Mapping[str, hosting.Change] = {}
    bypass_use: Mapping[str, hosting.BypassUse] = {}
    deployment: Mapping[str, deployments.Deployment] = {}
    deployment_record: Mapping[str, deployments.RecordedDeployment] = {}
    pipeline_file: Mapping[str, pipelines.PipelineFile] = {}
    pipeline: Mapping[str, pipelines.Pipeline] = {}
    job: Mapping[str, pipelines.Job] = {}
    gate: Mapping[str, pipelines.Gate] = {}
    quorum_override: Mapping[str, pipelines.QuorumOverride] = {}
    ci_server: Mapping[str, servers.CiServer] = {}
    server_group: Mapping[str, servers.ServerGroup] = {}
    server_project: Mapping[str, servers.ServerProject] = {}
    server_secret: Mapping[str, servers.ServerSecret] = {}
    server_pipeline: Mapping[str, servers.ServerPipeline] = {}
    server_gate: Mapping[str, servers.ServerGate] = {}
    chart: Mapping[str, charts.Chart] = {}
    cluster: Mapping[str, kubernetes.Cluster] = {}
    namespace: Mapping[str, kubernetes.Namespace] = {}
    workload: Mapping[str, kubernetes.Workload] = {}
    running_containers: Mapping[str, RunningContainers] = {}
    fetched: Mapping[str, kubernetes.Fetched] = {}
    delivery: Mapping[str, deliveries.Delivery] = {}
    delivery_sync: Mapping[str, deliveries.DeliverySync] = {}
    deployed_branch: Mapping[str, kubernetes.DeployedBranch] = {}
    image_update: Mapping[str, kubernetes.ImageUpdate] = {}
    applied: Mapping[str, kubernetes.Applied] = {}
    admission_policy: Mapping[str, kubernetes.AdmissionPolicy] = {}
    verify_rule: Mapping[str, kubernetes.VerifyRule] = {}
    attestor: Mapping[str, kubernetes.Attestor] = {}
    exemption: Mapping[str, kubernetes.Exemption] = {}
    admission_coverage: Mapping[str, kubernetes.AdmissionCoverage] = {}
    attestation_coverage: Mapping[str, attestations.AttestationCoverage] = {}
    required_attestation: Mapping[str, attestations.RequiredAttestation] = {}
    probe: Mapping[str, kubernetes.Probe] = {}
    workload_refusal: Mapping[str, rollouts.WorkloadRefusal] = {}
    deployer: Mapping[str, accounts.Deployer] = {}
    cluster_access: Mapping[str, accounts.ClusterAccess] = {}
    cluster_user: Mapping[str, accounts.ClusterUser] = {}
    secret: Mapping[str, accounts.ClusterSecret] = {}
    rollout: Mapping[str, rollouts.Rollout] = {}
    analysis: Mapping[str, rollouts.Analysis] = {}
    analysis_template: Mapping[str, rollouts.AnalysisTemplate] = {}
    image: Mapping[str, images.Image] = {}
    image_signature: Mapping[str, images.ImageSignature] = {}
    image_attestation: Mapping[str, images.ImageAttestation] = {}
    running_commit: Mapping[str, images.RunningCommit] = {}
    service: Mapping[str, services.Service] = {}
    service_access: Mapping[str, access.ServiceAccess] = {}
    account_group: Mapping[str, access.AccountGroup] = {}
    access_account: Mapping[str, access.AccessAccount] = {}
    two_factor_coverage: Mapping[str, access.TwoFactorCoverage] = {}
    bot_updates: Mapping[str, machines.BotUpdates] = {}
    access_review: Mapping[str, reviews.AccessReview] = {}
    access_removal: Mapping[str, reviews.AccessRemoval] = {}
    leaver: Mapping[str, reviews.Leaver] = {}
    unaccounted: Mapping[str, reconciliation.Unaccounted] = {}
    readiness: Mapping[str, ServiceMark] = {}
    signer: Mapping[str, organization.Signer] = {}
    waiver: Mapping[str, organization.Waiver] = {}
    schedule: Mapping[str, organization.Schedule] = {}


class Evidence(Facts, frozen=True, kw_only=True):
    """Facts and gaps, with the configuration and the sources that they come from."""

    schema_version: str = FORMAT
    """Version of this format."""
    release: str = FIRST_RELEASE
    """First release of `auditor` that reads this format."""
    as_of: str
    """Time of the audit (RFC 3339)."""
    period: Period | None = None
    """Dates for which activity is evaluated."""
    checkout: Checkout | None = None
    """Commit that was evaluated."""
    scope: Scope
    """What counts as production."""
    configuration: Resolved
    """Settings that the evaluation needs."""
    written_settings: WrittenSettings | None = None
    """The settings in `auditor.yaml`, so that a comparison can name the one that changed. null, and missing in the
    JSON, if there is no such file."""
    world: World | None = None
    """Earlier evidence that provides the data of live systems. null if live systems were accessed, or if none are
    configured."""
    known: list[Known] = []
    """Existing findings in the baseline, with the IDs of their resources."""
    baseline_version: str = ""
    """Version of `auditor` that wrote or upgraded the baseline. `unknown` if the file names none. Empty, and missing in
    the JSON, if there is no baseline."""
    unsupported: list[Unsupported] = []
    """Files of products that are not supported."""
    unread_environments: list[str] = []
    """Deployment environments that these files name. Missing in the JSON if there are none."""
    assumed: list[Assumed] = []
    """Assumptions that were made because a setting is missing."""
    assessable: dict[str, list[str]]
    """Aspect -> names of the sources that are configured or were detected. They determine which controls are
    evaluated."""
    readable: list[str]
    """Fact types that the sources in `assessable` read."""
    containers: dict[str, str]
    """ID -> `repository` or `cluster`."""
    sources: Mapping[str, Source]
    """Sources, by their IDs."""
    gaps: list[Gap] = []
    """Evidence that could not be read."""
    observed: dict[str, list[str]] = {}
    """ID of a repository or cluster -> fact types that were read from a live system. Controls with one aspect evaluate
    these facts instead of those from files."""
    live: Facts = msgspec.field(default_factory=Facts)
    """Facts from live systems about resources that files describe too. Both have the same ID."""


class ProductionFacts(msgspec.Struct, frozen=True, kw_only=True):
    """The part of the evidence that shows why jobs and deliveries count as production."""

    job: dict[str, pipelines.Job]
    delivery: dict[str, deliveries.Delivery]
    scope: Scope
    gaps: list[Gap]
    assumed: list[Assumed]
    uris: dict[str, str]
    """ID of a source -> its URI."""

    @classmethod
    def of(cls, evidence: Evidence) -> Self:
        """Return this part of the evidence."""
        return cls(
            job=dict(evidence.job),
            delivery=dict(evidence.delivery),
            scope=evidence.scope,
            gaps=evidence.gaps,
            assumed=evidence.assumed,
            uris={identity: source.uri for identity, source in evidence.sources.items()},
        )


def _kinds() -> dict[str, type[Fact]]:
    """Return the record of each fact type."""
    kinds: dict[str, type[Fact]] = {}
    for field in msgspec.structs.fields(Facts):
        arguments: tuple[Any, ...] = getattr(field.type, "__args__", ())
        if len(arguments) == 2 and isinstance(arguments[1], type) and issubclass(arguments[1], Fact):
            kinds[field.name] = arguments[1]
    return kinds


KINDS: dict[str, type[Fact]] = _kinds()
"""Fact type -> its record, in the order of the document."""


AUDIT_KINDS = frozenset({"schedule", "waiver"})
"""Fact types that describe the audit itself."""


ORGANIZATION_KINDS = AUDIT_KINDS | reviews.REVIEW_KINDS | {
    "image", "image_signature", "image_attestation", "signer", "scope", "ci_server", "server_group", "team",
    "installed_apps", "account_group", "access_account", "two_factor_coverage", *account_lists.ORGANIZATION_LISTS,
    "running_commit",
}  # fmt: skip
"""Fact types that belong to no repository or cluster, and settings that apply to all of them."""


_FROM_GITHUB = frozenset(module.__name__ for module in (hosting, refs, deployments, settings, account_lists))


def can_be_in_files(kind: str) -> bool:
    """Return whether files can contain facts of this type. Those about GitHub, registries and the gocdnext server
    always come from a server."""
    return not is_from_github(kind) and KINDS[kind].__module__ not in {images.__name__, servers.__name__}


def is_from_github(kind: str) -> bool:
    """Return whether GitHub provides the facts of this type, for each repository."""
    return KINDS[kind].__module__ in _FROM_GITHUB


@functools.cache
def fields(kind: str) -> frozenset[str]:
    """Return the fields of a fact type."""
    return frozenset(field.name for field in msgspec.structs.fields(KINDS[kind]))
