"""Read the configuration files of GitHub Apps. Their content is hashed, and only `automerge` of Renovate is interpreted."""

import hashlib
import json
import re
from collections.abc import Iterator
from pathlib import Path

from msgspec import UNSET, UnsetType

from auditor.analysis.questions.app_files import PATHS
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model import At, Gap
from auditor.model.facts.repository import AppFile
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable
from auditor.words import sentence

_AUTOMERGE = re.compile(r"""\bautomerge["']?\s*:\s*true|:automerge(?!Disabled|Branch|Pr|Require)[A-Z]""")
_PACKAGE_KEY = re.compile(r'"renovate"\s*:\s*(?=\{)')
_STRING_OR_COMMENT = re.compile(r"""("(?:[^"\\\n]|\\.)*+"|'(?:[^'\\\n]|\\.)*+')|//.*|/\*(?s:.*?)(?:\*/|\Z)""")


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


def find_automerge(
    repository: RepositoryRoot, context: CollectContext, path: Path, gaps: list[Gap]
) -> At | UnsetType | None:
    """Return the first line that turns on `automerge`, also with a built-in preset. If the configuration cannot be read,
    add a gap and return None."""
    try:
        document = context.document(path)
    except Unreadable as error:
        reason = sentence(f"The configuration of Renovate could not be read: {error.reason}")
        source = context.mention(path, error.reason).source
        gaps.append(Gap("repository.renovate_merges", repository.name, reason, "file.unreadable", source=source))
        return None
    text = decode_text(document.data).text
    lines = (_cut_out_settings(text) if path.name == "package.json" else _remove_comments(text)).split("\n")
    return next((document.at(line=number) for number, line in enumerate(lines, 1) if _AUTOMERGE.search(line)), UNSET)


def _cut_out_settings(package: str) -> str:
    """Return the object `renovate` of `package.json` in its original lines. Renovate does not run with invalid JSON."""
    if (key := _PACKAGE_KEY.search(package)) is None:
        return ""
    try:
        _, end = json.JSONDecoder().raw_decode(package, key.end())
    except RecursionError, ValueError:
        return ""
    return "\n" * package.count("\n", 0, key.end()) + package[key.end() : end]


def _remove_comments(text: str) -> str:
    """Return JSON5 with only the line breaks of its comments."""
    return _STRING_OR_COMMENT.sub(lambda match: match[1] or "\n" * match[0].count("\n"), text)
