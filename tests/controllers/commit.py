"""The input of one run of a release pipeline."""

import shutil
import tempfile
from dataclasses import dataclass
from pathlib import Path


@dataclass(frozen=True)
class Commit:
    """A commit of `repository` (OWNER/NAME) that is checked out in `folder`, and the image that its build yields.

    `other_images`: further images of the same build. TEST_IMAGE lists all of them, separated by spaces.
    """

    repository: str
    folder: Path
    sha: str
    version: str
    image: str
    other_images: tuple[str, ...] = ()

    @property
    def images(self) -> tuple[str, ...]:
        return self.image, *self.other_images

    @property
    def digest(self) -> str:
        return self.image.partition("@")[2]

    def create_workspace(self) -> Path:
        return Path(tempfile.mkdtemp(prefix="job-", dir=self.folder.parent))

    def check_out(self, workspace: Path | None = None) -> Path:
        return shutil.copytree(self.folder, workspace or self.create_workspace(), dirs_exist_ok=True)
