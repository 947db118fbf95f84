"""The configuration from `auditor.yaml`, as other packages and the evidence use it. `auditor.config` reads the file."""

from typing import Any, Literal

import msgspec

from auditor.model.control import Aspect, Key, Process
from auditor.model.facts.hosting import ConfirmedWay
from auditor.model.place import At
from auditor.model.record import ORGANIZATION, Record

UNEDITED_IMAGES = "production.images.unedited"
"""Key in `Scope.places` if `auditor init` wrote `images: []`, which then does not declare that there are none."""
TARGET_SETTINGS = frozenset({"production.namespaces", "production.environments", "production.clusters"})
"""Keys in `Scope.places` that declare where production is."""
DEPLOY_KEY = "deploy-key:"
"""Start of a deploy key in `scope.people`, before its title."""
FailFor = Literal["problems", "regressions"]
"""What fails an audit: each finding and unknown result, or only those that are new or worse."""


class Production(Record, frozen=True, kw_only=True):
    """What counts as production. All entries are names or globs. A name that nothing can have, such as the namespace
    `Shop-Prod`, is an error."""

    namespaces: list[str] = msgspec.field(default_factory=lambda: ["prod", "production"])
    """Kubernetes namespaces."""
    environments: list[str] = msgspec.field(default_factory=lambda: ["prod", "production"])
    """Deployment environments."""
    images: list[str] = []
    """Images that may run in production, such as `ghcr.io/my-org/*`. They count as first-party images. If you build no
    images, set `[]`. In that case, also remove any comment that `auditor init` wrote on the same line."""
    clusters: list[str] = []
    """Kubernetes clusters. Empty for all."""
    repositories: list[str] = []
    """Repositories to evaluate. If empty, every repository in `sources` is evaluated. A repository that only a glob
    selects is not required to have pipelines."""
    branches: list[str] = []
    """Production branches in addition to the default branch."""
    secrets: list[str] = msgspec.field(default_factory=lambda: ["PROD_*", "COSIGN_*"])
    """Secrets that give access to production or sign production images. You do not need to list the secrets that a
    production deployment uses."""
    values: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Values files with which charts are installed, such as `apps/values-eu.yaml`, relative to the folder of the
    configuration. Each file gives one installation of the chart that contains it. They replace the guess from file
    names for charts that no job or delivery installs."""
    jobs: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Jobs that change production, whatever their target is named: `PIPELINE/JOB` or `REPOSITORY#PIPELINE/JOB`.
    If a job's ID contains a part in parentheses, such as `(push)`, you can omit that part. Prefer `services`,
    because an entry there also ends the guesses about other jobs."""
    excluded_jobs: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Jobs that do not change production. You cannot exclude a job if `scope.production` lists its target or one of its
    credentials. Prefer `services`, and use this key for the open questions that remain."""


class Stage(Record, frozen=True, kw_only=True):
    """What counts as staging. All entries are names or globs."""

    namespaces: list[str] = msgspec.field(default_factory=lambda: ["stage", "staging"])
    """Kubernetes namespaces."""
    environments: list[str] = msgspec.field(default_factory=lambda: ["stage", "staging"])
    """Deployment environments."""


class ServiceEntry(Record, frozen=True, kw_only=True):
    """One service, or everything that deploys a repository to production. The entry of a service has a key such as
    `my-org/shop:api`, and accepts only `path`, `images` and `production`. That of a repository needs `jobs`,
    `deployed_by` or both, or else `production: false`. An entry cannot hide a workload in production, a job that uses a
    production environment or credential, or a deployment that GitHub has recorded."""

    path: str = ""
    """Folder of a service in its repository, such as `services/api`, or `.` for the root. The migrations in this folder
    belong to the service."""
    jobs: list[str] = []
    """All jobs of the repository that change production, written as in `scope.production.jobs`. Write `[]` if there are
    none."""
    deployed_by: str = ""
    """Name of a system that deploys the repository and that `auditor` does not read, such as `Vercel`."""
    branch: str = ""
    """Branch that this system deploys. Without `branch` and `tags`, it deploys the default branch."""
    tags: str | list[str] = []
    """Tags that this system deploys, such as `v*`. As in GitHub's rulesets, `*` does not match a slash."""
    environment: str = ""
    """Name or glob of the production environment in the deployment records that this system writes on GitHub."""
    process: Process | msgspec.UnsetType = msgspec.UNSET
    """Process of this service, if it differs from the top-level `process`."""
    images: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Images of the service, without tags, such as `ghcr.io/my-org/shop`. Set this if the files do not show which
    workloads belong to the service. Write `[]` if it has no first-party images. Images that the files show still count."""
    namespaces: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Production namespaces in which the service runs. Set this if the files do not show them. Namespaces that the files
    show still count."""
    production: bool | msgspec.UnsetType = msgspec.UNSET
    """`false` if nothing in the repository reaches production. It then has no production branch, and its branch rules,
    code owners and changes are not evaluated. If it deploys, or if a production job uses one of its branches or tags,
    the audit reports this. For one service, `false` removes its assumed row. The entry can have no other key."""

    @property
    def tag_patterns(self) -> list[str]:
        """Return `tags` as a list."""
        return [self.tags] if isinstance(self.tags, str) else self.tags


