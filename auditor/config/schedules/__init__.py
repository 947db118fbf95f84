"""Generate the files of scheduled audits. There is a module for each scheduler that `auditor init` supports.

Each module has `PATH`, the path of the file; `PLACES`, the types of run stores that the job can use without long-lived
credentials; `text(setup)`; and optionally `advice(setup)`, which is printed.
The comment `TODO:` marks each value that the user must replace.
"""

import importlib
import json
import re
from types import ModuleType

from msgspec import Struct

from auditor.readers.github_servers import OPTION_VARIABLE, PUBLIC_API

SCHEDULERS = ("cronjob", "github-workflow", "gocdnext")
"""Names in the options of `auditor init`."""
CHECK = "github-check"
"""The option for the workflow that checks pull requests. Its module has the same form."""
TODO = "# TODO:"
NIGHTLY = 24 * 3600
START_MINUTE = "17"
"""Minute in which jobs start. Many jobs start at the full hour, which delays them."""
REGION = "eu-central-1"
CHECKOUT = """\
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false"""
ROLE = "arn:aws:iam::123456789012:role/auditor"
AUDIT_STEP = "- id: auditor"
"""First line of the step that runs `auditor` in a generated workflow."""


class Setup(Struct, frozen=True, kw_only=True):
    """The settings of a scheduled audit."""

    organization: str
    place: str
    """Location of the run store. Empty if there is none."""
    every: int
    """Seconds between runs."""
    repository: str = ""
    """URL of the repository that contains `auditor.yaml`."""
    folder: str = ""
    """Folder of `auditor.yaml` in the repository. Empty for the root."""
    image: str = ""
    """Image of `auditor`, by digest. Empty if it is unknown."""
    action: str = ""
    """`OWNER/NAME@COMMIT` of the copy of `auditor` on GitHub. Empty if it is unknown."""
    wheel: str = ""
    """Path of a wheel of `auditor` in the repository. If set, workflows install it instead of using the action."""
    github: bool = False
    """Whether GitHub is a source."""
    reads_only_itself: bool = False
    """Whether the repository of the workflow is the only one that is read from GitHub."""
    site: str = ""
    """Address of GitHub in a browser."""
    enterprise_server: bool = False
    """Whether the workflows run on GitHub Enterprise Server."""
    wait: int = 0
    """Seconds that the audit may wait for GitHub's rate limit. The time limit of the job is that much longer."""
    api_url: str = ""
    """The API of the audited GitHub server. Empty for github.com."""
    is_other_api: bool = False
    """Whether GitHub Actions names another API than the audited one, so that a workflow needs a variable for it."""
    is_other_server: bool = False
    """Whether that API also belongs to another server, and is no proxy. A workflow's own token must not go there."""
    gocdnext_tokens: tuple[str, ...] = ()
    """Variables with the tokens for a gocdnext server."""
    gocdnext_servers: dict[str, str] = {}
    """Variable -> the gocdnext server that gets one of these tokens."""
    in_cluster: bool = False
    """Whether the cluster in which the job runs is a source."""

    @property
    def cloud(self) -> str:
        """Return the type of the run store: `s3`, `gs`, `az` or `folder`."""
        scheme, separator, _ = self.place.partition("://")
        return scheme if separator else "folder"

    def list_server_variables(self, *, is_workflow: bool = False) -> dict[str, str]:
        """Return each variable that names the server of a token, with its value in quotes."""
        if is_workflow:
            urls = {OPTION_VARIABLE: self.api_url or PUBLIC_API} if self.is_other_api else {}
        else:
            urls = {"GITHUB_API_URL": self.api_url} if self.api_url else {}
        return {name: json.dumps(url) for name, url in (urls | self.gocdnext_servers).items()}

    @property
    def owner(self) -> str:
        """Return the organization as a valid name for registries and GitHub."""
        return re.sub("[^a-z0-9]+", "-", self.organization.partition("/")[0].lower()).strip("-") or "my-org"

    @property
    def runner(self) -> str:
        """Return the value of `runs-on`. GitHub Enterprise Server has no hosted runners."""
        return f"[self-hosted, linux]  {TODO} the labels of your runners" if self.enterprise_server else "ubuntu-latest"

    def action_step(self) -> str:
        """Return the beginning of the step that runs `auditor` in a workflow, up to its first input."""
        action = (
            self.action or f"{self.owner}/auditor@{'0' * 40}  {TODO} your copy of auditor on GitHub, and its commit"
        )
        path = f"\n          path: {self.folder}" if self.folder else ""
        return f"      {AUDIT_STEP}\n        uses: {action}\n        with:{path}"

    def wheel_steps(self, command: str, options: str, extras: str = "") -> str:
        """Return the steps that install the wheel and run a command, up to the first variable of this command."""
        folder = f" -- {self.folder}" if self.folder else ""
        return f"""\
      - run: pipx install "./{self.wheel}{extras}" --python 3.15 --fetch-python=missing
      {AUDIT_STEP}
        run: auditor {command} {options} --format "markdown=$GITHUB_STEP_SUMMARY"{folder}
        env:"""

    def image_line(self, built: str = "") -> str:
        """Return the line with the image. `built` lists the options with which the image must be built."""
        if self.image:
            return f"image: {self.image}"
        instructions = f" with {built}" if built else " from the Containerfile"
        return (
            f"image: ghcr.io/{self.owner}/auditor@sha256:{'0' * 64}  {TODO} your image of `auditor`, "
            f"built{instructions}, with its digest"
        )


def scheduler(name: str) -> ModuleType:
    """Return the module of a scheduler."""
    return importlib.import_module(f"{__name__}.{name.replace('-', '_')}")


def cron_expression(every: int) -> str:
    """Return the cron expression for an interval in seconds. Raises ValueError for intervals that cron cannot
    express."""
    hours, rest = divmod(every, 3600)
    if every == 7 * NIGHTLY:
        return f"{START_MINUTE} 3 * * 1"
    if rest or not hours or 24 % hours:
        raise ValueError("the interval must be 1, 2, 3, 4, 6, 8, 12 or 24 hours, or 7 days")
    return f"{START_MINUTE} {'3' if hours == 24 else '*' if hours == 1 else f'*/{hours}'} * * *"


def lines_to_complete(text: str) -> list[int]:
    """Return the numbers of the lines with a value to replace."""
    return [number for number, line in enumerate(text.splitlines(), 1) if TODO in line]
