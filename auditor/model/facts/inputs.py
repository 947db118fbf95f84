"""The inputs of a job or a deployed branch. Everyone who can write one of them can change what is deployed.

The list of origins is closed. `collect/resolve/services/inputs` has the writers of each one.
"""

from typing import Literal

from msgspec import UNSET, UnsetType

from auditor.model.place import At
from auditor.model.record import Record

InputType = Literal[
    "code", "workflow", "action", "manifests", "script", "file", "image", "text", "cache", "runner", "package", "base",
    "build", "option",
]  # fmt: skip
InputOrigin = Literal[
    "pinned", "ref", "job", "run", "release", "registry", "download", "starter", "variable", "event", "cache", "runner",
    "secret", "storage", "commit", "fetched", "unknown",
]  # fmt: skip
TextUse = Literal["variable", "unquoted", "program", "code", "environment"]


class Input(Record, frozen=True, kw_only=True):
    """Something that determines what a job or a deployed branch does, other than the files of its own commit."""

    type: InputType
    """What it is. `code`: a checkout; `workflow`, `action`: the value of `uses`, a plugin, or a container in which
    steps run; `manifests`: a chart, values or a Kustomize base; `script`: a downloaded program; `file`: an artifact, a
    file of a release, or the outputs of a job; `image`: a deployed image; `text`: a value that becomes a command;
    `package`, `base`: a dependency and a base image, which count only if they belong to the organization; `build`: an
    existing image for which the job skips its build; `option`: a value in an argument that the description of a tool in
    `tools` does not mention."""
    name: str
    """The input as written, such as `my-org/actions/setup@main`, `inputs.reason` or `ghcr.io/my-org/pay:latest`.
    A hash replaces the path of a download."""
    origin: InputOrigin
    """Where it comes from. `pinned`: reviewed files contain its commit, checksum or digest; `ref`: a branch or tag, or
    an image whose provenance is verified for one; `job`: another job; `run`: any run of another pipeline; `release`: a
    release on GitHub; `registry`: a mutable tag or version; `download`: an address without a checksum; `starter`: the
    person who starts the run enters or selects it; `variable`: a variable of the CI system; `secret`; `event`: the author of a
    pull request, issue, comment or commit; `cache`; `runner`: a machine that other jobs can use; `storage`: a remote cache;
    `commit`: an object that the same run stores under its commit; `fetched`: the output of a command without a
    description; `unknown`."""
    repository: str = ""
    """`OWNER/NAME` for `pinned`, `ref`, `run` and `release`. Empty for the repository of the job."""
    ref: str = ""
    """For `ref`, `run` and `release`: `branch NAME`, `tag NAME`, or only the name if its type is unknown. `*` for any.
    Empty for the default branch or the latest release."""
    source: str = ""
    """For `job`, its ID. For `run`, the name of the pipeline. For `variable` and `secret`, its name. For `starter` and
    `event`, the name of the event. For `registry`, the name of the image or chart without its tag. For `storage`, the
    secret with its token. For `fetched`, the program. For `unknown`, the reason."""
    fixed: bool = False
    """Whether the content is determined when the run starts, so that the reviewers of an approval gate can see it."""
    outsiders: bool | UnsetType = UNSET
    """`true` if a person without write access can choose it in a run that the conditions of the job and step allow.
    Missing otherwise."""
    needs_label: bool | UnsetType = UNSET
    """`true` if such a person can choose it only in a pull request that has received a label. Missing otherwise."""
    selects_request: bool | UnsetType = UNSET
    """`true` if the person who starts the run selects a ref below `refs/pull` with it. Missing otherwise."""
    used_as: TextUse | UnsetType = UNSET
    """How a text becomes a command. `variable`: an expression inserts a variable of `env`; `unquoted`: as an argument
    without quotes; `program`: as the name of a program; `code`: a program such as `eval` runs it; `environment`: through
    `GITHUB_ENV`, `GITHUB_PATH` or a variable that loads code. Missing for other expressions and types."""
    possible_dockerfile: str | UnsetType = UNSET
    """For a base image, the Dockerfile that names it, if it is unknown whether the job builds this file. Missing
    otherwise."""
    tool: str | UnsetType = UNSET
    """For an option, the program with its subcommand, or the action. Missing for other types."""
    option: str | UnsetType = UNSET
    """For an option, its name: `--branch`, `$BRANCH` for a variable of a task runner, `{1}` for an operand, or the input of
    an action. Missing for other types."""
    entered: At | UnsetType = UNSET
    """Location at which the value enters the pipeline. Missing if this is `at`."""
    at: At
    """Location at which it is used."""
