"""Define the data that the analysis of a job reads (`JobContext`) and the facts that it adds (`Actions`).

Texts contain references in place of unknown values: `${NAME}` for a variable, `$(command)` for the output of a
command, `${{ ... }}` for an expression of the CI product. The collector of the product resolves such expressions
(`references`, `resolves_in_scripts`).
"""

import re
from collections.abc import Callable, Mapping
from typing import Literal, NamedTuple

from msgspec import UNSET, Struct, UnsetType, field

from auditor.analysis.steps.files.storage import Sbom, Storage
from auditor.analysis.steps.files.workspace import Workspace, join_path
from auditor.analysis.steps.inputs.fetched import Fetched
from auditor.analysis.steps.outlines import outline_command
from auditor.analysis.tools.declared import Use
from auditor.analysis.vocabulary.secrets import (
    is_for_cluster,
    is_for_image_registry,
    is_for_infrastructure,
    is_for_kubernetes,
    may_deploy_with,
    mentions_infrastructure,
    names_database_login,
)
from auditor.model.facts.actions import (
    Attest,
    AuditStep,
    Build,
    Check,
    DigestCheck,
    Disclosure,
    Dispatch,
    ImageSetting,
    Merge,
    PossibleChange,
    ProductionReason,
    ProofRisk,
    Publish,
    Release,
    RunCheck,
    Scan,
    Sign,
    Smoke,
    TagCreation,
    Touch,
    Trace,
    UnknownCommand,
    UnknownRun,
    Upload,
)
from auditor.model.facts.federation import CloudLogin
from auditor.model.facts.inputs import Input
from auditor.model.facts.machines import AccountAction
from auditor.model.installation import JobInstallation
from auditor.model.place import At
from auditor.model.question import AnswerType
from auditor.model.record import Remark
from auditor.readers.shell.state import Command, Script
from auditor.readers.text.files import Unreadable
from auditor.readers.text.references import is_reference, split_words
from auditor.words import clip

READABLE = "Make it readable for the user who runs the audit."

CORRECT_SCRIPT = "Correct or shorten the script. If it is not written for Bash, set `shell`."
_WRITE_VALUE = "Write the value in the pipeline file."
# Marks an expression that the CI product does not replace.
UNRESOLVED = "\ue000"

_VARIABLE = re.compile(r"\$(?:\{([A-Za-z_][A-Za-z0-9_]*)(?:(?:#[\w.-]+)?\})?|([A-Za-z_][A-Za-z0-9_]*))")
_NAME = re.compile(r"[A-Za-z_][A-Za-z0-9_]*")
_OUTPUT_OF_JOB = re.compile(r"\$\{\{ jobs\.(?:[^\s{}]*/)?")
_STEP_OF_ACTION = re.compile(r"\bsteps\.(?:[\w -]{1,100}/){1,10}(?=[\w-]+\.)")
type CheckKind = Literal["build", "lint", "secrets", "tests", "vulnerabilities"]
TagKind = Literal["release", "candidate", "commit", "pull_request", "moving", "other"]


class UnknownValue(Unreadable):
    """A setting whose value the files do not contain."""

    def __init__(self, setting: str) -> None:
        super().__init__(f"{setting} is set by a value that the file does not contain")


class Reference(Struct, frozen=True):
    """A reference in a text."""

    form: Literal["variable", "output", "other"]
    """A variable or secret, an output of another job in the pipeline, or another expression."""
    text: str
    """The reference as it is written."""
    start: int
    name: str = ""
    """The name of the variable or output. For `other`, the whole expression."""
    job: str = ""
    """The ID of the job that sets the output."""
    resolved: bool = True
    """Whether the CI product replaces the reference."""


def find_variables(text: str) -> list[Reference]:
    """Return the variables in a text. This is sufficient for CI products without expressions."""
    return [Reference("variable", match[0], match.start(), match[1] or match[2]) for match in _VARIABLE.finditer(text)]


