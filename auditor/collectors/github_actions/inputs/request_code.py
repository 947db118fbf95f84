"""Detect steps that replace the files of a job with an artifact, or with a ref that the person who starts the run enters."""

from __future__ import annotations

from auditor.collectors.github_actions.parsing.workflow import Step
from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.readers.github_expressions import Prefix
from auditor.readers.text.regex import compile_lazily

_INPUT = compile_lazily(r"\binputs\.|\bclient_payload\b")


def downloads_into_workspace(step: Step) -> bool:
    """Return whether a step extracts an artifact of the run that started the workflow over the files of the job. It can
    replace the scripts and the configuration of later tools."""
    inputs = {name.lower().replace("_", "-"): text.text.strip() for name, text in step.inputs.items()}
    is_download = step.uses is not None and "download-artifact" in step.uses.text
    has_run = "workflow_run.id" in inputs.get("run-id", "")
    return is_download and has_run and "name" in inputs and inputs.get("path", ".") in {".", "./"}


def find_chosen_ref(step: Step, lookup: Lookup) -> str:
    """Return the ref of a checkout if it is an input that accepts any text, otherwise ""."""
    ref = next((text for name, text in step.inputs.items() if name.lower() == "ref"), None)
    if ref is None or not any(isinstance(option, Prefix) for option in lookup.value_of(ref).options):
        return ""
    written = lookup.fill(ref.text)
    return written if _INPUT.search(written) else ""
