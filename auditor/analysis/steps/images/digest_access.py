"""Determine whether the digest of an image can reach a deployment. If it cannot, the deployment uses a tag."""

import re
from collections.abc import Collection, Iterable

from auditor.analysis.steps.context import Actions, Clues
from auditor.analysis.steps.images.digest_origin import exports_digest
from auditor.model.facts.actions import Touch, UnknownCommand
from auditor.readers.text.images import split
from auditor.readers.text.text_cache import cache_by_text

SCRIPT = re.compile(r"[\w./-]+\.(?:[cm]?[jt]s|go|php|pl|ps1|py|rb)")
"""A script in another language than that of the shell. Its text is searched, but not evaluated."""
_DIGEST = re.compile(
    r"(?i)digest|sha256:(?![0-9a-f]{64})|outputs\.(?:imageid|metadata)|metadata-file|tojson\((?:needs|steps)"
)
_KEEPS_DIGEST = re.compile(r"subject-digest=.*|echo [^\n>|;&`(]*\n?")
"""An input or a whole script that only attests or prints a digest."""
_COMPUTED = re.compile(r"outputs\.|\$\((?!find |ls )")  # a list of files is no digest
_SENT_DATA = re.compile(r"(?i)digest|sha256|outputs\.|@[\w./$-]+\.json|\$\((?:cat|jq) ")
"""Text of one request or server script that can contain a digest. Any output or file content counts."""
_RESOLVER = re.compile(r"(?i)(?<![a-z])(?:bazel|dagger|digest\w*|kbld|ko|pin|resolve|skaffold|werf)(?![a-z])")
_PRODUCT = re.compile(
    r"\w[\w.-]*/[\w.-]+@\S+$|(?:node|perl|python3?|ruby) -(?:[ce]\b|$| )"
    r"|(?:\$\S+ )?envsubst(?: |$)"  # the variable contains assignments
    r"|(?:caprover|curl|docker|docker-compose|ecs|ecs-deploy|ecspresso|gomplate|j2|jinja2|nomad|render|sshpass)"
    r"(?: |$)"
)
"""A published action, code in the pipeline, or a program that uses the reference which it receives."""


def names_digest(texts: Iterable[str]) -> bool:
    """Return whether a text refers to a digest that is not hard-coded, and can pass it on."""
    return any(map(_names_digest, texts))


@cache_by_text
def _names_digest(text: str) -> bool:
    return _DIGEST.search(text) is not None and not _KEEPS_DIGEST.fullmatch(text)


def run_has_digest(actions: Actions, earlier_jobs: Collection[Actions]) -> bool:
    """Return whether a step of a job can obtain a digest, or an earlier job can pass one on."""
    if any("publishes" in job.unknown_lists for job in earlier_jobs):
        return True
    if any(_RESOLVER.search(effect.command) for effect in actions.unknown_effects[actions.effects_before_build :]):
        return True
    if actions.publishes and any(map(_may_read_digest, actions.unknown_effects[actions.effects_before_build :])):
        return True
    return any(map(_job_has_digest, (*earlier_jobs, actions)))


def may_receive_digest(touch: Touch, actions: Actions, *, has_digest: bool, has_mutable_tag: bool) -> bool:
    """Return whether a digest can reach a deployment. `has_digest`: the result of `run_has_digest`. Another machine
    receives only the request, the script and copied files."""
    clues = actions.clues.get(touch.at, Clues())
    is_remote = (touch.tool == "ssh" and len(touch.images) == 1) or "redeploy" in clues.arguments[:3]
    if touch.tool == "curl" or (is_remote and has_mutable_tag and not _may_copy_digest(actions)):
        has_digest = has_digest and _SENT_DATA.search(" ".join(list_words(clues))) is not None
    values = [image.trace.text for image in touch.images if not split(image.trace.text)[1]]
    is_computed = bool(actions.publishes) and touch.tool != "aws" and any(map(_COMPUTED.search, values))
    is_pinned = bool(touch.unread) and any("@sha256:" in word for word in clues.arguments)
    return has_digest or is_computed or is_pinned


def _may_copy_digest(job: Actions) -> bool:
    """Return whether a job copies files to a server, and inserts a digest into a file."""
    images = [image.trace.text for edit in job.edits for image in edit.images]
    return bool(job.server_copies) and names_digest([*images, *filter(None, job.edited_texts.values())])


def may_look_up_digest(job: Actions) -> bool:
    """Return whether a job runs a program that resolves tags, or a script whose text was not searched for digests."""
    commands = [effect.command for effect in job.unknown_effects]
    words = () if job.follows_push or job.publishes else (word for text in commands for word in text.split()[:4])
    return any(map(_RESOLVER.search, commands)) or any(map(SCRIPT.fullmatch, words))


def _may_read_digest(effect: UnknownCommand) -> bool:
    """Return whether an unknown command can read the digest of the last push from Docker."""
    words = effect.command.split()
    is_searched = any(map(SCRIPT.fullmatch, words[:4]))
    return not (is_searched or _PRODUCT.match(effect.command))


def _job_has_digest(job: Actions) -> bool:
    """Return whether a job looks up, exports or refers to a digest, or cannot be read."""
    if job.may_have_digest or job.lookups or job.digest_checks or job.unreadable_reason or exports_digest(job):
        return True
    texts = [word for clues in job.clues.values() for word in list_words(clues)]
    return names_digest([*texts, *(image.trace.text for touch in job.touches for image in touch.images)])


def list_words(clues: Clues) -> list[str]:
    """Return the words of a command, and of the commands that it runs on a server."""
    return [*clues.arguments, *(word for command in clues.server_commands for word in command.words)]
