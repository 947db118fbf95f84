"""Find the unread actions and workflows that may create a Git tag or a release."""

from __future__ import annotations

from auditor.analysis.production.signs import JobSigns
from auditor.analysis.vocabulary.secrets import is_for_git_host
from auditor.collectors.github_actions.calls.expand import JobNode
from auditor.collectors.github_actions.credentials.permissions import permissions_of
from auditor.readers.text.regex import compile_lazily

_USES = compile_lazily(r"[\w.-]+/(?:[\w./-]*/)?([\w.-]+)/?@\S+")
_CREATES_TAG = compile_lazily(
    r"(?i)(?:auto(?:matic)?|bump|create|git(?:hub)?|push|release|semantic).?(?:a.)?(?:new.)?(?:release|tag|version)"
    r"|version.?bump|tag.?(?:and.)?(?:release|version)|release.automation"
)
_VERSIONING = compile_lazily(r"(?i)bump|git.?tag|semantic|[-_]and[-_]")
"""Names that indicate a Git tag even beside another subject."""
_OTHER_SUBJECT = compile_lazily(
    r"(?i)(?<![a-z])(?:get|pr|read)(?![a-z])|branch|changelog|comment|docker|draft|image|jira|note|octopus|pull|sentry"
)


def note_possible_tags(job: JobSigns, node: JobNode) -> None:
    """Record a gap if an action or workflow is named after creating tags, and can write to the repository. The gap is
    for one field, so that the controls for images, which read only `tag_creations.what`, keep their results."""
    context = job.context
    for effect in context.actions.unknown_effects if job.is_releasing and not context.actions.tag_creations else ():
        if (uses := _USES.fullmatch(effect.command)) is None:
            continue
        names = [uses[1], *job.clues(effect.at).titles[:1]]
        is_other = any(map(_OTHER_SUBJECT.search, names)) and not _VERSIONING.search(uses[1])
        if is_other or not any(map(_CREATES_TAG.search, names)):
            continue
        has_token = node.job.inherits_secrets or any(node.problem or is_for_git_host(name) for name in context.secrets)
        if has_token or permissions_of(node).allows_write("contents"):
            hint = node.hint or "Create the tag with `git tag` or `gh release create`, or add a waiver."
            reason = f"{effect.message}. It may create a tag"
            context.mark_unknown(("tag_creations.tool",), reason, effect.at, hint)
