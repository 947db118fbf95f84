"""Parse one pipeline file, and list what gocdnext rejects and ignores in it."""

import re
from collections.abc import Collection

from auditor.collectors.gocdnext import NEWEST, Version, build, check_job, check_pipeline, no_effect
from auditor.collectors.gocdnext.extends import resolve_extends
from auditor.collectors.gocdnext.pipeline import UNCLEAR, Job, Pipeline, PipelineFile
from auditor.collectors.gocdnext.plugins import plugin_of
from auditor.collectors.gocdnext.schema import file_schema
from auditor.collectors.gocdnext.starts import add_starts
from auditor.collectors.gocdnext.validate import validate
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import Diagnostic, key_position, position, position_of, sort_and_limit
from auditor.readers.text.yaml import Node, TextError, parse
from auditor.readers.text.yaml import decode as as_text

MAX_JOBS = 400  # in one pipeline: computing their order takes quadratic time
MAX_ENTRIES = 2000  # below `jobs`, including templates
_YAML_VERSION = re.compile(rb"(?:\xef\xbb\xbf)?(?:[#%][^\n]*\n|[ \t\r]*\n)*?%YAML[ \t]+([^\s#]+)")


def decode(data: bytes, path: str, *, version: Version = NEWEST, repositories: Collection[str] = ()) -> PipelineFile:
    """Parse one pipeline file.

    - `path`: relative to the repository.
    - `repositories`: the URLs of this repository, as `starts.normalize_url` returns them.

    Invalid YAML is an error in `refused`, with its line. Raises Unreadable for a file that exceeds the limits of
    auditor for depth, size or number of jobs, because it is unknown what gocdnext reads from it.
    """
    file = PipelineFile(path=path, version=version)
    documents, rest = _parse_documents(data, file)
    if rest is not None:
        file.ignored.append(rest)
    if not documents:
        return file
    root = documents[0]
    if root.entries is None and not root.is_null:
        file.refused.append(Diagnostic("wrong-shape", "a pipeline must be a mapping", position_of(root)))
        return file
    refused, dropped = validate(root, file_schema(version), may_be_newer=version == NEWEST)
    file.refused += refused
    file.ignored += dropped
    jobs = root.get("jobs")
    if jobs is not None and len(jobs.entries or ()) > MAX_ENTRIES:
        raise Unreadable(f"more than {MAX_ENTRIES} jobs and templates")
    file.pipeline = _build_pipeline(root, path, file, repositories)
    if len(file.pipeline.jobs) > MAX_JOBS:
        raise Unreadable(f"more than {MAX_JOBS} jobs")
    _add_diagnostics(file.pipeline, root, file)
    for remarks in (file.refused, file.refused_on_apply, file.ignored):
        file.unclear += [remark for remark in remarks if remark.code == UNCLEAR]
        remarks[:] = sort_and_limit(remark for remark in remarks if remark.code != UNCLEAR)
    if any(remark.code == "duplicate-key" for remark in refused):
        file.pipeline = None  # gocdnext cannot parse the file, and the first value of the duplicate key is lost here
    return file


def _parse_documents(data: bytes, file: PipelineFile) -> tuple[list[Node], Diagnostic | None]:
    """Return the first document, and a diagnostic if others follow, because gocdnext ignores them."""
    directive = _YAML_VERSION.match(data)
    if directive is not None and directive[1] != b"1.1":
        at = position(data.count(b"\n", 0, directive.start(1)) + 1, 1)
        file.refused.append(Diagnostic("yaml-version", "gocdnext supports only YAML 1.1", at))
    try:
        as_text(data)
    except TextError as error:
        file.refused.append(Diagnostic("not-text", error.message, position(error.line, error.column)))
        return [], None
    try:
        first, rest = _split_documents(data)
    except TextError as error:
        if error.limit:
            raise Unreadable(error.message) from None
        file.refused.append(Diagnostic("not-yaml", f"not YAML: {error.message}", position(error.line, error.column)))
        return [], None
    if not first:
        file.refused.append(Diagnostic("empty-file", "the file is empty", position(1, 1)))
        return [], None
    if isinstance(rest, TextError):
        message = "only the first YAML document is read, and the rest is not valid YAML"
        return first, Diagnostic("later-document", message, position(rest.line, rest.column))
    later = [node for node in rest if not node.is_null]
    if not later:
        return first, None
    further_documents = "a second document is" if len(later) == 1 else f"{len(later)} further documents are"
    message = f"only the first YAML document is read, and {further_documents} ignored"
    return first, Diagnostic("later-document", message, position_of(later[0]))


def _split_documents(data: bytes) -> tuple[list[Node], list[Node] | TextError]:
    """Return the first document and the others, or the error in the others. Raises TextError if the first is
    invalid."""
    try:
        documents = parse(data)
    except TextError as error:
        return parse(data, documents=1), error
    return documents[:1], documents[1:]


def _build_pipeline(root: Node, path: str, file: PipelineFile, repositories: Collection[str]) -> Pipeline:
    name, file_stem = build.read_text(root.get("name")), path.rsplit("/", 1)[-1].rsplit(".", 1)[0]
    pipeline = Pipeline(
        name=name.text if name is not None and name.text else file_stem,
        at=name.at if name is not None else position_of(root),
    )
    pipeline.stages = build.read_texts(root.get("stages"))
    pipeline.variables = build.read_text_map(root.get("variables"))
    pipeline.materials = list(filter(None, map(build.build_material, root.children("materials"))))
    if (notifications := build.non_null(root.get("notifications"))) is not None:
        pipeline.notifications = list(map(build.build_notification, build.non_null_items(notifications)))
    pipeline.services = [build.build_service(node) for node in root.children("services")]
    pipeline.services += [build.build_service(node, key) for key, node in root.pairs("services")]
    pipeline.concurrency = root.text_at("concurrency").strip().lower() or "parallel"
    pipeline.supersede = root.text_at("supersede").strip().lower() or "off"
    file.ignored += add_starts(pipeline, build.non_null(root.get("when")), repositories)
    jobs_as_written: dict[str, Job] = {}
    if (jobs := root.get("jobs")) is not None:
        for key, node in jobs.pairs():
            jobs_as_written[key] = build.build_job(key, key_position(jobs, key), node, file.version)
    pipeline.jobs, refused, ignored = resolve_extends(jobs_as_written)
    for job in pipeline.jobs.values():
        job.plugin = plugin_of(job, file.version, pipeline)
    file.refused += refused
    file.ignored += ignored
    return pipeline


def _add_diagnostics(pipeline: Pipeline, root: Node, file: PipelineFile) -> None:
    """Run all checks on a parsed pipeline."""
    file.refused += check_pipeline.check(pipeline, root)
    for job in pipeline.jobs.values():
        file.refused += check_job.check(job, pipeline, file.version)
    file.refused_on_apply += no_effect.find_apply_errors(pipeline, file.version)
    file.ignored += no_effect.find_in_file(root)
    file.ignored += no_effect.find_in_pipeline(pipeline, file.version)
