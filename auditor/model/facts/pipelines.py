"""Pipelines of gocdnext and GitHub Actions, as these products read them. Settings that the product ignores are treated
as missing.

A workflow of GitHub Actions has one `pipeline` for each group of events that run the same steps."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.facts.actions import (
    Attest,
    AuditRun,
    Build,
    Check,
    DigestCheck,
    Disclosure,
    Dispatch,
    IdentityToken,
    JobImage,
    Merge,
    PossibleChange,
    ProductionCredential,
    ProductionImage,
    ProductionReason,
    ProofRisk,
    Publish,
    Release,
    RunCheck,
    Scan,
    Secret,
    Sign,
    Smoke,
    TagCreation,
    Touch,
    UnknownCommand,
    Upload,
)
from auditor.model.facts.federation import CloudLogin
from auditor.model.facts.inputs import Input
from auditor.model.facts.machines import AccountUse
from auditor.model.installation import JobInstallation
from auditor.model.place import At
from auditor.model.record import Fact, Record, Remark

Cause = Literal[
    "manual", "push", "tag", "pull_request", "upstream", "schedule", "poll", "dispatch", "comment", "call", "event"
]
CiProduct = Literal["gocdnext", "GitHub Actions"]
Basis = Literal["declared", "observed", "named", "assumed"]
"""Why a job or another system counts as production."""


class PipelineFile(Fact, frozen=True, kw_only=True):
    """A file in the pipeline folder. `refused` and `ignored` are `null` if they depend on another file that could not
    be read.

    ID: `REPOSITORY/PATH`.
    """

    version: str
    """Version of gocdnext whose rules were used. `github.com` for a workflow of GitHub Actions."""
    product: CiProduct = "gocdnext"
    """CI system that reads the file."""
    pipeline: str
    """ID of the first `pipeline` in the file. Empty if none could be read."""
    generated_from: str = ""
    """Name of the file in the same folder from which this one is generated, such as `triage.md` for
    `triage.lock.yml`. Empty if there is none."""
    refused: list[Remark] | None
    """Reasons why the product rejects the file."""
    ignored: list[Remark] | None
    """Settings that the product accepts, but that have no effect."""
    refused_if_read_only: list[Remark] | UnsetType = UNSET
    """Further reasons why GitHub rejects the file if the default token of the repository can only read. Missing if there
    are none."""
    audits: list[AuditRun] | UnsetType = UNSET
    """Steps that run `auditor check` or `auditor audit`. Missing if there are none."""
    certain_checks: list[str] | UnsetType = UNSET
    """Status checks that a workflow reports for each pull request to the default branch: no filter or condition can skip
    their jobs, and their names are literal. Missing if there are none, and for gocdnext."""
    path_filter: At | UnsetType = UNSET
    """The trigger with `paths` or `paths-ignore`, if a workflow starts only for pull requests that change certain files.
    Its status checks never report for the others."""
    skipped_deployments: list[Remark] | UnsetType = UNSET
    """Jobs of GitHub Actions that seem to deploy production or push an image, but run for no event of the workflow. Each
    message is a sentence with the reason. Missing if there are none."""


class Start(Record, frozen=True, kw_only=True):
    """A trigger of a pipeline."""

    cause: Cause | None
    """Event that starts the pipeline. `upstream`: the end of another pipeline; `dispatch`: a request to GitHub's API,
    which may come from another repository; `comment`: a comment or review on an issue or pull request; `call`: other
    workflows, none of which was read; `event`: any other event of GitHub. `null` if it is unclear whether the event
    applies, because the pipeline specifies a Git URL that could not be compared with the URL of this repository."""
    event: str = ""
    """Name of the event in GitHub Actions, such as `pull_request_target`."""
    branches: list[str] = []
    """Branches. Empty for the default branch, or if the event does not depend on a branch."""
    ignored_branches: list[str] | UnsetType = UNSET
    """For pull requests in GitHub Actions: the patterns in `branches-ignore`. Missing if there are none."""
    paths: list[str] = []
    """Files or folders whose changes start the pipeline. Empty for all."""
    tags: list[str] | UnsetType = UNSET
    """For `tag` in GitHub Actions: patterns of the tags. `!` excludes tags. Missing if a condition may select among them."""
    source: str = ""
    """For `upstream`: name of the other pipeline."""
    source_branches: list[str] | UnsetType = UNSET
    """For `workflow_run`: patterns of the branches of the other workflow. `!` excludes branches. Missing for all."""
    follows_push: bool | UnsetType = UNSET
    """For `workflow_run`: whether a push to a branch starts the other workflow, and no condition selects other runs."""
    types: list[str] = []
    """For `repository_dispatch`: the event types, or `*` for all. For pull requests: `closed` if no other activity
    starts the pipeline. Empty if they were not recorded."""
    sender: str = ""
    """ID of the job that starts the pipeline with a dispatch. `cause` is then `manual` if only people start that job,
    `null` if this is unknown, and otherwise `dispatch`. An uncertain dispatch after a push, tag or schedule has a gap for
    this field instead."""
    sender_cause: str = ""
    """The `cause` that starts the sender, such as `push`. Empty if there is no sender."""
    at: At


class Notification(Record, frozen=True, kw_only=True):
    """A notification about a run."""

    on: str
    """When it is sent: `failure`, `success`, `always` or `canceled`."""
    plugin: str
    """Name of the plugin, such as `slack`."""
    at: At


class Pipeline(Fact, frozen=True, kw_only=True):
    """A pipeline.

    ID: `REPOSITORY#PIPELINE`. For GitHub Actions, `PIPELINE` is the file name of the workflow. If its events run different
    steps, they follow in parentheses: `ci.yml (push)`.
    """

    product: CiProduct = "gocdnext"
    """CI system that runs the pipeline."""
    name: str
    """Name of the pipeline."""
    title: str = ""
    """`name` in the file of a workflow. Empty if it was not recorded."""
    file: str
    """ID of the `pipeline_file`."""
    starts: list[Start] | None
    """Triggers. Every pipeline can also be started manually."""
    stages: list[str]
    """Names of the stages."""
    notifications: list[Notification] | None
    """Notifications. `null` if the file contains none, because the settings of the project on the server apply then."""


class Job(Fact, frozen=True, kw_only=True):
    """A job. Approval gates are jobs too, and so are notifications (`_notify_0`). The lists of actions contain
    everything that the plugin, the script and the settings of the job do, including the defaults of the plugin.

    ID: `REPOSITORY#PIPELINE/JOB`. For a job of a called workflow, `JOB` is `CALLING_JOB/CALLED_JOB`.
    """

    product: CiProduct = "gocdnext"
    """CI system that runs the job."""
    pipeline: str
    """ID of the `pipeline`."""
    name: str
    """Name of the job."""
    check: str = ""
    """Name of the check that the job reports on GitHub. Empty for the default of the product."""
    runs_request_code: bool | None = True
    """Whether the job can run code from an unreviewed pull request, if a pull request starts it. `null` if
    unknown, or if the unknown output of a script determines whether a pull request starts it."""
    fetches_request_code: bool = True
    """Whether a step may check out or insert code from a pull request. If not, the job runs such code only for events
    that use the merge commit, such as `pull_request`."""
    has_dispatched_request: bool | UnsetType = UNSET
    """`true` if it checks out a pull request that a dispatch or a manual start selects. Missing otherwise."""
    has_upstream_files: bool | UnsetType = UNSET
    """`true` if it extracts an artifact of the run that started it (`workflow_run`) into its workspace. Missing otherwise."""
    excludes_forks: bool = False
    """Whether its condition excludes pull requests from forks and comments by people without write access."""
    closed_events: list[str] | UnsetType = UNSET
    """Events of the workflow for which a condition skips the job if a person without write access causes them.
    `workflow_dispatch` if the job is skipped for a new branch. Missing if there are none."""
    excluded_branches: list[str] = []
    """Branches that a `push` trigger of the pipeline names, but for which a condition skips the job."""
    selected_branches: list[str] | UnsetType = UNSET
    """For a `push` trigger of all branches: the only branches that the condition of the job allows. Missing if it does not
    name them, or names only the default branch."""
    source_branches: list[str] | UnsetType = UNSET
    """For `workflow_run`: patterns of the branches of the other workflow that its conditions allow. Missing for all."""
    needs_release: bool | UnsetType = UNSET
    """`true` if the job changes other systems only after an earlier job has created a release. Missing otherwise."""
    without_release: list[At] | UnsetType = UNSET
    """Commands that run even if release-please, in this job or an earlier one, creates no release. Missing if empty."""
    possibly_without_release: list[At] | UnsetType = UNSET
    """Commands for which the files do not show whether they require such a release. Missing if empty."""
    token_writes: list[str] = []
    """Permissions with write access that the `GITHUB_TOKEN` of the job has, such as `contents`. `*`: all permissions;
    `default`: the workflow does not define `permissions`. Empty for gocdnext."""
    stage: str
    """Stage of the job."""
    needs: list[str]
    """IDs of the jobs in `needs`."""
    after: list[str]
    """IDs of all jobs and gates that must succeed before this job starts."""
    ignored_failures: list[str] = []
    """IDs of the earlier jobs whose failure neither prevents this job nor makes it fail. Empty for gocdnext."""
    tolerated_jobs: list[str] | UnsetType = UNSET
    """IDs of the earlier jobs after whose failure this job can start. Missing if there are none, and for gocdnext."""
    gates: list[str] | None
    """IDs of the approval gates in `after`. Also the environment of a job in GitHub Actions, and the review of the
    pull request with which it changes production. `null` if their rules are unknown."""
    approved: bool | None = False
    """Always `false`, except for jobs of GitHub Actions that do not change production: `null` if the protection rules of
    an environment are unknown, so that someone may approve each run."""
    notification: bool
    """Whether the job only sends a notification. Such jobs do not wait for approval gates."""
    plugin: str
    """Name of the plugin, such as `buildx`. Empty if there is none."""
    environment: str
    """Deployment environment. Empty if there is none."""
    unknown_environment: bool = False
    """Whether the job may have an environment that the files do not show. Always `false` for gocdnext."""
    preview_environment: bool | UnsetType = UNSET
    """`true` if the name of the environment contains the number of the pull request, so that it has no reviewers and no
    secrets of its own. Missing otherwise."""
    target_key: str | UnsetType = UNSET
    """The key of the matrix that names the stage of a job without an environment. Missing if there is none."""
    other_options: list[str] | UnsetType = UNSET
    """Options of a manual start, such as `staging`, with which the job does not change production. Missing if there are
    none."""
    target_input: str = ""
    """Input of the called workflow or manual start that contains the deployment target, such as `environment`. Empty if
    the job has an environment, or if there is no such input."""
    cluster: str
    """Registered cluster that the job has access to. Empty if there is none."""
    docker: bool
    """Whether the job has access to Docker."""
    isolated: str
    """Agent profile that the job requires. In GitHub Actions, the called workflow of another repository that contains the
    job, as in `uses`. Empty if there is none."""
    images: list[JobImage]
    """Images that the job runs."""
    inputs: list[Input] | UnsetType = UNSET
    """Everything that determines what the job does, other than the files of its own commit. Missing if there is nothing."""
    packages: list[str] | UnsetType = UNSET
    """Packages of npm and PyPI that the job or its Dockerfile installs without a lock file or a hash. `*` stands for those
    in a file that cannot be read. Missing if none are known."""
    dockerfiles: list[str] | UnsetType = UNSET
    """The Dockerfiles of the images that it pushes or deploys, unless their names or tags are for another
    stage. Each is listed as `./PATH`, and as `./PATH#TARGET` if it is known which target the build selects. `*` stands
    for a variable. Missing if none are known."""
    runner: list[str] | UnsetType = UNSET
    """Labels of the runner in `runs-on`, and `group:NAME` for its group. Missing for gocdnext and for calls."""
    runner_access: bool | UnsetType = UNSET
    """`true` if the job changes other systems from a self-hosted runner, with neither a key nor an OIDC token. Missing
    otherwise."""
    writes_cache: bool | UnsetType = UNSET
    """`true` if a run of the job can write the caches of the default branch. Missing otherwise."""
    outsiders_write_cache: bool | UnsetType = UNSET
    """`true` if this includes the runs that people without write access cause. Missing otherwise."""
    secrets: list[Secret]
    """Secrets that the job receives."""
    all_secrets: Secret | UnsetType = UNSET
    """Where the job receives every secret that is available to it. Its `name` is `toJSON(secrets)`, or `secrets: inherit`
    for a called workflow that was not read. Missing otherwise."""
    production_credentials: list[ProductionCredential] | UnsetType = UNSET
    """Its secrets and cloud roles with which this or another job changes production. Missing if there are none."""
    accounts: list[AccountUse] | UnsetType = UNSET
    """Its credentials for accounts on GitHub, and what its steps do with them. Missing if there are none, and for
    gocdnext."""
    id_tokens: list[IdentityToken] = []
    """OIDC tokens that the job receives."""
    cloud_logins: list[CloudLogin] = []
    """Steps that log in to a cloud with an OIDC token. Empty for gocdnext."""
    environment_subject: str | UnsetType = UNSET
    """The subject (`sub`) that its OIDC token has in an environment `FILL_IN_NAME`. Missing if the job uses no cloud, or
    if the format of the repository was not read."""
    chained_roles: list[CloudLogin] | UnsetType = UNSET
    """Roles and service accounts that the job assumes with an earlier role or a key. Missing if there are none."""
    touches: list[Touch] | None
    """Deployments, migrations and other actions on external systems."""
    basis: Basis | UnsetType = UNSET
    """Why the job counts as production. `declared`: `auditor.yaml` lists it; `observed`: a deployment record shows it;
    `named`: its environment or target names production; `assumed`: `auditor` guesses it. Missing for other jobs."""
    unlisted: ProductionReason | UnsetType = UNSET
    """The result for a job that would count or have a question, but that the entry of its repository in `services` does
    not list. It only explains the other fields. Missing for other jobs."""
    possible_changes: list[PossibleChange] | UnsetType = UNSET
    """What the job can do if `touches` is `null` because of unknown commands or an unread workflow, according to their
    names and credentials. `images`: deploy an image that no known job builds; `unread`: wait for approval gates that its
    file does not show. Missing if it can do anything. If `touches` is known, only a job with an open question has
    this field."""
    possible_release: Remark | UnsetType = UNSET
    """An unread command or workflow that can reach a registry, although nothing shows that it pushes an image. Missing
    if there is none, and for gocdnext."""
    possible_images: list[str] | UnsetType = UNSET
    """Whole names of images that the job passes to such a workflow. In a called workflow, the name from which a step
    computes the tags that the job pushes. Missing if there are none."""
    builds: list[Build] | None
    """Image builds."""
    publishes: list[Publish] | None
    """Images that the job publishes."""
    production_images: list[ProductionImage] | UnsetType = UNSET
    """The pushed images that a production workload or chart runs, in any audited repository. Missing if none is known."""
    scans: list[Scan] | None
    """Security scans."""
    signs: list[Sign] | None
    """Image signatures that the job creates."""
    attests: list[Attest] | None
    """Attestations that the job creates."""
    proof_risks: list[ProofRisk] | UnsetType = UNSET
    """Unknown variables of cosign, deletions in registries, and scripts that cannot be parsed. Missing if there are none."""
    tag_creations: list[TagCreation] | None
    """Git tags and releases that the job creates."""
    run_checks: list[RunCheck] | None
    """Checks that other pipelines have run successfully."""
    digest_checks: list[DigestCheck] | None
    """Comparisons of image digests."""
    checks: list[Check] | None
    """Quality checks, including scans and builds."""
    unread_tasks: list[str] | UnsetType = UNSET
    """Names of tasks of build tools, and of scripts in containers, whose definitions were not read. They can run
    further checks. Missing if there are none."""
    releases: list[Release] | None = []
    """Helm charts that the job installs or upgrades."""
    installations: list[JobInstallation] | UnsetType = UNSET
    """The values with which the job installs charts. Only the collector `helm` gets them. The evidence omits this field,
    because values can be secrets."""
    uploads: list[Upload] | None = []
    """Other artifacts that the job publishes."""
    smokes: list[Smoke] | None = []
    """Smoke tests after a deployment."""
    disclosures: list[Disclosure] | None = []
    """Secrets that other users or readers of logs can see."""
    dispatches: list[Dispatch] = []
    """Workflows that the job is known to start."""
    dispatch_targets: list[Touch] | UnsetType = UNSET
    """What the dispatches at the same locations change, according to names or `auditor.yaml`. An entry counts only if
    the receiving workflow is not read. Missing if nothing shows a stage."""
    merges: list[Merge] = []
    """Known approvals and merges of pull requests by the job."""
    authentication: Literal["none", "secret", "identity", "kubeconfig", "token", "in_cluster"] | None = "none"
    """How the job authenticates when it changes external systems. `none`: it changes none; `secret`: with a secret;
    `identity`: with an OIDC token; `kubeconfig`, `token`, `in_cluster`: with the credentials that the server has for
    the cluster; in GitHub Actions, `token` is the `GITHUB_TOKEN`. `null` if only the server or the agent has this information.
    For a production job, the keys of other stages do not count."""
    unread: list[UnknownCommand] = []
    """Commands whose effect cannot be determined from the files, such as a variable that is used as a command."""


class Gate(Fact, frozen=True, kw_only=True):
    """An approval gate. In GitHub Actions, this is an environment with required reviewers, as it is on GitHub, or the
    review of a pull request that changes production. A gate of gocdnext without `approvers` and `groups` can be approved by
    every maintainer.

    ID: `REPOSITORY#PIPELINE/JOB`, `REPOSITORY#environments/NAME` for an environment on GitHub, or
    `REPOSITORY#PIPELINE/JOB#pull-request` for the pull request of a job.
    """

    product: CiProduct = "gocdnext"
    """CI system that waits for the approval."""
    pipeline: str
    """ID of the `pipeline`. Empty for an environment, because several pipelines can use it."""
    name: str
    """Name of the job or environment. For a pull request, `REPOSITORY@BRANCH`."""
    pull_request: bool = False
    """Whether the gate is the review of a pull request. It protects the change of production, but not the job."""
    code_owners: bool | None = False
    """Whether code owners must approve the pull request. They are then in `approvers` and `groups`. `null` if they are
    unknown."""
    required: int | None
    """Number of required approvals, unless a label changes it."""
    approvers: list[str]
    """Users who can approve."""
    has_subjects: bool | UnsetType = UNSET
    """Whether `approvers` has entries `sub:PROVIDER:SUBJECT`, which gocdnext matches only with this identity. Missing if
    it has none."""
    groups: list[str]
    """Groups that can approve. An empty name stands for a group without members."""
    author_excluded: bool | None
    """Whether the author of a change cannot approve it. On GitHub, this is the person who started the run ("Prevent
    self-review"). In gocdnext, this depends on the members of the groups: `null` if the server was not read."""
    approving_authors: list[Remark] = []
    """People who write changes and can approve on the gocdnext server, as in `server_gate.authors`."""
    author_exclusion: str
    """Setting in the file: `honoured` if it is effective, `not honoured` if this version ignores it. Empty if there is
    none."""
    timeout: str
    """Timeout as written, such as `72h`."""


class QuorumOverride(Fact, frozen=True, kw_only=True):
    """A pull request label that changes the number of required approvals of a gate.

    ID: `GATE#LABEL`.
    """

    gate: str
    """ID of the `gate`."""
    label: str
    """Label in lower case."""
    quorum: int | None
    """Number of required approvals with this label."""
    base: int | None
    """Number of required approvals without a label."""
    applies: bool | None
    """Whether the label can have an effect. gocdnext reads labels only if a pull request starts the pipeline."""


def is_untrusted(pipeline: Pipeline) -> bool:
    """Return whether a pull request or a comment can start a pipeline."""
    return any(start.cause in {"pull_request", "comment"} for start in pipeline.starts or ())
