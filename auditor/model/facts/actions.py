"""Records that describe what a `job` does."""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.place import At
from auditor.model.record import Record, Remark


class Trace(Record, frozen=True, kw_only=True):
    """The origin of an image reference or digest."""

    kind: Literal[
        "build", "check", "promotion", "artifact", "literal", "tag", "input", "unresolved", "other", "none", "unknown"
    ]
    """Type of origin. `build`: output of a job that builds the image; `check`: output of a job that compares the digest
    with the released one; `promotion`: output of a job that copies the image; `artifact`: a file from another job or
    pipeline; `literal`: a digest in the pipeline file or in a file that it applies; `tag`: a tag, which can be moved; `input`: a variable that is
    set outside the pipeline file; `unresolved`: an expression that the CI system does not resolve; `none`: there is no
    value; `unknown`: an output or file of a program, action, workflow or run that was not read."""
    job: str = ""
    """ID of the job that provides the value. Empty if there is none."""
    text: str = ""
    """Value as written."""
    digest_of: tuple[str, ...] | UnsetType = UNSET
    """Names under which the step that provides a digest has pushed this image. Missing if they are unknown, or if the
    value can be the digest of one of several images."""


class JobImage(Record, frozen=True, kw_only=True):
    """An image that a job runs."""

    reference: str
    """Image reference as written."""
    name: str
    """Image name without tag and digest. For a plugin, its short name, such as `buildx`."""
    tag: str
    """Tag. Empty if there is none."""
    digest: str
    """Digest. Empty if the image is referenced only by tag."""
    role: str
    """`plugin`, `image` (the container of the job), `service`, `action` (an action of GitHub Actions) or `workflow` (a
    called workflow). For the last two, `tag` is a branch or tag, and `digest` the commit that the reference or a lockfile
    specifies."""
    immutable_release: list[At] = []
    """For an action or workflow: the response of GitHub which shows that `tag` belongs to an immutable release. Empty
    if the release is mutable or was not read."""
    at: At


class Secret(Record, frozen=True, kw_only=True):
    """A secret that a job receives."""

    name: str
    """Name of the secret."""
    named: bool = True
    """Whether the job uses the secret: a command, an input or a variable refers to it."""
    renamed: bool | UnsetType = UNSET
    """`true` if the calling job passes the secret under another name, so that it is not the secret of an environment."""
    setting: bool | UnsetType = UNSET
    """`true` if the name indicates a setting or a chat webhook."""
    platform_key: bool | UnsetType = UNSET
    """`true` if only the variable or input that receives the secret shows that it is the key of a platform."""
    github_token: bool | UnsetType = UNSET
    """`true` if the job passes it in a variable or input for a token for GitHub, such as `GH_TOKEN`."""
    side_branch: str | UnsetType = UNSET
    """Pattern of side branches, such as `qa` or `**`, whose pushes also get this secret. Missing if none is known."""
    at: At


class Credential(Record, frozen=True, kw_only=True):
    """A secret or cloud role that reaches a step which changes an external system."""

    kind: Literal["key", "secret", "role"]
    """`key`: a stored secret with which the step may authenticate; `secret`: another one, such as a password of the
    application; `role`: a cloud role that the job assumes with its OIDC token."""
    name: str
    """Name of the secret, or the role as written."""
    platform: str = ""
    """Platform of a key, such as `aws`, `kubernetes` or `ssh`, or `secret manager` for a `secret` that is the token of
    one. `possible key`: a `secret` that an unread workflow or command receives beside an OIDC token. `application`: an
    API key that the step only passes to the application; `possibly application` if its command was not read.
    Empty if it is not known."""
    at: At


class ProductionCredential(Record, frozen=True, kw_only=True):
    """A secret or cloud role that a job receives, and with which a job of the same repository changes production."""

    kind: Literal["secret", "role"]
    """Type of credential."""
    name: str
    """Name of the secret, or the role as written."""
    used_by: str
    """ID of a `job` that changes production with it."""
    authenticates: bool = True
    """Whether that job may log in with it. `false` for the secrets of the application."""
    for_other_stage: bool | UnsetType = UNSET
    """`true` if the job runs the same tool as production, with arguments that name another stage."""
    for_application: bool | UnsetType = UNSET
    """`true` for an API key that all deployments only pass to the application. Missing otherwise."""
    indirect: Literal["image", "secrets"] | UnsetType = UNSET
    """What the secret gives access to, if no job deploys with it. `image`: `used_by` publishes an image for production
    with it; `secrets`: it is the token of a secret manager. Missing otherwise."""
    through: Literal["job", "workflow", "context", "inherit"] = "job"
    """How the job receives it. `job`: the job refers to it; `workflow`: it is only in `env` of the workflow; `context`:
    with `toJSON(secrets)`; `inherit`: with `secrets: inherit`, for a called workflow that was not read."""
    same: bool | None = True
    """Always `true`, or `null` if the production environment may have another value with this name, or if it is unknown
    whether `used_by` changes production with it."""
    at: At


