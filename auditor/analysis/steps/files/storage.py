"""Keep the files that a job writes or downloads by their full paths, so that other steps and jobs can find them."""

import re
from typing import NamedTuple

from msgspec import Struct

from auditor.analysis.steps.files.path_patterns import matches_path
from auditor.analysis.steps.files.workspace import join_path
from auditor.model.facts.actions import ImageSetting, Scan, Trace
from auditor.model.place import At
from auditor.readers.text.references import is_reference

_WORKSPACE = re.compile(r"(?:/workspace|\$\{\{ github\.workspace \}\}|\$\{GITHUB_WORKSPACE\}|\$\{PWD\})(?:/|$)")
_TEMPORARY = re.compile(r"\$\{\{ runner\.temp \}\}|\$\{RUNNER_TEMP\}")

Parts = tuple[str | tuple[str, Trace], ...]
"""A text for other jobs. A reference that only this job can resolve is replaced by its name and origin."""


class Sbom(NamedTuple):
    """An SBOM that a command creates."""

    source: Trace
    """The origin of the image or folder that the SBOM describes."""
    form: str
    """`cyclonedx`, `spdx`, `other`, or "" if it is unknown."""
    platform: str = ""
    omits: str = ""
    """A description of the components that the SBOM does not contain, "" if it is complete."""


class JobFile(Struct, frozen=True, kw_only=True):
    """A file that a job writes or downloads."""

    name: str = ""
    """The path as the command that wrote the file contains it. `Actions.files` and `Actions.sboms` use this key."""
    text: str | None = None
    """The content, None if it is unknown or the script that writes it is not finished."""
    origin: Trace | None = None
    """The origin of the digest, if a build tool wrote it to the file."""
    images: list[ImageSetting] | None = None
    """The images in rendered manifests or in a plan of Terraform, None for other files."""
    job: str = ""
    """For a downloaded file, the ID of the job that wrote it."""


class ArtifactFile(Struct, frozen=True):
    """A file in an artifact."""

    path: Parts
    text: Parts | None
    content: JobFile
    sbom: Sbom | None


class Artifact(Struct, frozen=True, kw_only=True):
    """Files that a job uploads for later jobs."""

    name: str
    job: str
    """The ID of the job that created the artifact."""
    files: list[ArtifactFile]
    is_complete: bool
    """Whether all files are known. Unknown programs can have written others."""
    precedes_pushes: bool = False
    """Whether the job has not pushed an image yet, so that the files cannot contain its digest."""
    archives: dict[str, dict[str, Trace]] = {}
    """File name -> the images that the job has built and saved."""
    leg: str = ""
    """Identifies the job of a matrix that created the artifact."""
    has_unknown_legs: bool = False
    """Whether several jobs of a matrix create the artifact, which are not evaluated one by one."""


class Storage(Struct):
    """The files and artifacts of a job."""

    by_path: dict[str, JobFile] = {}
    """Full path (see `full_path`) -> file."""
    unknown_folders: list[str] = []
    """Folders with downloaded files that are unknown."""
    artifacts: list[Artifact] = []
    has_unknown_artifacts: bool = False
    """Whether an unknown action or workflow can upload other artifacts."""
    outside_folder: str = ""
    """The current folder of the script if it is outside of the repository or contains a reference."""
    edited_kustomizations: dict[At, str] = {}
    """Location of an image that `kustomize edit` sets -> folder of the kustomization."""
    evaluated_values: int = 0
    """How many values in files and documents were evaluated. Files can refer to each other."""
    build_results: frozenset[str] = frozenset()
    """The paths of the links to what Nix has built in this job."""
    has_loaded_images: bool = False
    """Whether the job loaded images from files. Their tags are not those of a registry."""
    saved_builds: dict[str, Trace] = {}
    """Name -> origin of each image that the job has built and saved to a file."""
    archives: dict[str, dict[str, Trace]] = {}
    """Full path of a download from this run -> the `saved_builds` of the job that uploaded it."""
    loaded_builds: dict[str, Trace] = {}
    """The images in the `archives` that the job has loaded since the last unknown archive."""
    last_builds: dict[str, tuple[int, int]] = {}
    """A local image, without `:latest` -> the numbers of builds and scans before its last build."""
    scan_reports: dict[str, Scan] = {}
    """Full path of a report -> the scan of an image that lacks only an exit code."""
    plans: list[tuple[str, list[ImageSetting]]] = []
    """The full path and the images of each plan that Terraform saves."""
    ran_unknown_program: bool = False
    """Whether the last script ran a program with an unknown effect."""

    def find(self, pattern: str) -> dict[str, JobFile]:
        """Return the file with a full path. Otherwise, return all files that can match it. A path that is only a
        reference matches nothing."""
        if pattern in self.by_path:
            return {pattern: self.by_path[pattern]}
        if is_reference(pattern):
            return {}
        return {
            path: file for path, file in self.by_path.items() if not is_reference(path) and matches_path(pattern, path)
        }

    def may_be_downloaded(self, path: str) -> bool:
        """Return whether a full path is in a folder with unknown downloads."""
        return any(matches_path(folder, path, below=True) for folder in self.unknown_folders)


def full_path(folder: str, name: str) -> str:
    """Return a path relative to the repository, or an absolute path for a file outside of it."""
    path = _TEMPORARY.sub("/runner/temp", name)
    if inside := _WORKSPACE.match(path):
        return join_path("", path[inside.end() :])
    if not path.startswith(("/", "~")) and folder not in {"", "."}:
        return full_path("", f"{folder}/{path}")
    return "/" + join_path("", path) if path.startswith(("/", "~")) else join_path("", path)
