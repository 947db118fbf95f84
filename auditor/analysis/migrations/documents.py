"""Find migration policies in documentation."""

import re
from collections.abc import Iterator
from pathlib import Path

from auditor.analysis.migrations import policy_sentences
from auditor.analysis.migrations.presence import may_document_policies
from auditor.analysis.migrations.repository_reader import HINT_READABLE, RepositoryReader, describe_read_error
from auditor.model import Fact, Gap
from auditor.model.facts.migrations import MigrationContract
from auditor.readers.folders import is_in_dependencies
from auditor.readers.git.placeholders import mark_search
from auditor.readers.text import files, memo
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable

_ASIDE = re.compile(r"<!--.*?(?:-->|\Z)", re.DOTALL)


def documented_policies(text: str) -> tuple[list[str], int]:
    """Return the policies in a document about migrations, and the line of the first, from 1 (0 without policies).
    Headings, code blocks, comments and placeholders such as TODO are ignored."""
    text = _ASIDE.sub(lambda comment: "\n" * comment[0].count("\n"), text) if "<!--" in text else text
    return policy_sentences.find_policies(text)


def read_contracts(reader: RepositoryReader, paths: list[str]) -> Iterator[tuple[str, Fact] | Gap]:
    """Yield a fact for each file that documents migration policies, and a gap for each unread document."""
    for path in dict.fromkeys(filter(may_document_policies, paths)):
        if is_in_dependencies(reader.place.root, path):
            continue
        identity = reader.identify(path)
        try:
            files.add_opened({_search_once})  # for `auditor check`, an edit matters only if it changes the policies
            file = reader.place.root / path
            policies, line = _search_once(file, files.read(file, root=reader.place.root, is_tracked=False))
            if policies:
                document = reader.open(path)
                yield identity, MigrationContract(at=document.at(line=line, column=1), says=policies)
        except Unreadable as error:
            mark_search(error, path, "migration_contract")
            source = reader.context.mention(reader.place.root / path, status=error.reason).source
            reason = describe_read_error(identity, error.reason)
            yield Gap("migration_contract", identity, reason, "file.unreadable", source=source, hint=HINT_READABLE)


def _search_once(_path: Path, data: bytes) -> tuple[list[str], int]:
    """Search a document once for both sides of a comparison. This is a `files.Summary`."""
    return memo.remember(("migration policies", data), lambda: documented_policies(decode_text(data).text), lambda _: 0)