class ImageSetting(Record, frozen=True, kw_only=True):
    """A setting that determines which image a deployment runs."""

    key: str
    """Name of the setting, such as `image.digest`, or of the image in a manifest."""
    form: Literal["tag", "digest", "reference"]
    """What the value contains. `reference` is a complete image reference with a tag or digest."""
    trace: Trace
    """Origin of the value."""
    why: str = ""
    """Reason why the setting does not determine the image. Empty if there is none."""
    in_compose_file: bool | UnsetType = UNSET
    """`true` if Docker Compose starts this image. Missing otherwise, and if the image is unknown."""
    committed: Literal["unchanged", "after_unread_code"] | UnsetType = UNSET
    """Set if a manifest, kustomization or values file in the repository contains the digest. `after_unread_code`: the
    job first runs code that was not read, which can replace the digest."""
    at: At


class Commit(Record, frozen=True, kw_only=True):
    """A change of manifests in a Git repository, which Argo CD or Flux deploys."""

    repository: str
    """`OWNER/NAME`, as written. Empty for the repository of the job."""
    branch: str
    """Branch that receives the change. Empty for the default branch."""
    files: list[str] = []
    """Changed files, relative to the repository. Empty if the job does not show them."""
    way: Literal["push", "pull request"]
    """How the change reaches the branch."""
    new_branch: bool = False
    """Whether the job pushes to another branch than the one that it checked out."""
    skips_review: Literal["", "approval", "bypass"] = ""
    """How the pipeline avoids the review of the pull request, as in `merges`. Empty if it does not."""
    needs_review: bool | UnsetType = UNSET
    """Whether the rules of the branch keep the token of the job from changing production without a review. Missing for a
    push, and if the rules were not read."""
    on_gitlab: bool | UnsetType = UNSET
    """`true` for a merge request on GitLab, whose approval rules are not read. Missing otherwise."""


UnknownRun = Literal["", "hidden", "push", "containers", "deployment"]


class UnknownCommand(Remark, frozen=True, kw_only=True):
    """A command, action or plugin whose effect cannot be determined from the files."""

    command: str = ""
    """Its name or outline: the program with its subcommand, options and references. `…` stands for the literals that
    have no meaning for a control. A short hash follows an unknown subcommand or path, as in `…#c0ff`."""
    hash: str = ""
    """Hash of the whole text, so that a confirmation lapses if an omitted literal changes. Empty if nothing is omitted."""
    runs: UnknownRun = ""
    """What else is known: it runs commands whose text is `hidden`, a `push` of images, `containers` at an unknown
    target, or a `deployment` in another system."""
    has_database_login: bool | UnsetType = UNSET
    """`true` if it gets a secret for a database. Missing otherwise."""

    @property
    def known(self) -> str:
        """Return what the fingerprint of a question about this command covers."""
        return f"{self.command} {self.hash}" if self.hash else self.command


class Merge(Record, frozen=True, kw_only=True):
    """An action that gets a pull request merged without a review by a person."""

    how: Literal["approval", "bypass"]
    """`approval`: the job approves the pull request; `bypass`: it merges without waiting for required approvals."""
    repository: str = ""
    """`OWNER/NAME`. Empty if the command does not name another repository."""
    at: At


class DispatchValue(Record, frozen=True, kw_only=True):
    """An input, or a value in the payload, that is computed when the job runs."""

    name: str
    """Name of the input, or the innermost key in the payload."""
    trace: Trace
    """Origin of the value."""


class Dispatch(Record, frozen=True, kw_only=True):
    """A request that starts a workflow of GitHub Actions."""

    repository: str
    """`OWNER/NAME`, as written. Empty for the repository of the job. Contains `$` if it is unknown."""
    event: Literal["repository_dispatch", "workflow_dispatch"]
    """Event that the workflow receives."""
    name: str
    """Event type, or the file name, name or number of the workflow. Contains `$` if it is unknown."""
    environment: str = ""
    """Value or name in the request that indicates an environment. Empty if there is none."""
    values: list[DispatchValue] = []
    """Values that can contain a digest."""
    at: At


PossibleChange = Literal["change", "deploy", "images", "migrate", "unread"]
Platform = Literal["containers", "source", "task", "other"]
HOSTS = frozenset({
    "aws lambda", "cf", "cloudflare-pages", "eb", "firebase", "gcloud app", "gcloud functions", "gh-pages",
    "github-pages", "heroku", "netlify", "sam", "serverless", "sls", "vercel", "wrangler",
})  # fmt: skip
"""Tools that deploy to a platform without Kubernetes, as in policies/lib/platforms.rego."""
KUBERNETES_TOOLS = frozenset(
    {"argo-rollouts", "argocd", "flux", "gocdnext", "helm", "helmfile", "kubectl", "nais", "oc"}
)
"""Tools that deploy to Kubernetes, as in the same file."""


