"""Recognize charts that contain admission policies or install other charts, without rendering them."""

import posixpath
from collections.abc import Iterator
from pathlib import Path

from auditor.analysis.kubernetes import releases
from auditor.analysis.kubernetes.installation import CHART, HELM_RELEASE, has_helmfile_name, is_helmfile
from auditor.collectors.kubernetes import updaters
from auditor.collectors.kubernetes.policy_kinds import CONTROLLER_GROUPS
from auditor.readers.folders import walk
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.files import TERRAFORM
from auditor.readers.text.yaml import TextError

POLICY_MARKS = (
    *(f"{group}/".encode() for group in sorted(CONTROLLER_GROUPS)),
    b"kind: ValidatingAdmissionPolicy",
    b"kind: MutatingAdmissionPolicy",
)
"""Texts in files that contain admission policies."""
DELIVERY_MARKS = (b"kind: Application", b"kind: HelmRelease", b"kind: Kustomization", *updaters.MARKS)
_SUFFIXES = (".yaml", ".yml", ".tpl", ".json", ".tgz")


def creates_objects(folder: Path) -> bool:
    """Return whether a chart contains admission policies, or objects through which it installs others."""
    return any(mark in data for data in chart_texts(folder) for mark in (*POLICY_MARKS, *DELIVERY_MARKS))


def may_declare_releases(path: Path) -> bool:
    """Return whether a file belongs to Terraform or helmfile, according to its name."""
    return path.name.endswith(TERRAFORM) or has_helmfile_name(path)


def installs_policy_chart(data: bytes, path: Path, root: Path) -> bool:
    """Return whether a file of Terraform or helmfile installs a chart of this repository that contains admission
    policies. Its values can change these policies."""
    is_terraform = path.name.endswith(TERRAFORM)
    if not (HELM_RELEASE.encode() in data if is_terraform else is_helmfile(data)):
        return False
    from auditor.analysis.kubernetes import helm_release, helmfile

    try:
        document = Document("", path.name, data)
        read = helmfile.file_reader(path, root)
        objects = list(helm_release.objects(document) if is_terraform else helmfile.objects(document, read))
    except TextError:
        return False
    paths = {release.possible_path for obj in objects for release in releases.releases(obj, [])} - {""}
    folders = [Path(posixpath.normpath((path.parent.absolute() / name).as_posix())) for name in paths]
    return any(
        mark in text
        for folder in folders
        if folder.is_relative_to(root.absolute()) and (folder / CHART).exists()
        for text in chart_texts(folder)
        for mark in POLICY_MARKS
    )


def chart_texts(folder: Path) -> Iterator[bytes]:
    """Yield the files of a chart that can contain objects. A manifest beside Chart.yaml, such as the Application of the
    chart, counts only if a template reads files."""
    manifests, reads_files = list[bytes](), False
    for entry in walk(folder):
        if isinstance(entry, Path) and entry.name.endswith(_SUFFIXES):
            try:
                data = files.read(entry, root=folder)
            except files.Unreadable:
                continue
            reads_files = reads_files or b".Files" in data
            if entry.parent == folder and b"\nkind:" in data and not any(mark in data for mark in POLICY_MARKS):
                manifests.append(data)
            else:
                yield data
    yield from manifests if reads_files else ()