class SignerSpec(Record, frozen=True, kw_only=True):
    """A trusted signer: either a `public_key`, or a keyless identity with `issuer` and `identity`."""

    name: str
    """Name of the signer, for reports and `builders`."""
    public_key: str = ""
    """Path of a PEM file with the public key."""
    issuer: str = ""
    """Issuer of the keyless identity, as text or as an anchored regular expression."""
    identity: str = ""
    """Keyless identity, such as the URL of a workflow, as text or as an anchored regular expression."""


class BuilderSpec(Record, frozen=True, kw_only=True):
    """A trusted builder, with optional requirements for its provenance."""

    id: str
    """Builder ID (`builder.id`) in the provenance. For releases from tags, it can end with `*`, as in `@refs/tags/v*`."""
    signers: list[str] = []
    """Names of the `signers` that sign the provenance. By default, any trusted signer is accepted."""
    build_types: list[str] = []
    """Accepted build types (`buildType`). Empty for all."""


class LeaversFile(Record, frozen=True, kw_only=True):
    """A CSV file with the people who have left. It can be in UTF-8, UTF-16 or Windows-1252, and separated by commas,
    semicolons, tabs or vertical bars. A last day in the past always counts, even if the row has the status `active`.
    A row that is not understood gives an unknown result."""

    path: str
    """Path, relative to `auditor.yaml`."""
    date_order: Literal["DMY", "MDY", "YMD", ""] = ""
    """Order of day, month and year in dates such as `01/02/2026`. You can omit this key if the dates in the file are
    unambiguous."""
    name_column: str = ""
    """Header of the column with the login, e-mail address or name. By default, common headers are recognized."""
    date_column: str = ""
    """Header of the column with the last day. By default, common headers are recognized. If a row has several dates,
    `auditor` uses the first of these columns: `Last day`, `Termination date`, `Contract end date`."""