class Wrapper(Record, frozen=True, kw_only=True):
    """An action that runs any command of a tool. Its credentials may not be available to other steps."""

    uses: str
    """The action with its version."""
    input: str
    """Name of the input with the command."""
    has_program: bool
    """Whether the command starts with the name of the tool."""


UNLISTED_JOB = "unlisted-job"
"""`ProductionReason.rule` for a job that is not production, because an entry of `services` does not list it."""
SAME_COMMAND = "unlisted-same-command"
"""`ProductionReason.rule` for a job that is production, because it has the command and target of a listed job."""
LISTED_JOB = "job"
"""`Touch.tool` for a job that an entry of `services` lists, if none of its steps shows the change."""
ANY_PACKAGE = "*"
"""Stands for the packages in a file that cannot be read."""
PULLED_IMAGE = "an image that a platform pulls"
"""`Touch.tool` for a push that counts as a change, because no command deploys the image."""


class ProductionReason(Record, frozen=True, kw_only=True):
    """The reason why an action counts as a change of production, or why it does not."""

    rule: str
    """Name of the row in the table of "What counts as production", such as `production-word`."""
    word: str | UnsetType = UNSET
    """The word or name that decides, such as `prod`. Missing if the row needs none."""
    found_in: str | UnsetType = UNSET
    """The part of the job that decides, such as `environment`, `arguments` or `job name`. Missing if there is none."""
    may_deploy: bool | UnsetType = UNSET
    """`true` for the row `unlisted-job` if the job deploys or may deploy, and names no other stage. Missing otherwise."""
    at: At
    """Location of this part, or else of the action."""


class TimeLimit(Record, frozen=True, kw_only=True):
    """A timeout that ends a waiting command."""

    of: Literal["command", "step", "job"]
    """Where the timeout is set."""
    seconds: int
    """Length of the timeout."""
    at: At