class Artifacts(Struct, frozen=True):
    """Files that a job downloads from another job."""

    job: str
    """The ID of the job that uploads them, "" if it is unknown."""
    paths: tuple[str, ...] = ()
    """Path patterns. If empty, the job downloads all files."""
    folder: str = ""
    """The folder into which they are downloaded."""
    same_run: bool = True
    """Whether they are from the same run of the pipeline."""


class Login(Struct, frozen=True):
    """A login of the job at a registry, cloud or cluster, whose credentials later commands use."""

    target: Literal["registry", "cloud", "cluster"]
    method: Literal["identity", "secret", "job"]
    """`identity`: with an OIDC token; `secret`: with a stored secret; `job`: with the token that the CI system creates for
    the job."""
    secret: str
    """The name of the secret, "" for other methods and for a key that an earlier step has fetched."""
    at: At
    cloud: CloudLogin | None = None
    """The cloud role that the job requests with its OIDC token."""
    platform: str = ""
    """The platform in `secrets.yaml`, "" for a registry."""
    is_for_step: bool = False
    """Whether only the step of the login is known to use it."""
    role: str = ""
    """The role that is in effect afterward, also if the job assumes it with a key or with an earlier role."""
    is_optional: bool = False
    """Whether an earlier login at the same cloud can remain in effect."""
    chained: CloudLogin | None = None
    """The role that the job assumes with an earlier role or with a key."""


class Checkout(NamedTuple):
    """A Git repository in a folder of the job."""

    folder: str
    """The folder, relative to the workspace."""
    repository: str = ""
    """OWNER/NAME, "" for the repository of the job."""
    base: str = ""
    """The branch that was checked out, "" for the default branch."""
    branch: str = ""
    """The current branch."""
    credentials: tuple[str, ...] = ()
    """The secrets with which the job can push."""


class GithubWrite(NamedTuple):
    """A change of a repository or pull request on GitHub."""

    action: AccountAction
    by: Literal["git", "api", "any"]
    """Which credentials it uses."""
    repository: str
    """OWNER/NAME, "" for the repository of the job."""
    branch: str
    """The branch of a push, "" for that of the run."""
    at: At


class Edit(NamedTuple):
    """A change of a file."""

    path: str
    images: tuple[ImageSetting, ...]
    """The images that the job writes to the file."""


class ServerCopy(NamedTuple):
    """A file or folder of the repository on a server."""

    host: str
    target: str
    """Its path on the server."""
    source: str
    """Its path in the repository."""
    excluded: tuple[str, ...] = ()
    """Patterns of the files that are not copied."""


class UnknownList(Struct):
    """The reason why a list of actions is unknown, with a hint for the user."""

    message: str
    at: At
    hint: str


class Invocation(NamedTuple):
    """A run of a command or action, with everything that can select its target."""

    words: list[str]
    """The words of the command, or the action and its inputs as `NAME=VALUE`."""
    folder: str
    variables: Mapping[str, tuple[str, ...]]
    files: Mapping[str, str]
    """The files that the job has written, with their text."""
    preparations: list[str]
    """`Actions.preparations` when it runs."""


class Clues(Struct):
    """What surrounds a command or action. It can show the target of a deployment."""

    arguments: list[str] = []
    """The words of the command, or the inputs of the action."""
    variants: list[list[str]] = []
    """These words for each time that the command runs, such as for each leg of a matrix or each value of a variable."""
    invocations: list[Invocation] = []
    """The first runs of the command or action that changed something or are unknown."""
    assignments: list[str] = []
    """The variables of its own step, and the parameters in the inputs of the action, as `NAME=VALUE`."""
    waits: Literal["", "deployment", "unknown"] | None = None
    """What an unknown action waits for, as in `Touch.waits`. None if its inputs do not show this."""
    why: str = ""
    """Why its failure does not fail the job, "" if it does."""
    settings: list[str] = []
    """The values of variables such as `DEPLOY_ENV`."""
    titles: list[str] = []
    """The names of the steps that contain it, the innermost first."""
    credentials: set[str] = set()
    """The secrets that it can use."""
    passed: set[str] = set()
    """Those that its step names or an earlier step kept. The others are variables of the job or workflow."""
    roles: set[str] = set()
    """The cloud roles that can be in effect when it runs. "" stands for a login without a role."""
    is_possible: bool = False
    """Whether a value that the files do not contain decides if it runs, or with which target."""
    main_site: str = ""
    """The action and the literal names of the project, if it deploys the main site of a project at a hosting platform."""
    handles_failure: bool = False
    """Whether it runs only after a failure."""
    copies_to_server: bool = False
    """Whether it is a script that only uploads files with FTP or SSH."""
    restores_backup: bool = False
    """Whether it copies back the files that the job saved before it replaced them."""
    server_commands: list[Command] = []
    """The commands that it runs over SSH."""
    local_script: list[Command] = []
    """The commands of its script, if it changes a self-hosted runner."""
    hosts: list[set[str]] = []
    """The servers of each connection, without the user."""
    images: list[ImageSetting] = []
    """The images in the inputs of an unknown action, or those that a self-hosted runner starts."""
    has_dockerfile: bool = False
    """Whether an unknown action gets a Dockerfile, or a self-hosted runner builds the image that it starts."""
    hint: str = ""
    """How to make an unknown action readable, or to declare its effect."""