class CommonScope(Record, frozen=True, kw_only=True):
    """Settings that `scope` in `auditor.yaml` and in the evidence have in common."""

    production: Production = msgspec.field(default_factory=Production)
    """What counts as production."""
    stage: Stage = msgspec.field(default_factory=Stage)
    """What counts as staging."""
    signers: list[SignerSpec] = []
    """Signers that are trusted to sign images and attestations."""
    releasers: list[str] = []
    """Actors that may bypass the rules for release tags."""
    bypass_actors: list[str] = []
    """Actors that may bypass the rules of production branches."""
    machine_accounts: list[str] = []
    """Accounts that are used by programs: logins on GitHub, such as `my-org-bot`, or e-mail addresses in Git and
    gocdnext. Their approvals do not count. GitHub Apps and service accounts of gocdnext are recognized without this
    setting."""
    people: dict[str, list[str]] = {}
    """All accounts of each person, by the person's name. List logins on GitHub, e-mail addresses in Git and gocdnext,
    and user names in clusters. Also list the machine accounts, Apps (`NAME[bot]`) and deploy keys (`deploy-key:TITLE`)
    that the person can use. A service account of gocdnext is `NAME@service-account`. You can list the same machine
    account for several people. Each of these people then has the account's permissions, but `auditor` does not
    attribute the account's activity to any of them. A deploy key that is not listed belongs to the person who added it.
    Machine accounts and Apps that are not listed belong to no one."""
    credentials: dict[str, str] | msgspec.UnsetType = msgspec.UNSET
    """The GitHub account behind each secret, by the secret's name. Write a login, `NAME[bot]` for an App, or
    `deploy-key:TITLE`. Everyone who can read the secret has the permissions of this account. An entry applies to the
    secrets with this name in all repositories. If a step approves, merges or pushes with a secret that is not listed
    here, `auditor` cannot count the people that a change needs."""
    trusted_owners: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Third parties whose unpinned code may run in production jobs. Each entry is an owner on GitHub, an owner in a
    registry, or a download host. You can use globs. By default, the large cloud providers, Docker, Helm and Sigstore
    are trusted. Your list replaces this default. The makers of GitHub Actions and gocdnext are always trusted. If a
    production job runs unpinned code from anyone else, the number of people that a change needs is unknown."""
    deployers: list[str] = []
    """Accounts that deploy to production clusters: `NAMESPACE/NAME` for a ServiceAccount, the name of a user, or
    `group:NAME`. By default, `auditor` evaluates the ServiceAccounts that pipelines appear to use."""
    hotfix_labels: list[str] = msgspec.field(default_factory=lambda: ["hotfix"])
    """Pull request labels that may reduce the number of required approvals."""


class RunningScope(Record, frozen=True, kw_only=True):
    """What the running clusters show about production."""

    namespaces: list[str] = []
    """The production namespaces that exist in a cluster."""
    added: list[str] = []
    """The namespaces that are production only because they run a first-party image."""
    absent: list[str] = []
    """The usual names, such as `production`, that no cluster has and no job deploys to."""
    other_stages: list[str] = []
    """The namespaces that run a first-party image, but that are staging or named after another environment."""
    unlisted: list[str] = []
    """The other namespaces that run a first-party image, but that `scope.production.namespaces` omits."""
    images: list[str] = []
    """Patterns for the first-party images that run. Empty if `scope.production.images` is set."""
    has_verified_publishers: bool | msgspec.UnsetType = msgspec.UNSET
    """True if admission policies name the publishers in `images`. The address of another image then does not make it
    first-party."""
    other_publishers: list[str] = []
    """Patterns for the images of unknown publishers, the most used first. They count as third-party. Empty if
    `scope.production.images` is set."""
    unlisted_publishers: list[str] = []
    """Patterns for the images that `scope.production.images` omits, although their address has the name of your
    organization, or the registry of a cloud account."""
    registries: list[str] = []
    """The registries of the first-party images in production."""
    hubs: list[str] = []
    """The clusters that deploy to other clusters, and run no first-party image in production. They are not production."""
    contexts: list[str] = []
    """The values of `--context` that `auditor.yaml` does not contain."""

    @property
    def needs_images(self) -> bool:
        """Return whether no production namespace was found, and only the first-party images could show one."""
        return not (self.namespaces or self.images) and bool(self.other_publishers)


class Scope(CommonScope, frozen=True, kw_only=True):
    """The configured scope."""

    builders: list[str] = []
    """Builder IDs of trusted builders."""
    builder_rules: list[BuilderSpec] = []
    """Builders in `builders` that have additional requirements."""
    organization: str = ORGANIZATION
    """Name of the organization."""
    places: dict[str, At] = {}
    """Location of each setting, by its path (`production.namespaces`). The paths of the top-level keys are `process`,
    `services`, `services.NAME` and `services.NAME#JOB`."""
    standard_authors: list[str] | msgspec.UnsetType = msgspec.UNSET
    """`changes.standard`. Missing if it is empty."""
    built_images: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Images that a folder without `auditor.yaml` builds. `*/NAME` if a variable sets the account."""
    has_leavers: bool | msgspec.UnsetType = msgspec.UNSET
    """`true` if `leavers` or `leavers_file` is set. Missing otherwise."""
    tools: dict[str, str] | msgspec.UnsetType = msgspec.UNSET
    """Each file with descriptions of `tools`, with a hash of these descriptions. Missing if there are none."""
    services: dict[str, ServiceEntry] | msgspec.UnsetType = msgspec.UNSET
    """The entries of repositories in `services`. Missing if there are none."""
    named_services: dict[str, dict[str, ServiceEntry]] | msgspec.UnsetType = msgspec.UNSET
    """The entries of single services in `services`: repository in lowercase -> name -> entry. Missing if there are none."""
    process: Process | msgspec.UnsetType = msgspec.UNSET
    """`process`. Missing if it is not set."""
    running: RunningScope | msgspec.UnsetType = msgspec.UNSET
    """What the running clusters show. Missing if none was read."""

    @property
    def running_images(self) -> list[str]:
        """Return the patterns of the first-party images that only the running clusters identify."""
        return self.running.images if self.running else []


class DeclaredTool(Record, frozen=True, kw_only=True):
    """A description under `tools`, as collectors receive it."""

    file: str
    line: int = 0
    lines: tuple[tuple[str, int], ...] = ()
    """Each subcommand and action with its line."""
    description: str
    """The checked description as JSON."""