class Touch(Record, frozen=True, kw_only=True):
    """An action on an external system, such as a deployment or a database migration."""

    verb: Literal["deploy", "rollback", "migrate", "observe", "change"]
    """Type of action. `change` is any other change; `observe` changes nothing."""
    tool: str
    """Tool, such as `helm`, `kubectl` or `argocd`. `gocdnext` stands for the job's own `deploy`, `environment` or
    `cluster` setting."""
    namespace: str | None
    """Kubernetes namespace. Empty if none is specified, `null` if it contains an unresolved variable."""
    environment: str
    """Deployment environment. Empty if none is specified."""
    cluster: str
    """Name of the cluster in the pipeline. Empty if none is specified."""
    credential: str
    """Name of the secret or variable with the kubeconfig or key. Empty if none is known."""
    access: list[Credential] | UnsetType = UNSET
    """Secrets and cloud roles that reach the step, except those that cannot change production. Missing for gocdnext, and
    for actions that change nothing."""
    vpn_keys: list[Credential] | UnsetType = UNSET
    """Stored keys with which the job logs in, connects or decrypts for this step. Missing if there are none."""
    name: str = ""
    """Name of the release, rollout or application. Empty if it is not written literally."""
    images: list[ImageSetting] = []
    """Image settings of a deployment."""
    commits: list[Commit] = []
    """The commit, if the action changes manifests in a Git repository. For the repository of the job, `verb` is `observe`
    unless these manifests are known to be deployed."""
    command: str | None = ""
    """Subcommands of a migration tool, such as `up`, `down` or `repair`, and `null` for a migration script that was not
    read. `promote` or `promote --full` for a rollout,
    `set image`, `restart` or `wait` for `kubectl`, `load` for an image that a
    server loads from an archive, `rollout` if a server replaces the instances gradually, `poll` for a
    loop that waits only for the deployments with its own client or secret, `upload` for a new version of a
    Cloudflare Worker whose name shows no other stage than production, `push branch` for an action that pushes a site to
    the GitHub Pages branch of the job's repository."""
    disabled_timeouts: list[Remark] = []
    """Lock or statement timeouts that a migration disables."""
    waits: Literal["", "rollout", "deployment", "release", "application", "unknown"] = ""
    """What the job waits for until it is healthy. `rollout` is an Argo Rollout or a Flagger Canary. Empty if the job
    does not wait, `unknown` if the command does not show this."""
    time_limits: list[TimeLimit] | UnsetType = UNSET
    """Known timeouts of a command that waits for a `rollout`. They exclude those of a command or step that can be
    repeated, or that follows a pause. Missing if there are none."""
    workloads: list[str] | UnsetType = UNSET
    """Names of the workloads in `kubectl set image`, `patch` or `rollout status`. Missing if they are not literal."""
    manifests: list[At] | UnsetType = UNSET
    """Files of the repository that `kubectl` applies. Missing if none are known."""
    kustomizations: list[At] | UnsetType = UNSET
    """Kustomizations of the repository whose output `kubectl` applies. Missing if none are known."""
    without_rollouts: bool | UnsetType = UNSET
    """For `kubectl rollout status`: `true` if the repository contains no Argo Rollout or Flagger Canary, for which this
    command does not wait. Missing otherwise."""
    platform: Platform | UnsetType = UNSET
    """What a deployment runs. `containers`: a service with images, outside of Kubernetes; `source`: code or files, unless
    `images` is set; `task`: containers that run once or on a schedule; `other`: a template or stack, which can contain
    images. Missing if `tool` determines this."""
    builds_image: bool | UnsetType = UNSET
    """`true` if the command builds the image that it deploys, as `flyctl deploy` does. Missing otherwise."""
    wipe: str | UnsetType = UNSET
    """The program's subcommand and options that can delete data without a forward migration, such as
    `db push --force-reset`. Missing for other commands."""
    unlisted_option: str | UnsetType = UNSET
    """Outline of the first option of a migration tool that is not known to be safe, such as `-no-versioning`. Missing
    if there is none."""
    third_party: bool | UnsetType = UNSET
    """`true` if the command deploys only images of other publishers. Missing otherwise."""
    leg: int | UnsetType = UNSET
    """Number of the job of a matrix. Actions with different numbers run on different machines, in any order. Missing
    if their order does not matter."""
    fails: bool | None = True
    """Whether the job fails if the action fails. `null` if this depends on a later command that reads its result."""
    why: str = ""
    """Reason why the job does not fail. Empty if it fails."""
    cause: Literal["cancelled", "output_tested", "canary_status"] | UnsetType = UNSET
    """Type of `why`. `cancelled`: the next run can cancel the job; `output_tested`: the exit code is ignored, but a later
    command reads the output and may fail the job; `canary_status`: the awaited status of a Flagger Canary does not prove
    that this release was promoted. Missing for other reasons."""
    production: Literal["declared", "named", "assumed"] | UnsetType = UNSET
    """Why the action changes production, although the scope lists neither its target nor its credential. `declared`:
    `auditor.yaml` lists the job; `named`: a name in or around the command indicates production; `assumed`: the
    events and credentials of the job do. Missing in all other cases. A gap for this field asks whether a job changes
    production, although nothing suggests this and other jobs deploy there."""
    earlier_script: str | UnsetType = UNSET
    """A script that was not read, and runs before this deployment with its image or a registry login. It may compare
    the digest."""
    later_script: str | UnsetType = UNSET
    """A script that was not read, and runs after this deployment with its credentials. It may wait, test or roll back."""
    failure_script: str | UnsetType = UNSET
    """Such a script that runs only after a failure."""
    production_reason: ProductionReason | UnsetType = UNSET
    """Why the action is a change of production or not. It only explains the other fields. Missing if unknown."""
    folder: str | UnsetType = UNSET
    """Folder that Terraform applies, relative to the repository. It ends with `*` if the folders below it are included.
    Missing for other actions."""
    branch: str | UnsetType = UNSET
    """Branch that a server pulls with Git. Missing unless the job names exactly one."""
    program: str | UnsetType = UNSET
    """Action or program that has the effect of `tool`, such as `azure/webapps-deploy` or `oc`. Missing if the pipeline
    runs `tool` itself."""
    wrapper: Wrapper | UnsetType = UNSET
    """Action that receives this command of `kubectl` or `helm` as an input. Missing if there is none."""
    unread: bool | UnsetType = UNSET
    """`true` for a change by a command that is not understood. It may set images and wait, although `images` and
    `waits` are empty. Missing for known commands."""
    at: At


class Release(Record, frozen=True, kw_only=True):
    """An installation or upgrade of a Helm chart. The entry of `touches` with the same `at` and `name` contains its
    destination."""

    chart: str | None
    """ID of the `chart` fact. Empty if the source `helm` is not configured, `null` if this chart was not read."""
    rendered_as: list[str] | UnsetType = UNSET
    """IDs of the `chart` facts that were rendered with the values of this release. Missing if there are none."""
    name: str | UnsetType = UNSET
    """Name of the release. Missing if it is unknown."""
    written: str
    """Path of a local chart, otherwise the chart as written, with the address of its repository."""
    settings: list[str] | None
    """Switches that apply to the release, including those from values files, such as `rollout.enabled=true`. `null` if
    not all of them are known."""
    values: list[str]
    """Values files: their paths in the repository, otherwise as written."""
    overrides_durations: bool | UnsetType = UNSET
    """`true` if `--set` replaces a number or duration of the values with an unknown value. Missing otherwise."""
    disables_hooks: bool | UnsetType = UNSET
    """`true` if the command has `--no-hooks`. Missing otherwise."""
    at: At


class BuildMatrix(Record, frozen=True, kw_only=True):
    """The matrix in whose jobs a build runs."""

    key: str
    """A value that differs in each job and can be part of a name, such as `matrix.service`. Empty if none is known."""
    image: str
    """Image name that is right in each job, such as `ghcr.io/my-org/${{ matrix.service }}`. Empty if none is known."""


