"""Decode workflows in tests."""

from textwrap import dedent

from auditor.collectors.github_actions.parsing.decode import decode
from auditor.collectors.github_actions.parsing.workflow import WorkflowFile
from auditor.readers.text.document import Document

PATH = ".github/workflows/ci.yml"


def decode_text(text: str | bytes, path: str = PATH) -> WorkflowFile:
    """Decode a workflow file."""
    data = text if isinstance(text, bytes) else dedent(text).lstrip("\n").encode()
    return decode(Document("s1", path, data), path)


def decode_job(job: str) -> WorkflowFile:
    """Decode a workflow with one job, given in the flow style of YAML."""
    return decode_text(f"on: push\njobs:\n  build: {job}\n")


def messages(diagnostics: list) -> list[str]:
    """Return the messages of diagnostics."""
    return [diagnostic.message for diagnostic in diagnostics]
