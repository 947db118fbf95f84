"""Find and parse the pipeline files of a configured path."""

from collections.abc import Callable
from pathlib import Path

from msgspec import Struct

from auditor.collectors.gocdnext import Version, pipeline_files
from auditor.collectors.gocdnext.pipeline import PipelineFile
from auditor.evidence.context import CollectContext, RepositoryRoot
from auditor.model.place import At
from auditor.readers.text import block_lines
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import Diagnostic, Text


class PipelineFiles(Struct):
    """The pipeline files of one configured path."""

    repository: RepositoryRoot
    root: Path
    """The folder that contains the pipeline folder."""
    parsed: list[tuple[Document, PipelineFile]] = []
    """The files that gocdnext loads, with their content."""
    ignored: list[tuple[Path, Diagnostic]] = []
    """Files that gocdnext does not load, with the reason."""
    unreadable: list[tuple[Path, str]] = []
    """Files that could not be read, with the reason."""
    too_many: Path | None = None
    """The pipeline folder, if it contains more files than gocdnext reads. None of them is parsed then."""


def repository_folder(path: Path) -> Path:
    """Return the folder that contains the pipeline folder; for a single file outside of it, the folder of the file."""
    folder = path.parent if pipeline_files.is_single_file(path.name) else path
    return folder.parent if folder.name == pipeline_files.FOLDER or folder is path else folder


def read_pipeline_files(path: Path, version: Version, context: CollectContext) -> PipelineFiles:
    """Read the files that gocdnext loads from a path."""
    from auditor.collectors.gocdnext import project
    from auditor.collectors.gocdnext.decode import decode
    from auditor.collectors.gocdnext.starts import normalize_url

    root = repository_folder(path)
    result = PipelineFiles(context.place_of(root), root)
    wanted = path.relative_to(root).as_posix()
    entries, unreadable = pipeline_files.list_entries(root, wanted)
    result.unreadable += [(root / name, reason) for name, reason in unreadable]
    selected = pipeline_files.select_files(entries, wanted)
    result.ignored += [(root / name, diagnostic) for name, diagnostic in selected.ignored]
    if len(selected.read) > pipeline_files.MAX_FILES:
        result.too_many = root / wanted
        return result
    limit_errors = dict(selected.refused)
    urls = {normalize_url(result.repository.remote)} if result.repository.remote else set()
    documents = [_read_document(root / name, root, context) for name in selected.read]  # faster than one by one
    for name, document in zip(selected.read, documents, strict=True):
        try:
            if isinstance(document, str):
                raise Unreadable(document)
            file = decode(document.data, name, version=version, repositories=urls)
        except Unreadable as error:
            result.unreadable.append((root / name, error.reason))
            continue
        if name in limit_errors:
            file.refused.append(limit_errors[name])
        result.parsed.append((document, file))
    project.check_across_files([file for _, file in result.parsed], complete=not result.unreadable)
    return result


def _read_document(path: Path, root: Path, context: CollectContext) -> Document | str:
    """Return a file, or why it is unreadable."""
    try:
        return context.document(path, within=root)
    except Unreadable as error:
        return error.reason


def locate_in(document: Document, position: At) -> At:
    """Return a position in a file as a location of the evidence."""
    return At(source=document.source, line=position.line, column=position.column, pointer=position.pointer)


def line_finder(document: Document) -> Callable[[Text], Callable[[int], At]]:
    """Return a function that returns, for a text of the file, the location of each line (from 0)."""
    find_lines = block_lines.line_finder(document.data)

    def locate_lines(text: Text) -> Callable[[int], At]:
        position_of_line = find_lines(text.at.line, text.at.column)

        def locate(number: int) -> At:
            line, column = position_of_line(number)
            return At(source=document.source, line=line, column=column, pointer=text.at.pointer)

        return locate

    return locate_lines