class OtherCommit(Record, frozen=True, kw_only=True):
    """Code that a job has checked out in place of the commit of its run, or has added to it."""

    name: str
    """The ref or value that selects it, such as `develop` or `inputs.ref`."""
    certain: bool
    """Whether it replaces the commit of the run, and is known to differ from it in some runs."""
    at: At


class Build(Record, frozen=True, kw_only=True):
    """An image build."""

    image: str
    """Image name without tag."""
    tags: list[str]
    """Tags of the image."""
    pushes: bool
    """Whether the image is pushed to a registry."""
    platforms: list[str] = []
    """Target platforms, such as `linux/arm64`. Empty if none are specified."""
    is_index: bool | UnsetType = UNSET
    """`true` if the image is known to be an index: it has several platforms, or attestations of Buildx."""
    context: str | UnsetType = UNSET
    """Build context, as a path from the root of the job's repository; `.` for the root. Missing if it is unknown or no
    folder of this repository."""
    digest_output: str
    """Name of the job output that contains the image digest. Empty if there is none."""
    digest_artifact: str = ""
    """Name of an artifact that contains the image digest. Empty if there is none."""
    declared_output: str = ""
    """Name of a job output that is declared for the digest, but does not receive it. Empty if there is none."""
    step: str | UnsetType = UNSET
    """ID of the action of GitHub Actions whose output `digest` is the digest; empty if it has no ID. Missing for other
    builds."""
    matrix: BuildMatrix | UnsetType = UNSET
    """Present if the job has a matrix of GitHub Actions with several jobs, which share their outputs."""
    other_commit: OtherCommit | UnsetType = UNSET
    """Missing if the build gets only the commit of the run."""
    at: At


SignatureFormat = Literal["legacy", "bundle", "notation", "binauthz", "unknown"]
Sigstore = Literal["public", "github", "other", "unknown"]


class Publish(Record, frozen=True, kw_only=True):
    """An image that is published under a tag."""

    image: str
    """Image name without tag."""
    tag: str
    """Tag, such as `v1.4.0`. Empty if `image` is a variable that contains the whole reference."""
    tag_kind: Literal["release", "candidate", "commit", "pull_request", "moving", "other"]
    """Type of tag. `release`: a version, or the variable that contains it; `candidate`: a release tag with a prefix or
    suffix; `moving`: a mutable tag, such as `latest`, a branch name or a major version."""
    by: Literal["build", "promotion"]
    """Whether the image was built or copied (`promotion`)."""
    defaulted: bool
    """Whether the tool chose the tag because none was specified."""
    released: bool = False
    """Whether the pipeline uses this tag for its releases although it is no version, because it publishes no release
    tag."""
    for_stage: bool | UnsetType = UNSET
    """`true` if a job for another environment publishes the image, and production has its own. Missing otherwise."""
    unresolved: bool | UnsetType = UNSET
    """`true` if the files do not show the value of the tag, so that it can be `latest` or a version. Missing otherwise."""
    needs_release: bool | UnsetType = UNSET
    """`true` if an output of release-please provides or enables the tag. Missing otherwise."""
    source: Trace = Trace(kind="none")
    """Origin of the copied image, for a promotion."""
    joined: bool = False
    """Whether the job creates a multi-platform image from several images. It has a digest of its own."""
    rewritten_by: str | UnsetType = UNSET
    """For a copy that can get another digest than its source: the command, such as `skopeo copy`. Missing otherwise."""
    prefers_index: bool | UnsetType = UNSET
    """`true` for a copy that keeps the digest only if its source is an index. Missing otherwise."""
    copied_proofs: list[SignatureFormat] | UnsetType = UNSET
    """For a copy from another repository: formats of the signatures and attestations that are copied too. Missing if
    this is unknown."""
    follows: list[At] = []
    """Locations of the scans, signatures and attestations that run earlier in the same job. For a build, only the scans
    of the local image. Always empty for gocdnext."""
    earlier_script: str | UnsetType = UNSET
    """A script that was not read, and runs earlier with the image or a registry login. It may scan the image."""
    tested: bool | UnsetType = UNSET
    """`true` if the step runs only after tests in an earlier step of its job have passed, or if its Dockerfile runs
    tests. Missing otherwise, and for gocdnext."""
    credential: str | UnsetType = UNSET
    """Name of the secret with which the job logs in at the registry. Missing if the files show none, and for gocdnext."""
    at: At


Selector = Literal["manifests", "tag", "updater", "unknown"]


class ProductionImage(Record, frozen=True, kw_only=True):
    """An image that a job pushes, and that a production workload or chart runs."""

    image: str
    """Image name as in `builds` and `publishes`."""
    name: str
    """Registry and repository of the running image. If `image` contains a variable, it is from `images` in `services`, or
    from `possible_images` of the job."""
    is_release: bool
    """Whether production can run this push. `false` for the preview of a pull request, and beside a job that pushes the
    image for production."""
    selected_by: Selector
    """What selects the version that runs. `manifests`: a digest, or a tag that the job does not move; `tag`: a tag that
    the job may move; `updater`: a controller that follows the registry; `unknown`: a variable or a command."""
    at: At
    """Location of the image in a manifest or template."""