class Selection(Record, frozen=True, kw_only=True):
    """Which controls are evaluated. All entries except `parameters` are control IDs or globs."""

    select: list[str] = msgspec.field(default_factory=lambda: ["*"])
    """Controls to evaluate."""
    ignore: list[str] = []
    """Controls to skip, even if `select` matches them."""
    advise: list[str] = []
    """Controls that are reported, but do not affect the exit code."""
    require: list[str] = []
    """Controls that must be evaluated. If such a control has no configured source, its result is unknown. A glob does
    not require the controls that are missing only `sources.gocdnext.url`. To require such a control, list its full
    ID."""
    parameters: dict[str, dict[str, Any]] = {}
    """Parameter values for each control, such as `duties.gate_quorum: {minimum: 3}`."""


REGISTER = "register"
"""Stands for the control in a waiver or a response about a row of the register of changes."""


class WaivedFinding(Record, frozen=True, kw_only=True):
    """What a waiver accepts."""

    control: str
    """ID of the control, or `register` for one change in the register of changes. Its `subject` is then the name of the
    change, such as `my-org/shop#47`, and its `items` are the accepted tests."""
    subject: str = ""
    """Resource exactly as the report prints it. A waiver for a chart covers all deployments of the chart. To cover only
    one, add its values file, as in `my-org/shop/chart (chart/values-eu.yaml)`. If several files define the same
    Kubernetes object, add a file name in the same way. For a pool in Google Cloud, add `@PROVIDER` to cover only one
    provider."""
    subjects: list[str] = []
    """Several resources, as names or globs. Brackets are literal characters."""
    authors: list[str] = []
    """Accounts or globs, such as `renovate[bot]`. The waiver covers a change only if all its contributors are listed. A
    contributor is anyone who opened the pull request, pushed to it, or wrote or co-wrote a commit. You can use this key
    with `duties.changes_reviewed`, `duties.no_direct_pushes`, `branches.small_changes` and
    `branches.conventional_titles`. Without `subject` and `subjects`, it covers all changes of these accounts."""
    approvers: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Apps, machine accounts or globs, such as `coderabbitai[bot]`, for `duties.changes_reviewed`. The waiver covers a
    change only if one of these programs approved the merged version, so it never covers a merge without an approval.
    It does not change the number of people. `subject`, `subjects` and `authors` limit it further."""
    items: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Accepted paths, actors, commands or other names, as `auditor waive` records them. A finding with another item
    fails. `role admin` also accepts `role admin: always`, but no bypass without a record. A waiver needs no `items` if
    it has `authors` or `approvers`, or if it names past changes or deployments exactly."""
    count: int | msgspec.UnsetType = msgspec.UNSET
    """Accepted number of findings that have no items, for each resource. A further finding fails."""
    amount: float | msgspec.UnsetType = msgspec.UNSET
    """Highest accepted amount, such as a share of traffic or a number of missing approvals. A higher one fails. Without
    this key, each finding with an amount fails."""


class DeclaredWaiver(WaivedFinding, frozen=True, kw_only=True):
    """An approved exception for findings of one control, with an expiry date."""

    reason: str = ""
    """Why the finding is accepted."""
    requested_by: str = ""
    """Person who requested the waiver."""
    approved_by: str = ""
    """Person who approved the waiver. It must not be the person who requested it. Both must be current people of the
    organization."""
    expires: str = ""
    """Expiry date (YYYY-MM-DD). A waiver is valid for at most one year."""


class WaiverEntry(DeclaredWaiver, frozen=True, kw_only=True):
    """An entry of `waivers`: one waiver, or several with the same reason, people and expiry date."""

    control: str = ""
    """ID of the control, or `register` for one change in the register of changes. Required without `findings`."""
    findings: list[WaivedFinding] = []
    """Several waivers that share `reason`, `requested_by`, `approved_by` and `expires`. The entry then has no other
    keys. Each of them applies, is reported and is renewed separately."""


class ConfirmedQuestion(Record, frozen=True, kw_only=True):
    """What a confirmation is about."""

    question: str
    """ID of the question exactly as the report prints it, such as `my-org/pay#ruleset/42/bypass`."""
    fingerprint: str = ""
    """Fingerprint of the question, which `auditor explain` prints. It changes if the subject of the question changes,
    such as the ref of an action. The confirmation then lapses."""
    bypass_actors: dict[str, ConfirmedWay] | msgspec.UnsetType = msgspec.UNSET
    """For a question about bypasses, the only actors that can bypass the rules. They must also be in
    `scope.bypass_actors`. If a token has read the list, each actor has its mode: `always`, `pull requests` or `unseen`.
    Otherwise, each actor has the value `possibly`."""


