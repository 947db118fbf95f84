"""What a job has downloaded and verified so far."""

from typing import NamedTuple

from msgspec import Struct

from auditor.model.facts.inputs import Input
from auditor.model.place import At

MAX_OUTPUTS = 200


class Download(Struct):
    """A download that no command has run or applied yet."""

    input: Input
    paths: list[str]
    """Patterns for the files that contain it. Empty if it is written to a pipe."""
    is_data: bool = False
    """Whether its name or a command suggests that it is only read."""
    folder: str = ""
    """The folder with its files, if their names are unknown."""


class Output(NamedTuple):
    """What a command without a description may have fetched."""

    download: Download
    program: str
    text: str
    """The reference to what it prints."""


class RunArtifact(NamedTuple):
    """Artifacts that a job downloads."""

    pattern: str
    at: At
    run: str = ""
    """The ID of the run as written, `*` for a search. Empty for the same run."""
    repository: str = ""
    workflow: str = ""
    branch: str = ""
    """The only branch whose runs the search accepts."""


class Verification(NamedTuple):
    """A check of a checksum or provenance that fails the job."""

    subject: str
    """The digest of an image, or a text that names files."""
    repository: str = ""
    ref: str = ""
    """The ref that built it, as in `Input`. Empty if the commit of the run determines the content."""


class Fetched(Struct):
    """The state of one job."""

    downloads: list[Download] = []
    piped_scripts: list[At] = []
    """The downloads that the current script passes directly to a shell or interpreter."""
    artifacts: list[RunArtifact] = []
    verifications: list[Verification] = []
    verified_images: dict[tuple[At, str], Verification] = {}
    """Location and text of a deployed image -> its earlier verification."""
    containers: list[tuple[str, At]] = []
    """The images of `docker run`."""
    restarts: list[At] = []
    """Commands that replace Pods, which then pull their image again."""
    chart_images: dict[At, list[Input]] = {}
    """Location of a release -> the images in its values files that the command does not replace."""
    base_images: list[tuple[str, At]] = []
    """The images that its Dockerfiles start from or copy from."""
    located_builds: set[At] = set()
    """The builds for which the path of the Dockerfile is known."""
    dockerfiles: list[tuple[At, str]] = []
    """The location of each build, with its entries for `Job.dockerfiles`."""
    unlocated_builds: list[At] = []
    """The builds that can use any Dockerfile of the repository."""
    extracted: list[tuple[str, At]] = []
    """The images and artifacts in registries whose files it uses."""
    created_containers: dict[str, str] = {}
    """Name or ID of a container of `docker create` -> its image."""
    outputs: list[Output] = []
    packages: list[str] = []
    """The packages that it installs without a lock file or a hash."""
    stored: list[str] = []
    """The objects that the job writes to buckets."""
    tested_images: list[str] = []
    """The images that the job looks up before it builds, and whose absence does not fail it."""
    tested_texts: list[str] = []
    """The other commands that can fail without an effect on the job, and that run before it stores an object."""
    conditional_builds: set[At] = set()
    """The builds that a script can skip."""

    @property
    def has_images(self) -> bool:
        """Whether the job may pull from a registry."""
        return bool(self.containers or self.base_images or self.unlocated_builds or self.extracted)

    def add_output(self, download: Download, program: str, text: str) -> None:
        """Note what a command may have fetched. Beyond the limit, the oldest one is dropped."""
        self.outputs = [*self.outputs[1 - MAX_OUTPUTS :], Output(download, program, text)]