class Upload(Record, frozen=True, kw_only=True):
    """A published artifact other than an image."""

    what: Literal["package", "chart", "layers"]
    """`package`: a package for npm, PyPI, Maven or a similar registry; `chart`: a Helm chart; `layers`: a build cache
    in a registry or bucket that other builds use."""
    tool: str
    """Tool that uploads it."""
    name: str = ""
    """Destination. Empty if it is not written literally."""
    packages: list[str] | UnsetType = UNSET
    """Names in `package.json` and `pyproject.toml` in the folder of the step, and `*` if one of these files cannot be
    read. Missing if there are none."""
    at: At


ScanCause = Literal["exit_code", "report_only", "system_packages", "bypassed"] | UnsetType


class Scan(Record, frozen=True, kw_only=True):
    """A security scan."""

    tool: str
    """Scanner, such as `trivy`."""
    subject: str
    """What is scanned: `image`, `filesystem`, `repository` (files or history, for secrets) or `configuration`."""
    finds: str
    """What the scan detects: `vulnerabilities`, `secrets` or `misconfigurations`."""
    severities: list[str]
    """Severities that count, in upper case. Empty for all."""
    fails: bool
    """Whether a finding fails the job."""
    ignores_unfixed: bool
    """Whether vulnerabilities without a fix are ignored."""
    target: Trace = Trace(kind="none")
    """Origin of the scanned image. Its `kind` is `none` for other scans."""
    why: str = ""
    """Reason why a finding does not fail the job. Empty if it does."""
    cause: ScanCause = UNSET
    """Type of `why`: the exit code is not set for findings, another option or setting makes the scanner only report
    them, only the packages of the operating system are scanned, or an `if` bypasses the scan. Missing for other
    reasons."""
    at: At


class Obstacle(Record, frozen=True, kw_only=True):
    """What keeps a step from creating its signature or attestation."""

    cause: Literal["consent", "option", "withheld"]
    """`consent`: cosign 2 waits for consent to write to the transparency log; `option`: cosign 3 rejects an option;
    `withheld`: the image name is in a job output that GitHub withholds, because it contains a secret."""
    text: str = ""
    """The option or the output. Empty for `consent`."""


class TrustedSigners(Record, frozen=True, kw_only=True):
    """The entries of `scope.signers`, as far as a pipeline can be compared with them."""

    has_key: bool
    """Whether an entry has a public key."""
    subjects: list[str]
    """The keyless identities, as patterns in which `*` is any text."""


class Sign(Record, frozen=True, kw_only=True):
    """An image signature that the job creates."""

    tool: str
    """Tool that signs, such as `cosign`."""
    format: SignatureFormat | UnsetType = UNSET
    """How the signature is stored. `legacy`: under a tag, the default before cosign 3; `bundle`: as a Sigstore bundle;
    `binauthz`: in Google's Binary Authorization; `unknown`: the pipeline does not show the version of cosign."""
    image: str
    """Image name without tag and digest."""
    target: Trace
    """Origin of the signed image reference."""
    key: Literal["content", "file", "kms", "keyless", "environment", "written"]
    """Location of the signing key. `content`: a secret that is passed in memory; `environment`: an environment
    variable; `file`: a file in the workspace; `keyless`: no key, but an OIDC identity; `kms`: a key management service;
    `written`: the pipeline file itself."""
    secret: str
    """Name of the secret that contains the key. Empty if there is none."""
    sigstore: Sigstore | UnsetType = UNSET
    """Sigstore instance that issues the certificate of a keyless signature. `github`: the public one for a public
    repository, and otherwise that of GitHub. Missing for a key, and for tools whose settings are not read."""
    log_entry: Literal["yes", "no", "unknown"] | UnsetType = UNSET
    """Whether the tool adds an entry to a transparency log. Missing if `sigstore` is `github`, and for tools whose
    settings are not read."""
    permissions: list[str] | UnsetType = UNSET
    """Permissions for which the step needs write access in GitHub Actions, such as `id-token`. Missing if there are none."""
    obstacle: Obstacle | UnsetType = UNSET
    """Why the step fails or does not run. Missing if no reason is known."""
    fails: bool = True
    """Whether the job fails if signing fails."""
    why: str = ""
    """Reason why the job does not fail. Empty if it fails."""
    subjects: list[str] | UnsetType = UNSET
    """For a keyless signature in GitHub Actions: the possible subjects of its certificate, without the server, such as
    `my-org/ci/.github/workflows/sign.yml@refs/tags/v2`. A workflow of the same commit starts with `.github/`. A final `*`
    is any text. Manual runs and pull requests count only if nothing else starts the job."""
    trusted: TrustedSigners | UnsetType = UNSET
    """The signers that may sign this image. Missing without `scope.signers`, and if the image is not first-party."""
    at: At