class DeclaredStatement(ConfirmedQuestion, frozen=True, kw_only=True):
    """One of several confirmations in an entry."""

    text: str = ""
    """What the two people attest, if the question does not show it. Reports and bundles show it before the reason."""


class DeclaredConfirmation(ConfirmedQuestion, frozen=True, kw_only=True):
    """A statement that two people have checked the safe answer to a question, with an expiry date."""

    reason: str = ""
    """What the two people have checked."""
    requested_by: str = ""
    """Person who requested the confirmation."""
    approved_by: str = ""
    """Person who approved the confirmation. It must not be the person who requested it. Both must be current people
    of the organization."""
    expires: str = ""
    """Expiry date (YYYY-MM-DD). A confirmation is valid for at most one year. If its subject can change unnoticed, such
    as a setting that the token cannot read, it is valid for at most 90 days."""


class ConfirmationEntry(DeclaredConfirmation, frozen=True, kw_only=True):
    """An entry of `confirmations`: one confirmation, or several with the same reason, people and expiry date."""

    question: str = ""
    """ID of the question exactly as the report prints it, such as `my-org/pay#ruleset/42/bypass`. Required without
    `statements`."""
    statements: list[DeclaredStatement] = []
    """Several confirmations that share `reason`, `requested_by`, `approved_by` and `expires`. The entry then has no
    other keys. Each of them lapses, is reported and is renewed separately, and has its own limit of days."""


class DeclaredResponse(Record, frozen=True, kw_only=True):
    """Management's response to a deviation. It appears in the evidence bundle, and changes no result."""

    control: str
    """ID of the control, or `register` for a deviation that only the register of changes contains."""
    subject: str = ""
    """Resource exactly as the report prints it."""
    subjects: list[str] = []
    """Several resources, as names or globs."""
    deviation: str
    """A day on which the deviation existed, or the day of the event (YYYY-MM-DD, in UTC). A bundle contains the
    response only if this day is in its period. If the same resource had two deviations, write two responses."""
    response: str
    """What management states about the deviation."""
    by: str
    """Person who responds."""
    date: str
    """Date of the response (YYYY-MM-DD)."""


class ManagementResponse(DeclaredResponse, frozen=True, kw_only=True):
    """Management's response with its location."""

    line: int = 0
    """Line in `auditor.yaml`."""


class CompanyControl(Record, frozen=True, kw_only=True):
    """One of your own controls, as your assessor knows it."""

    id: str
    """Your ID of the control, such as `CM-1`."""
    text: str
    """Your wording of the control. A bundle with `--pseudonyms` omits it."""
    controls: list[str] = []
    """IDs or globs of the controls of `auditor` that test it. Without any, the bundle shows it as not evaluated."""


class StoreSettings(Record, frozen=True, kw_only=True):
    """Where the runs of this audit are kept."""

    place: str = ""
    """Folder, relative to `auditor.yaml`, or a bucket: `s3://BUCKET/PATH`, `gs://BUCKET/PATH` or
    `az://CONTAINER/PATH`. Only a job on the default branch saves its runs there. Without this key, a run is saved only
    with `--store` or `AUDITOR_STORE`, which the workflow of `auditor init --github-workflow` sets."""
    every: str = ""
    """Interval between scheduled runs, such as `24h`. Empty if the audit has no schedule. It can be 1, 2, 3, 4, 6,
    8, 12 or 24 hours, or `7d`. You cannot make up for a missing run by backdating an audit with `--as-of`."""
    keep: str = "400d"
    """How long evidence and reports are kept, such as `400d`. Whole months are deleted. The month of the last run and
    the register of changes are always kept. All runs since the oldest access review are kept too."""
    renamed: dict[str, str] = {}
    """Renamed repositories, clusters and namespaces, as `OLD: NEW`. A renamed resource then keeps its history. It also
    keeps its waivers and baseline entries, unless the old name is still in use. The register of changes follows a
    repository on GitHub by its ID. Only if it has no ID for the old name, you must write the new name in its waivers."""
    timestamp_url: str = ""
    """URL of a timestamp authority (RFC 3161) that confirms when each run was stored. Empty for no timestamps. If a
    request fails, the run is still saved. The timestamp of the next run then covers both runs."""