class PossibleCheck(Struct, frozen=True):
    """A script that was not read, and may scan an image or compare its digest."""

    path: str
    values: list[str]
    """Its arguments and the variables of its step."""
    has_login: bool
    """Whether its job logs in to a registry."""


class Services(Struct, frozen=True):
    """The containers in infrastructure code or in a task definition."""

    images: list[tuple[str, str]]
    """The key and the value of each image."""
    traces: dict[str, Trace] = {}
    """Image -> its origin, if the values that the command receives determine it."""
    waits: Literal["", "deployment", "unknown"] = ""
    has_digest: bool = False
    """Whether the code refers to a digest or looks one up."""
    needs_image: bool = False
    """Whether one of the resources runs nothing but container images."""
    builds_image: bool = False
    is_task: bool = False


class Actions(Struct):
    """What a job does. The first fields are facts. The others are state for the evaluation of later commands, and
    reasons why actions are unknown."""

    touches: list[Touch] = []
    releases: list[Release] = []
    installations: list[JobInstallation] = []
    builds: list[Build] = []
    publishes: list[Publish] = []
    uploads: list[Upload] = []
    scans: list[Scan] = []
    signs: list[Sign] = []
    attests: list[Attest] = []
    tag_creations: list[TagCreation] = []
    run_checks: list[RunCheck] = []
    digest_checks: list[DigestCheck] = []
    checks: list[Check] = []
    audits: list[AuditStep] = []
    smokes: list[Smoke] = []
    disclosures: list[Disclosure] = []
    outlines: dict[str, str] = {}
    """Command -> its outline."""
    unread_tasks: list[str] = []
    dispatches: list[Dispatch] = []
    merges: list[Merge] = []
    proof_risks: list[ProofRisk] = []
    token_script: At | None = None
    """As `IdentityToken.script_at`."""
    inputs: list[Input] = []

    outputs: dict[str, Trace] = {}
    """Output of the job -> origin of its value."""
    has_unknown_outputs: bool = False
    """Whether there can be outputs that the files do not show."""
    versions: set[str] = set()
    """Outputs that contain the version to release."""
    tag_kinds: dict[str, TagKind] = {}
    """Output -> the type of tag that its value shows."""
    stage_tags: frozenset[str] = frozenset()
    """The outputs of a step that consist of the name of another environment and a date, such as `qa_$(date +%s)`."""
    tag_values: dict[str, tuple[str, ...]] = {}
    """Output -> the texts that it can have."""
    commit_cases: frozenset[tuple[str, str, str]] = frozenset()
    """An output, another output, and the value of the second for which the first contains the commit."""
    current: dict[str, str] = {}
    """The namespace, cluster, credential and folder that later commands use by default."""

    identity_tools: set[str] = set()
    """Tools that are logged in to their own service with an OIDC token. This login gives no access to other tools."""
    local_images: dict[str, str] = {}
    """Image on this machine -> its source image, or `(built)` if the job built it."""
    pushed_references: list[str] = []
    """The images that the job pushed so far."""
    lookups: dict[str, list[int]] = {}
    """Command that reads a registry -> length of `pushed_references` each time it ran."""
    digest_files: dict[str, str] = {}
    """File that contains the digest of an image -> `build` or `promotion`."""
    compared_digests: set[str] = set()
    """Digests that the job compared successfully with others."""
    image_settings: list[ImageSetting] = []
    """Images that the next deployment uses."""
    sourced_origin: Trace | None = None
    """The origin of variables in a file that the script reads with `source`."""

    possible_tags: set[tuple[At, str]] = set()
    """The further tags of a pushed image that only an undecided branch of a script pushes."""
    possible_targets: set[str] = set()
    """Names of production that scripts assign to variables only in branches that may never run."""

    git_tags: set[str] = set()
    tag_revisions: dict[str, str] = {}
    """Git tag -> its revision."""
    has_cloned: bool = False
    """Whether the job cloned another repository."""
    checkouts: dict[str, Checkout] = {}
    """Folder -> the repository in it."""
    github_writes: list[GithubWrite] = []
    """The changes on GitHub that the current step makes."""
    edits: list[Edit] = []
    """Changes of files, with paths relative to the workspace."""

    files: Mapping[str, str] = {}
    """File that the job wrote -> its text."""
    storage: Storage = field(default_factory=Storage)
    """The files of the job by their full paths, and its artifacts."""
    fetched: Fetched = field(default_factory=Fetched)
    sboms: dict[str, Sbom] = {}
    """File -> the SBOM in it."""
    sbom_file_texts: dict[str, str] = {}
    """File -> its text when `sboms` was last updated for it."""
    edited_texts: dict[str, str | None] = {}
    """File of the repository -> its text after edits such as `sed -i`, None if it is unknown."""
    rendered_charts: list[tuple[str, JobInstallation]] = []
    """Each file or folder that `helm template` wrote, with the chart and its values."""
    file_writers: dict[str, Command] = {}
    """File that `envsubst` wrote -> this command, whose variables it contains."""
    edited_size: int = 0
    """The number of characters that edits have processed."""
    mentioned_files: set[str] = set()
    """File names in the arguments of commands."""
    used_tokens: set[str] = set()
    """Identity tokens in the arguments of commands."""
    logins: list[Login] = []
    task_images: list[ImageSetting] = []
    """The images in the last task definition of Amazon ECS that the job registered."""
    follows_push: bool = False
    """Whether the job changes something, and it or a job that it depends on pushes an image."""
    may_read_values: bool = True
    """Whether the definition of the job refers to a digest, or to values or files of other jobs."""
    may_have_digest: bool = False
    """Whether the definition, files or outputs of the job can contain the digest of an image."""
    tag_lists: dict[str, str] = {}
    """Output -> the image references that it contains, separated by blanks or commas."""
    changed_services: set[str] = set()
    """The services of clouds that commands change, such as `aws ecs`."""
    pushed_images: list[str] = []
    """The images of `publishes` in the summary of an earlier job."""
    file_secrets: dict[str, list[str]] = {}
    """File that a script wrote, or `=NAME` for a variable in such a file -> the secrets in it."""
    package_deployments: dict[At, Literal["", "deployment", "unknown", "unread"]] = {}
    """Change of infrastructure that also updates code -> what it waits for."""
    services: dict[At, Services] = {}
    """Change of infrastructure -> the services or tasks that it updates."""
    sets_task_command: bool = False
    """Whether the job replaces the command of a cloud task."""
    has_unlikely_push: bool = False
    """Whether a possible push is no release: it is for another environment, or only a word such as `publish` suggests it."""
    possible_pushes: list[At] = []
    """Unknown actions that are named after building and pushing an image."""
    uses_response: bool = False
    """Whether a script uses the output of a request as a value."""
    possible_release: Remark | None = None
    """As in `Job.possible_release`."""
    possible_images: list[str] = []
    """As in `Job.possible_images`."""
    building_scripts: set[At] = set()
    """The programs of the repository that build and push an image, and cannot scan, sign or attest it."""
    local_changes: list[UnknownCommand] = []
    """Commands that deploy if the machine of the job is a server."""
    preparations: list[str] = []
    """The commands that have copied or edited files, and the regions and projects that actions have selected."""
    clues: dict[At, Clues] = {}
    """Location of a change or unknown command -> what surrounds it."""
    migration_scripts: set[str] = set()
    """The unknown commands whose names say that they migrate."""
    is_migration_task: bool = False
    """Whether the current command starts a task whose migrations are already recorded."""
    server_copies: list[ServerCopy] = []
    """The files of the repository that the job has copied to servers."""
    remote_commands: list[Command] = []
    """The commands that Docker has sent to another machine."""
    forwarded: set[str] = set()
    """The local ports and sockets that SSH forwards to another machine."""
    evaluated_commands: int = 0
    """The number of commands in the current script, including those that it runs in containers and on servers."""

    probes: list[Smoke] = []
    """Requests and test scripts. They are smoke tests if they run after a deployment."""
    skipped_effects: dict[At, set[At]] = {}
    """Request or test -> the changes and unknown commands in the later steps that its failure skips."""
    handled_probes: set[At] = set()
    """The requests and tests whose failure starts another command of their script."""
    effects_before: dict[At, set[At]] = {}
    """Location of a probe -> the locations of the changes and unknown commands before it, which may turn out to deploy."""
    staged_deployments: list[At] = []
    """The deployments whose version receives no traffic yet."""
    launchers: list[str] = []
    """The launchers that start the current command, with their options."""
    scan_scopes: dict[tuple[str, ...], list[int]] = {}
    """The folder and arguments of a scanner -> the positions of its runs in `scans`."""
    staged_tests: dict[At, Command] = {}
    """The requests and tests that follow such a deployment, by their location."""
    rollback_commands: set[Command] = set()
    """Commands that restore the previous version after a failed smoke test."""
    failure_handlers: set[Command] = set()
    """Commands that run between a failed smoke test and the failure of the job."""
    formatter_runs: int = 0
    """The number of formatters that wrote files. They are no checks, but a later command can test their changes."""
    has_format_listing: bool = False
    """Whether a formatter listed unformatted files, so that a later command can test its output."""
    has_own_cluster: bool = False
    """Whether the job created a temporary cluster."""
    has_services: bool = False
    """Whether containers run beside the job, such as a database for its tests."""
    has_identity: bool = False
    """Whether a job of GitHub Actions can request an OIDC token."""
    has_temporary_machine: bool = False
    """Whether the machine is known to exist only during the job."""
    has_tunnel: bool = False
    """Whether a service may be available at a local address of the job."""

    unknown_effects: list[UnknownCommand] = []
    """Commands whose effect is unknown."""
    declared_effects: list[UnknownCommand] = []
    """The commands whose effect was unknown, and that a user describes. They can still write any file and output."""
    declared_uses: list[Use] = []
    """The rows of users that match a step."""
    open_rows: list[str] = []
    """The names of such rows whose steps are being evaluated."""
    moved_touches: list[tuple[int, int, int]] = []
    """The position in a script at which such a row belongs in `touches`, and the start and end of its changes."""
    effects_before_build: int = 0
    """The number of these commands that ran before the first build of an image."""
    possible_changes: list[PossibleChange] = []
    """As in `Job.possible_changes`."""
    unknown_lists: dict[str, UnknownList] = {}
    """Name of a list above -> why it is unknown."""
    unlisted: ProductionReason | None = None
    """As in the fact of the job."""
    unreadable_reason: str = ""
    """Why all actions are unknown, "" if they are known."""
    unreadable_at: At | None = None
    unreadable_hint: str = ""
    unparsed_script: UnknownList | None = None
    """The first script whose commands are unknown, although those of the other steps are known."""
    unparsed_hash: str = ""
    """Hash of the last script that was not read to its end, and of the scripts that it calls."""
    hint_types: dict[str, AnswerType | UnsetType] = {}
    """Hint -> what it needs, if that is not an edit."""
    called_scripts: list[tuple[str, str]] = []
    """The path and text of each script of the repository that the steps have run, in order."""
    possible_checks: list[PossibleCheck] = []
    """The scripts that were not read, can fail the job, and run after its builds."""
    unreadable_script: str = ""
    """The path of the called script that could not be read, "" if there is another reason."""

    @property
    def unread_code(self) -> list[UnknownCommand]:
        """The commands whose code was not read, including those that a user describes."""
        return self.unknown_effects + self.declared_effects