Body = Literal[
    "cyclonedx", "spdx", "provenance v1", "provenance v0.2", "no builder", "statement", "empty", "other", "unwritten"
]


class Attest(Record, frozen=True, kw_only=True):
    """An attestation that the job creates for an image."""

    tool: str
    """Tool that signs the attestation, such as `cosign`."""
    format: SignatureFormat | UnsetType = UNSET
    """How the attestation is stored, as in `signs`."""
    image: str
    """Image name without tag and digest."""
    target: Trace
    """Origin of the image reference."""
    predicate: str
    """Predicate file, as written."""
    predicate_type: str
    """Predicate type in the attestation, such as `https://cyclonedx.org/bom`, even if the tool accepts a short name."""
    body: Body | None
    """Content of the predicate file. `no builder`: provenance without a builder ID; `statement`: a complete in-toto
    statement, which is then nested in another one; `unwritten`: no job of the pipeline creates the file. `null` if the
    content cannot be determined."""
    source: Trace | None
    """What an SBOM was created from, such as an image by digest. Its `kind` is `none` for other content."""
    platform: str = ""
    """Platforms that an SBOM describes, separated by commas. Empty if none was selected."""
    omits: str = ""
    """What an SBOM leaves out because of the options of its tool. Empty if nothing."""
    builder: str = ""
    """Builder ID in the provenance. Empty if it is not written literally."""
    builder_is_subject: bool | UnsetType = UNSET
    """`true` if a script sets the builder ID to the subject of the keyless certificate. Missing otherwise."""
    made_by: str = ""
    """ID of the job that creates the predicate file. Empty if unknown."""
    key: Literal["content", "file", "kms", "keyless", "environment", "written"]
    """Location of the signing key, as in `signs`."""
    secret: str
    """Name of the secret that contains the key. Empty if there is none."""
    sigstore: Sigstore | UnsetType = UNSET
    """Sigstore instance, as in `signs`."""
    log_entry: Literal["yes", "no", "unknown"] | UnsetType = UNSET
    """Whether the tool adds an entry to a transparency log, as in `signs`."""
    permissions: list[str] | UnsetType = UNSET
    """Permissions that the step needs, as in `signs`."""
    obstacle: Obstacle | UnsetType = UNSET
    """Why the step fails or does not run, as in `signs`."""
    fails: bool = True
    """Whether the job fails if the attestation cannot be created."""
    why: str = ""
    """Reason why the job does not fail. Empty if it fails."""
    where: Literal["registry", "github"] = "registry"
    """Where the attestation is stored. Admission controllers read only those in the registry of the image, not those that
    GitHub stores."""
    subjects: list[str] | UnsetType = UNSET
    """The possible subjects of a keyless certificate, as in `signs`."""
    at: At


class Smoke(Record, frozen=True, kw_only=True):
    """A smoke test: a request or test script that runs after a deployment, in the same job or a later one."""

    tool: str
    """Tool that runs the test, such as `curl`."""
    host: str = ""
    """Host that the test sends requests to. Empty if it is not written literally."""
    elsewhere: str | None = ""
    """Reason why the request does not reach the deployed version. Empty if there is none, `null` if only the name of
    the host indicates it."""
    fails: bool
    """Whether the job fails if the test fails."""
    why: str = ""
    """Reason why the job does not fail. Empty if it fails."""
    rolls_back: bool = False
    """Whether a failed test rolls back the deployment."""
    may_roll_back: bool | UnsetType = UNSET
    """`true` if it is unknown whether the script after a failed test restores the previous version. Missing otherwise."""
    protects: list[At] | UnsetType = UNSET
    """Deployments of the same job that receive traffic only after the test has succeeded. Missing if there are none."""
    unread_handler: str | UnsetType = UNSET
    """Unread command in a later step that runs only after a failure, without its options. Missing if there is none, and
    for known deployment tools."""
    ends_run: bool | UnsetType = UNSET
    """`true` if no unread command can run after the test has failed. Missing otherwise, and for known deployment tools."""
    follows: list[Literal["deploy", "wait"]] = []
    """What runs before the test in the same job: `deploy` for a deployment, `wait` for waiting until it is healthy."""
    precedes: list[At] | UnsetType = UNSET
    """Deployments that run after the test in the same job. Missing if there are none."""
    waits: Literal["deployment", "version", "unknown"] | UnsetType = UNSET
    """`deployment` if the test calls a service, `version` if it also requires the version of the run in the response,
    `unknown` if it is unknown whether it calls a service. Missing for unit tests."""
    may_check_version: bool | UnsetType = UNSET
    """`true` if the test was not read or not fully understood. Missing otherwise."""
    possible: bool | UnsetType = UNSET
    """`true` if the files only suggest a test, as the name of a step with an unread program does. Missing otherwise."""
    leg: int | UnsetType = UNSET
    """Number of the job of a matrix, as in `touches`."""
    at: At


