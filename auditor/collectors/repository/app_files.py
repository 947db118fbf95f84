"""Find the configuration files of GitHub Apps. Their content is hashed, and not interpreted."""

import hashlib
from collections.abc import Iterator
from pathlib import Path

from auditor.analysis.questions.app_files import PATHS
from auditor.evidence.context import CollectContext
from auditor.model.facts.repository import AppFile
from auditor.model.place import At
from auditor.readers.text.files import Unreadable


def find_app_files(root: Path, context: CollectContext) -> Iterator[AppFile]:
    """Yield the files of the Git repository at `root`."""
    for path in sorted(path for paths in PATHS.values() for path in paths if (root / path).is_file()):
        try:
            document = context.document(root / path, within=root)
        except Unreadable as error:
            yield AppFile(path=path, sha256="", at=context.mention(root / path, error.reason))
            continue
        data = document.data.replace(b"\r\n", b"\n")  # Git can convert line endings in a checkout
        yield AppFile(path=path, sha256=hashlib.sha256(data).hexdigest(), at=At(source=document.source))