class JobContext(Struct, kw_only=True):
    """A job, with everything that the analysis of its steps reads."""

    identity: str
    variables: dict[str, tuple[str, ...]]
    """Name -> all possible values."""
    workspace: Workspace
    secrets: frozenset[str] = frozenset()
    production_secrets: frozenset[str] = frozenset()
    """The secrets that the configuration declares as production secrets."""
    key_variables: Mapping[str, tuple[str, ...]] = {}
    """Secret -> the variables and inputs for the key of a platform that receive it. They count more than its name."""
    exports_secrets: bool = True
    """Whether each secret is also an environment variable of all steps."""
    uses_production_secrets: bool = False
    """Whether the effect of a step depends on `production_secrets`."""
    identity_tokens: tuple[str, ...] = ()
    """Names of the identity tokens (OIDC) that the job requests."""
    environment: str = ""
    """The environment of the job in the pipeline."""
    cluster: str | None = None
    """The cluster for which the CI product provides credentials."""
    outputs: Mapping[str, str] = {}
    """Output -> the variable in `output_file` that sets it."""
    output_file: str = ""
    artifacts: tuple[Artifacts, ...] = ()
    has_cache: bool = False
    """Whether files from earlier runs can exist."""
    earlier_jobs: Mapping[str, Actions] = {}
    """Job ID -> actions of earlier jobs in the same run."""
    tag_variables: Mapping[str, TagKind] = {}
    """Variable of the CI product -> type of the image tag that it contains."""
    references: Callable[[str], list[Reference]] = find_variables
    """Returns all references in a text, in order."""
    list_results: Callable[[str], tuple[str, ...]] = lambda _: ()
    """Returns the texts between which an expression of the current step selects, () if they are unknown."""
    resolves_in_scripts: bool = True
    """Whether the CI product replaces expressions in scripts."""
    find_script: Callable[[str], Script | None] = lambda _: None
    """Returns a script of the repository by its path. Raises Unreadable."""
    find_own_path: Callable[[str], str | None] = lambda path: path
    """Returns the path of a file in the repository of the job, None if the file belongs to another repository."""
    read_values: Callable[[str], dict[str, str] | None] = lambda _: None
    """Returns the public settings in a values file of the repository, None if it cannot be read."""
    actions: Actions = field(default_factory=Actions)

    def fill(self, text: str) -> str:
        """Replace references to variables that have a single known value."""
        if "$" not in text or "}" not in text:
            return text
        for _ in range(3):
            filled = self._fill_once(text)
            if filled == text or len(filled) > 8192:
                break
            text = filled
        return text

    def _fill_once(self, text: str) -> str:
        filled, end = "", 0
        for reference in self.references(text):
            if reference.start >= end and reference.form == "variable" and reference.text.endswith("}"):
                filled += text[end : reference.start] + self._value(reference)
                end = reference.start + len(reference.text)
        return filled + text[end:]

    def _value(self, reference: Reference) -> str:
        values = self.variables.get(reference.name, ())
        if reference.name in self.secrets or len(values) != 1 or not values[0]:
            is_plain = not reference.text.startswith("${{") or reference.text == f"${{{{ secrets.{reference.name} }}}}"
            return reference.text if is_plain or reference.name == "*" else f"${{{{ {reference.name} }}}}"
        return values[0]

    def resolve_expression(self, text: str) -> str:
        """Return the text that replaces an expression in a script."""
        return self.fill_image(self.fill(text)) if self.resolves_in_scripts else "${{" + UNRESOLVED + text[3:]

    def find_output_tags(self, text: str) -> str:
        """Return the image references in an output, if the text only refers to this output. Otherwise ""."""
        outputs = self.references(text) if ".outputs." in text and "||" not in text and is_reference(text) else []
        job = self.earlier_jobs.get(outputs[0].job) if len(outputs) == 1 and outputs[0].text == text else None
        return job.tag_lists.get(outputs[0].name, "") if job is not None else ""

    def fill_image(self, text: str) -> str:
        """Replace a reference to an output by the images in it, if they are a single word."""
        images = self.find_output_tags(text)
        return images if len(split_words(images)) == 1 else text

    def secrets_in(self, text: str) -> list[str]:
        """Return the secrets of the job that a text refers to."""
        return [name for name in dict.fromkeys(self.names_in(text)) if name in self.secrets] if self.secrets else []

    def names_in(self, text: str) -> list[str]:
        """Return the variables and secrets that a text refers to. For an expression with more than a name, this is
        its first word."""
        names = [
            reference.name if reference.form == "variable" else (_NAME.match(reference.name) or [""])[0]
            for reference in (self.references(text) if "$" in text else ())
            if reference.form != "output"
        ]
        return [name for name in names if name]

    def kube_credentials(self, command: Command, kubeconfig: str) -> list[str]:
        """Return the secrets that may contain the credentials of a cluster command, [""] if there are none."""
        path = kubeconfig or command.variable("KUBECONFIG")
        kubeconfigs = [command.files[name] for name in command.files if name == path or name.endswith(".kube/config")]
        secrets = self.secrets_in(path) + [name for text in kubeconfigs for name in self.secrets_in(text)]
        variables = self.names_in(path) if not secrets and kubeconfig.startswith("${{") else []
        if secrets or variables or self.cluster is not None:
            return list(dict.fromkeys(secrets or variables)) or [""]
        return (
            self.login_credentials()
            or self.secrets_like(is_for_kubernetes)
            or self.secrets_like(is_for_cluster)
            or [""]
        )

    def login_credentials(self) -> list[str]:
        """Return the secret of the last login at a cluster or cloud, [""] for a login without one, [] if there is no
        login."""
        return [login.secret for login in self.actions.logins if login.target != "registry"][-1:]

    @property
    def jobs(self) -> tuple[Actions, ...]:
        """The actions of this job and of the earlier jobs of its run."""
        return (self.actions, *self.earlier_jobs.values())

    @property
    def folder(self) -> str:
        """The current folder of the job, relative to the workspace; "." for the workspace itself."""
        return join_path("", self.actions.current.get("folder", "").removeprefix(self.workspace.mount))

    def resolve_path(self, name: str) -> str:
        """Return a path relative to the workspace. Paths outside of the workspace stay unchanged."""
        if (inside := name.removeprefix(self.workspace.mount)) != name:
            return join_path("", inside)
        return name if name.startswith(("/", "~")) else join_path(self.folder, name)

    def read_text(self, name: str, written: Mapping[str, str]) -> str | None:
        """Return the text of a file: as the script wrote it, otherwise from the repository. Returns None if the file
        does not exist. Raises Unreadable."""
        if name in written:
            return written[name]
        return self.workspace.text(self.resolve_path(name), written)

    def secrets_like(self, is_wanted: Callable[[str], bool]) -> list[str]:
        """Return the secrets whose names or variables have a meaning, except those for registries. All commands of the
        job can read them from the environment."""
        names = ((secret, name) for secret in self.secrets for name in (secret, *self.key_variables.get(secret, ())))
        return sorted({secret for secret, name in names if is_wanted(name) and not is_for_image_registry(name)})

    def has_database_login(self, command: str) -> bool:
        """Return whether a command of the current step gets a secret for a database."""
        given = [("", command), *((name, " ".join(values)) for name, values in self.variables.items())]
        names = [each for name, text in given for secret in self.secrets_in(text) for each in (name, secret)]
        return any(map(names_database_login, [*names, *(self.secrets if self.exports_secrets else ())]))

    def may_deploy_with(self, secret: str) -> bool:
        """Return whether the use or the name of a secret suggests access to a server, cluster or hosting platform."""
        return secret in self.key_variables or may_deploy_with(secret)

    def is_for_infrastructure(self, secret: str) -> bool:
        """Return whether the use or the name of a secret shows a server, cluster, cloud or hosting platform."""
        return secret in self.key_variables or is_for_infrastructure(secret)

    def production_credentials(self) -> list[str]:
        """Return the secrets and identity tokens with which the job may be able to change production."""
        self.uses_production_secrets = True
        secrets = [
            name
            for name in sorted(self.secrets)
            if (mentions_infrastructure(name) or name in self.production_secrets) and not is_for_image_registry(name)
        ]
        return secrets or [name or "an ID token" for name in self.identity_tokens]

    def mark_unknown(self, lists: tuple[str, ...], reason: str, at: At, hint: str = READABLE) -> None:
        """Mark lists of actions as unknown, usually because a file cannot be read."""
        for name in lists:
            self.actions.unknown_lists.setdefault(name, UnknownList(reason, at, hint))

    def note_unparsed_script(self, reason: str, at: At) -> None:
        """Record a script that was not read to its end, so that the job gets a question."""
        reason = remove_marks(reason)
        self.actions.proof_risks.append(ProofRisk(of="script", name=reason, hash=self.actions.unparsed_hash, at=at))
        if self.actions.unparsed_script is None:
            self.actions.unparsed_script = UnknownList(reason, at, CORRECT_SCRIPT)

    def mark_unreadable(self, lists: tuple[str, ...], error: Unreadable, at: At) -> None:
        """Mark lists of actions as unknown because of an unreadable file or an unknown value."""
        self.mark_unknown(lists, error.reason, at, _WRITE_VALUE if isinstance(error, UnknownValue) else READABLE)

    def add_check(self, kind: CheckKind, why: str, at: At) -> None:
        """Record a check. `why`: the reason why it cannot fail the job, "" if it can."""
        self.actions.checks.append(Check(of=kind, blocks=not why, why=why, at=at))

    def outline(self, command: str) -> str:
        """Return what a fact or a message can contain of a command."""
        if self.workspace.context.stored_words == "all":
            return command
        # A path depends on the folder of the step, but a fact must have the same outline as the messages before it.
        if command not in self.actions.outlines:
            self.actions.outlines[command] = outline_command(command, self.is_known_word)
        return self.actions.outlines[command]

    def is_known_word(self, word: str) -> bool:
        """Return whether a subcommand is described under `tools`, or the repository has a path."""
        if self.workspace.context.stored_words == "2.0.0" or word in self.workspace.tools.subcommands:
            return True
        return self.workspace.path(self.resolve_path(word)) is not None

    def add_unknown_call(self, command: Command) -> None:
        """Record a command as unknown, with all its arguments."""
        self.add_unknown_command(clip(" ".join(command.words)), command.at)

    def add_unknown_command(self, command: str, at: At, kind: str = "") -> None:
        """Record a command about which nothing is known. `kind`: a noun for its message, such as `action`."""
        self.add_unknown_effect(f"the effect of {kind and f'the {kind} '}`{command}` is unknown", at, command)

    def add_unknown_effect(self, message: str, at: At, command: str, runs: UnknownRun = "") -> None:
        """Record a command whose effect is unknown. The analysis of the job gets its whole text, but gaps repeat the
        message, which therefore quotes only the outline."""
        command = remove_marks(command) or "-"
        message = remove_marks(message).replace(f"`{command}`", f"`{self.outline(command)}`")
        has_login = self.has_database_login(command) or UNSET
        remark = UnknownCommand(message=message, at=at, command=command, runs=runs, has_database_login=has_login)
        if remark not in self.actions.unknown_effects and len(self.actions.unknown_effects) < 100:
            self.actions.unknown_effects.append(remark)


def remove_marks(text: str) -> str:
    """Return a text without internal marks, as it is written in the file."""
    if not text.isascii():
        text = text.replace(UNRESOLVED, "").replace("\ue001", " ").replace(" \ue003", "").replace("\ue003", "")
    text = _STEP_OF_ACTION.sub("steps.", text) if "steps." in text else text
    return _OUTPUT_OF_JOB.sub("${{ needs.", text) if "${{ jobs." in text else str(text)


def resolved_name(text: str) -> str | None:
    """Return a name, None if it contains an unresolved reference."""
    return None if "$" in text else str(text)