class ChangeSettings(Record, frozen=True, kw_only=True):
    """How the register of changes recognizes tickets, standard changes and emergency changes."""

    ticket: str = ""
    """Regular expression for a ticket in the title, description or branch name of a change, such as `PAY-[0-9]+`."""
    standard: list[str] = []
    """Accounts or globs, such as `renovate[bot]`. A change needs no ticket if all its contributors are listed. These
    accounts also pass `duties.no_unattended_changes`. They do not count as agents, so one approval of their changes is
    enough."""
    emergency: str = ""
    """Regular expression for the title or branch name of an emergency change, such as `INC-[0-9]+`. By default, the
    title or branch name must begin with a prefix such as `hotfix/`, `[hotfix]` or `emergency:`. Labels are not read."""


class WaiverSpec(DeclaredWaiver, frozen=True, kw_only=True):
    """A waiver with its location."""

    at: At | None = None
    """Location in `auditor.yaml`."""


class ConfirmationSpec(DeclaredConfirmation, frozen=True, kw_only=True):
    """A confirmation with its location."""

    at: At | None = None
    """Location in `auditor.yaml`."""


class KnownFailure(Record, frozen=True, kw_only=True):
    """An existing finding in the baseline. It is reported separately and does not affect the exit code."""

    control: str
    """ID of the control."""
    aspect: Aspect = "design"
    """Evidence of the finding: configuration (`design`), a live system (`implementation`) or past activity
    (`operation`)."""
    subject: str
    """Resource. In the file, `.` stands for the folder of `auditor.yaml`, and `/` for the root of the repository."""
    since: str
    """Date when the finding was added (YYYY-MM-DD)."""
    findings: list[str]
    """Messages of the finding. They are compared only for findings without items, if the entry has no `count`."""
    items: list[str] | msgspec.UnsetType = msgspec.UNSET
    """Accepted paths, actors or other names. Another item is a regression."""
    count: int | msgspec.UnsetType = msgspec.UNSET
    """Accepted number of findings that have no items. A higher number is a regression."""
    amount: float | msgspec.UnsetType = msgspec.UNSET
    """Highest accepted amount. A higher one is a regression."""
    people: int | msgspec.UnsetType = msgspec.UNSET
    """For `duties.two_people_at_least`, the number of people who are enough. Only a lower number is a regression."""
    outsider_paths: int | msgspec.UnsetType = msgspec.UNSET
    """For this control, the number of paths that need no person with write access. A higher number is a regression."""

    @property
    def key(self) -> Key:
        """Return what identifies a result in every report: control, aspect and resource."""
        return self.control, self.aspect, self.subject


class Known(KnownFailure, frozen=True, kw_only=True):
    """An existing finding with its line in the baseline."""

    line: int = 0
    """Line in the file."""


class WrittenSettings(Record, frozen=True, kw_only=True):
    """The settings as they are written in `auditor.yaml`, without its comments and without recognized secrets."""

    values: dict[str, Any]
    """The keys of the file with their values."""
    lines: dict[str, int]
    """JSON Pointer to a value (RFC 6901) -> the line of its key, or of the entry in a list."""


class Resolved(Record, frozen=True, kw_only=True):
    """The settings that the evaluation needs."""

    controls: Selection = msgspec.field(default_factory=Selection)
    """Which controls are evaluated."""
    only: list[str] = []
    """Globs of `--control`. Empty if the option is not used."""
    waivers: list[WaiverSpec] = []
    """Waivers."""
    confirmations: list[ConfirmationSpec] | msgspec.UnsetType = msgspec.UNSET
    """Confirmations. Missing if there are none."""
    fail_on: str = "high"
    """Lowest severity that fails the run."""
    fail_for: Literal["regressions"] | msgspec.UnsetType = msgspec.UNSET
    """Set if only regressions fail the run. Missing if each problem does."""
    allow_unknown: list[str] = []
    """Controls whose unknown results do not affect the exit code."""
    policies: list[str] = []
    """Folders with additional controls."""
    sha256: str = ""
    """SHA-256 of `auditor.yaml`."""
    renamed: dict[str, str] | msgspec.UnsetType = msgspec.UNSET
    """`store.renamed` and `redirected`, which waivers and the baseline follow. Missing if both are empty."""
    redirected: dict[str, str] | msgspec.UnsetType = msgspec.UNSET
    """Former name of a repository -> the name to which GitHub redirected it. Missing if there is none."""
