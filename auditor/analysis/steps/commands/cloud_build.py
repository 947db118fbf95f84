"""Record what the configuration of `gcloud builds submit` may push and deploy. Its steps are not evaluated."""

from __future__ import annotations

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.deployments import record_touch
from auditor.analysis.steps.manifests import unknown_setting
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.regex import compile_lazily

_COMMENT = compile_lazily(r"(?m)(?:^|[ \t])#.*")
_PUSHES = compile_lazily(r"""\bpush\b|--destination|--publish|\bimages"?:""")
_DEPLOYS = compile_lazily(
    r"""(?:[\s"'\[]|gke-)(?:apply|deploy)(?![\w/.-])|(?:helm|services)\W{1,20}up|set\W{1,20}image"""
)


def record_submission(command: Command, credentials: list[str], context: JobContext) -> bool:
    """Record an unknown push, and a deployment with an unknown result. Return whether the build deploys."""
    arguments = options.parse(command.words[1:], frozenset({"--config", "--project"}))
    name = arguments.last("--config") or "cloudbuild.yaml"
    try:
        text = _COMMENT.sub("", context.read_text(name, command.files) or "")
    except Unreadable:
        text = ""
    pushes = not text or _PUSHES.search(text) is not None
    if pushes:
        reason = "Cloud Build can push an image, and its steps are not evaluated"
        context.mark_unknown(("publishes",), reason, command.at, "Build the image in the pipeline.")
    if not _DEPLOYS.search(text):
        return False
    record_touch(
        context,
        command.at,
        "deploy",
        "gcloud",
        cluster=arguments.last("--project"),
        credentials=credentials,
        images=[unknown_setting(name, command)] if pushes or "image" in text else [],
        platform="other",
        waits="" if arguments.has("--async") else "unknown",
    )
    return True
