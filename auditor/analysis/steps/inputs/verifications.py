"""Recognize commands that verify a checksum, or which ref built a file or image."""

import re
from collections.abc import Iterable
from contextlib import suppress

from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.inputs.fetched import Verification
from auditor.analysis.steps.inputs.sources import COMMIT, RUN_COMMIT, name_ref, name_repository
from auditor.model.facts.actions import ImageSetting
from auditor.model.ids import repository_of
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split

_VERIFIERS = frozenset({"cosign", "gh", "slsa-verifier"})
_REFS = ("--source-ref", "--certificate-github-workflow-ref")
_REPOSITORIES = ("--source-uri", "--certificate-github-workflow-repository", "--repo", "-R")
_IDENTITIES = ("--cert-identity", "--certificate-identity")
_PATTERNS = ("--cert-identity-regex", "-i", "--certificate-identity-regexp")
_VALUED = frozenset(
    {*_REFS, *_REPOSITORIES, *_IDENTITIES, *_PATTERNS, "--source-branch", "--source-tag", "--source-digest"}
)
_IDENTITY = re.compile(r"\^?https://github\.com/(\$\{.*?\}\}?|[\w.-]+/[\w.-]+)/[^@|]*@(refs/(?:heads|tags)/[^|]*)")
_WILDCARD = re.compile(r"(?:\.[*+?]|[\[($]).*")
_RUN_REF = re.compile(r"\$\{\{ ?github\.ref ?\}\}|\$\{GITHUB_REF\}")
_SUMS = re.compile(r"\bsha(?:256|384|512)?sum\b")
_HASH = re.compile(r"(?i)\b[0-9a-f]{64,128}\b")


def record_image_verification(command: Command, context: JobContext) -> None:
    """Record the verification of an image by digest. A tag can move afterwards."""
    for verification in _list_provenance(command, context):
        if digest := split(verification.subject)[2]:
            context.actions.fetched.verifications.append(verification._replace(subject=digest))


def find_verification(image: ImageSetting, verifications: Iterable[Verification]) -> Verification | None:
    """Return the verification of the digest in an image setting."""
    return next((item for item in verifications if f"@{image.trace.text}".endswith(f"@{item.subject}")), None)


def mark_verified_images(images: Iterable[ImageSetting], context: JobContext) -> None:
    """Record which images of a deployment the job has verified so far."""
    fetched = context.actions.fetched
    for image in images if fetched.verifications else ():
        if (verification := find_verification(image, fetched.verifications)) is not None:
            fetched.verified_images[image.at, image.trace.text] = verification


def list_file_verifications(command: Command, context: JobContext) -> list[Verification]:
    """Return the verifications of files by a command. A checksum counts only if reviewed files contain it."""
    text = " ".join([*command.words, command.stdin])
    if not _SUMS.search(text):
        return _list_provenance(command, context)
    if not {"-c", "--check"}.isdisjoint(command.words):
        for name in command.words[1:]:
            with suppress(Unreadable):
                text += " " + (context.read_text(name, command.files) or "")
    is_enforced = command.stops or command.fails
    return [Verification(text)] if is_enforced and _HASH.search(text) else []


def _list_provenance(command: Command, context: JobContext) -> list[Verification]:
    """Return the verifications of a command that accepts only one repository, and only certain refs."""
    if (
        command.name not in _VERIFIERS
        or command.weakness
        or not any(w.startswith("verify") for w in command.words[1:3])
    ):
        return []
    arguments = options.parse(map(remove_marks, command.words[1:]), _VALUED)
    subjects, commit = arguments.positional[1:], arguments.last("--source-digest")
    repository, ref = arguments.last(*_REPOSITORIES).rpartition("github.com/")[2], arguments.last(*_REFS)
    ref = ref or next((f"refs/heads/{name}" for name in arguments.all("--source-branch")), "")
    ref = ref or next((f"refs/tags/{name}" for name in arguments.all("--source-tag")), "")
    pattern = arguments.last(*_PATTERNS)
    if identity := _IDENTITY.fullmatch(arguments.last(*_IDENTITIES) or pattern.replace("\\", "")):
        # The identity of a workflow in another repository does not show which branch called it.
        owners = {
            repository,
            repository_of(context.identity),
            *(split(name)[0].partition("/")[2] for name in subjects),
        }
        if ref or identity[1] in owners or not name_repository(identity[1]):
            is_exact = not pattern or (pattern.endswith("$") and not _WILDCARD.search(identity[2][:-1]))
            signed = identity[2].removesuffix("$") if is_exact else _WILDCARD.sub("", identity[2]) + "*"
            repository, ref = repository or identity[1], ref or signed
    if repository and (_RUN_REF.fullmatch(ref) or RUN_COMMIT.fullmatch(commit) or COMMIT.fullmatch(commit)):
        return [Verification(subject) for subject in subjects]
    if "$" in ref:
        ref = ref.partition("$")[0] + "*"
    is_fixed = repository and ref.startswith("refs/")
    return [Verification(subject, name_repository(repository), name_ref(ref)) for subject in subjects if is_fixed]