class Disclosure(Record, frozen=True, kw_only=True):
    """A secret that other users of the machine or readers of a log can see. Secrets whose names indicate a user name,
    an address or an identifier are left out."""

    secret: str
    """Name of the secret. Empty for a password that the job fetches."""
    where: Literal["argument", "url", "image", "webhook"]
    """Where the secret is visible. `argument`: in a command line, also through a variable or file; `url`: in a URL;
    `image`: in the history of an image, through a build argument; `webhook`: it is the complete URL that notifications
    are sent to."""
    command: str
    """Outline of the command, as in `unread`."""
    at: At


class IdentityToken(Record, frozen=True, kw_only=True):
    """An OIDC token that the CI system issues to the job (`id_tokens`)."""

    name: str
    """Variable that contains the token."""
    audiences: list[str]
    """Audiences of the token (`aud`)."""
    script_at: At | UnsetType = UNSET
    """In GitHub Actions, the first script that requests the token or logs in with it. Missing if there is none."""
    at: At


class TagCreation(Record, frozen=True, kw_only=True):
    """A Git tag or release that the job creates."""

    tool: str
    """Tool that creates it, such as `git`."""
    what: Literal["tag", "release"]
    """What is created."""
    forced: bool
    """Whether it replaces an existing tag with the same name."""
    revision: str | None = ""
    """Tagged revision, if it is not the commit of the run. Empty if it is, `null` if a release may create its tag at a
    different commit."""
    tested: bool | UnsetType = UNSET
    """`true` if the step runs only after tests in an earlier step of its job have passed. Missing otherwise, and for
    gocdnext."""
    at: At


class RunCheck(Record, frozen=True, kw_only=True):
    """A check that another pipeline has run successfully."""

    pipeline: str
    """Name of the other pipeline."""
    project: str
    """Project of the other pipeline."""
    by: Literal["revision", "tag", "none"]
    """How the run is selected. `revision`: by its commit; `tag`: by its tag; `none`: neither."""
    tag: str | UnsetType = UNSET
    """Tag by which the run is selected, with known variables resolved. Missing if there is none."""
    statuses: list[str]
    """Run statuses that satisfy the check."""
    fails: bool
    """Whether the job fails if there is no such run."""
    doubts: list[Remark] = []
    """Reasons why the check is weaker than it seems."""
    at: At


class DigestCheck(Record, frozen=True, kw_only=True):
    """A comparison between the digest that a tag points to and the released digest."""

    tool: str
    """Tool that reads the current digest, such as `crane`."""
    honoured: bool
    """Whether the comparison is effective: the job fails if the digests differ."""
    output: str
    """Name of the job output that contains the verified digest. Empty if there is none."""
    why: str = ""
    """Reason why the comparison is not effective. Empty if it is."""
    at: At


class AuditStep(Record, frozen=True, kw_only=True):
    """A step that runs `auditor`."""

    command: Literal["check", "audit"]
    """Command of `auditor`."""
    blocks: bool
    """Whether the step always runs, and its failure fails the job."""
    why: str = ""
    """Reason why it does not block. Empty if it does."""
    fail_on: str = ""
    """Value of `--fail-on`. Empty if `auditor.yaml` decides."""
    limits: list[str] = []
    """Settings with which it can evaluate less or run less often, such as `--control` and `needs`."""
    action: str = ""
    """Name of the action, without its version. Empty for a command."""
    publishes_check: bool = False
    """Whether it also reports the status check `auditor`, with `--publish github`."""
    at: At


class AuditRun(AuditStep, frozen=True, kw_only=True):
    """A step that runs `auditor`, for one event."""

    job: str
    """ID of the `job`. Empty if no event starts the step."""
    name: str
    """Name of the job on GitHub, or of the pipeline in gocdnext."""
    event: str
    """`pull_request` for all events that check open pull requests, otherwise the name of the event, such as
    `schedule`. Empty if no event starts the step."""
    every_days: int | UnsetType = UNSET
    """For `schedule`: the largest number of days from one run to the next, at least 1. Missing if the file does not show
    it."""


class ProofRisk(Record, frozen=True, kw_only=True):
    """A setting or command after which an image may lack its signature or attestations."""

    of: Literal["variable", "deletion", "script"]
    """`variable`: cosign gets a variable that is not evaluated; `deletion`: a step deletes versions of a package;
    `script`: a script cannot be parsed."""
    name: str
    """Name of the variable or package, or the error in the script. Empty if the files do not show the package."""
    hash: str = ""
    """Hash of the value of the variable or of the script, so that a confirmation lapses if it changes."""
    at: At


class Check(Record, frozen=True, kw_only=True):
    """A quality check."""

    of: Literal["lint", "secrets", "vulnerabilities", "tests", "build"]
    """Type of check."""
    blocks: bool
    """Whether the job fails if the check fails."""
    why: str = ""
    """Reason why the job does not fail. Empty if it fails."""
    cause: Literal["skippable"] | UnsetType = UNSET
    """Type of `why`: the author of a pull request can skip the job. Missing for other reasons."""
    at: At
