"""Parse one workflow file, and list what GitHub rejects and ignores in it."""

import re

from auditor.collectors.github_actions.parsing.build import Builder
from auditor.collectors.github_actions.parsing.check_conditions import check_conditions
from auditor.collectors.github_actions.parsing.check_jobs import check_jobs
from auditor.collectors.github_actions.parsing.diagnostics import Diagnostics
from auditor.collectors.github_actions.parsing.scalars import resolve
from auditor.collectors.github_actions.parsing.schema import load_schema
from auditor.collectors.github_actions.parsing.triggers import read_triggers
from auditor.collectors.github_actions.parsing.unresolved_references import check_call_outputs, check_references
from auditor.collectors.github_actions.parsing.validate import validate
from auditor.collectors.github_actions.parsing.workflow import Workflow, WorkflowFile
from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import sort_and_limit
from auditor.readers.text.yaml import EncodingError, Node, TextError, parse
from auditor.words import clip

MAX_NODES = 50_000
"""Maximum number of keys and values, with those that aliases repeat."""
MAX_DEPTH = 50
_COMMENTED_OUT = re.compile(rb"#[ \t]*jobs:")
_TAG_TYPES = {"bool": "boolean", "int": "number", "float": "number", "null": "null"}
"""The YAML tags that GitHub supports beside `!!str`, with the type of their values."""


def decode(document: Document, path: str) -> WorkflowFile:
    """Parse a workflow file. `path` is relative to the repository.

    If GitHub rejects the file, `refused` contains the reasons and `workflow` is None. Both are empty for a workflow that
    is commented out. Raises Unreadable for an encoding that `auditor` does not support.
    """
    diagnostics = Diagnostics(document)
    root = parse_document(document, diagnostics)
    workflow = _decode_workflow(root, path, diagnostics) if root is not None and not diagnostics.refused else None
    return WorkflowFile(
        workflow=None if diagnostics.refused else workflow,
        refused=sort_and_limit(diagnostics.refused),
        ignored=sort_and_limit(diagnostics.ignored),
        unclear=sort_and_limit(diagnostics.unclear),
    )


def parse_document(document: Document, diagnostics: Diagnostics) -> Node | None:
    """Return the content of a file as YAML, None if it is empty or invalid."""
    start = document.at(line=1)
    try:
        documents = parse(document.data)
    except EncodingError as error:
        raise Unreadable(error.message) from None
    except TextError as error:
        diagnostics.refuse(f"not valid YAML: {error.message}", document.at(line=error.line, column=error.column))
        return None
    if not documents or (len(documents) == 1 and documents[0].is_null and not documents[0].text):
        if not _COMMENTED_OUT.search(document.data):
            diagnostics.refuse("the file is empty", start)
        return None
    if len(documents) > 1:
        diagnostics.refuse("the file contains a second YAML document", documents[1])
        return None
    scalars: list[Node] = []
    count, depth = _measure(documents[0], {}, scalars)
    if count > MAX_NODES:
        diagnostics.refuse(f"the file contains more than {MAX_NODES} keys and values", start)
    if depth > MAX_DEPTH:
        diagnostics.refuse(f"the file has more than {MAX_DEPTH} levels of lists and mappings", start)
    _check_tags(scalars, diagnostics)
    return documents[0]


def _measure(node: Node, known: dict[int, tuple[int, int]], scalars: list[Node]) -> tuple[int, int]:
    """Return the number of keys and values, and the number of levels. Add scalars that may have a tag to `scalars`.
    `known`: node -> its result, so that aliases are counted quickly."""
    if node.kind == "scalar":
        if node.tag != "str":
            scalars.append(node)
        return 1, 0
    if id(node) not in known:
        sizes = [_measure(value, known, scalars) for value in (*(node.entries or {}).values(), *(node.items or ()))]
        count = 1 + len(node.entries or ()) + sum(count for count, _ in sizes)
        known[id(node)] = count, 1 + max((depth for _, depth in sizes), default=0)
    return known[id(node)]


def _check_tags(scalars: list[Node], diagnostics: Diagnostics) -> None:
    """Refuse YAML tags that GitHub does not support, and those that do not fit their value."""
    data = diagnostics.document.data
    lines = data.decode(errors="replace").split("\n") if b"!!" in data else []
    for node in scalars:
        if node.tag.startswith("!"):
            diagnostics.refuse("`!` starts a YAML tag here. Quote the value if it begins with `!`.", node)
        elif node.line <= len(lines) and lines[node.line - 1].startswith("!!", node.column - 1):
            if node.tag not in _TAG_TYPES:
                diagnostics.refuse(f"GitHub does not support the YAML tag `!!{clip(node.tag)}`", node)
            elif resolve(node)[0] != _TAG_TYPES[node.tag]:
                diagnostics.refuse(f"the value does not have the type of its YAML tag `!!{node.tag}`", node)


def _decode_workflow(root: Node, path: str, diagnostics: Diagnostics) -> Workflow | None:
    validate(root, load_schema().workflow, diagnostics)
    events, jobs = root.get("on"), root.get("jobs")
    if diagnostics.refused or events is None or jobs is None:
        return None
    builder = Builder(diagnostics.document)
    defaults = root.get("defaults", "run")
    workflow = Workflow(
        path=path,
        at=diagnostics.document.at(root),
        name=builder.string(root, "name") or path,
        has_run_name=root.get("run-name") is not None,
        triggers=read_triggers(events, builder, diagnostics),
        permissions=builder.permissions(root.get("permissions")),
        concurrency=builder.concurrency(root.get("concurrency")),
        cache_mode=builder.text(root.get("cache-mode")),
        env=builder.text_map(root.get("env")),
        jobs={
            key: builder.job(key, node, diagnostics.key_location(jobs, key), defaults, diagnostics)
            for key, node in jobs.pairs()
        },
    )
    if not workflow.jobs:
        diagnostics.refuse("`jobs` is empty", jobs)
    check_jobs(workflow.jobs, diagnostics)
    if not diagnostics.refused:
        check_references(workflow.jobs, jobs, diagnostics)
        check_call_outputs(workflow.outputs, workflow.jobs, diagnostics)
        check_conditions(workflow.jobs, workflow.triggers, diagnostics)
    return workflow
