"""Record attestations. Plugins and commands use this module."""

from collections.abc import Mapping
from pathlib import PurePosixPath
from typing import Any, Literal

from msgspec import UNSET, Struct, UnsetType

from auditor.analysis.steps.context import Actions, Artifacts, JobContext, remove_marks
from auditor.analysis.steps.effects import sboms
from auditor.analysis.steps.effects.predicate_types import COSIGN_TYPES
from auditor.analysis.steps.files.storage import Sbom
from auditor.analysis.steps.images.digest_origin import NOTHING, covers, is_withheld, locate_file
from auditor.model.facts.actions import Attest, Body, Obstacle, Sign, SignatureFormat, Sigstore, Trace
from auditor.model.place import At
from auditor.readers.text.images import split

COSIGN_VERSION = "cosign version"
"""Key in `Actions.current` for the version of cosign that the job has installed."""
_COSIGN_IMAGES = frozenset({"ghcr.io/sigstore/cosign/cosign", "gcr.io/projectsigstore/cosign"})
_BODIES: dict[str, Body] = {"cyclonedx": "cyclonedx", "spdx": "spdx"}


class SigningMethod(Struct, frozen=True):
    """How an image or attestation is signed."""

    tool: str
    key: str
    """The type of the key, such as `keyless` or `kms`."""
    secret: str
    """The secret that contains the key."""
    at: At
    why: str = ""
    """Why a failure does not fail the job, "" if it does."""
    where: Literal["registry", "github"] = "registry"
    """Where the attestation is stored."""
    format: SignatureFormat = "legacy"
    sigstore: Sigstore | UnsetType = UNSET
    log_entry: Literal["yes", "no", "unknown"] | UnsetType = UNSET
    permissions: tuple[str, ...] = ()
    obstacle: Obstacle | UnsetType = UNSET


class Predicate(Struct, frozen=True):
    """The content of a predicate file. Unknown fields are None."""

    body: Body | None = None
    source: Trace | None = None
    platform: str = ""
    omits: str = ""
    builder: str = ""
    made_by: str = ""
    is_built_by_workflow: bool = False


def note_cosign_image(reference: str, context: JobContext) -> None:
    """Record the version of cosign if a job runs in one of its official images, whose tag is the version."""
    name, tag, _ = split(reference)
    if name in _COSIGN_IMAGES:
        context.actions.current[COSIGN_VERSION] = tag.removesuffix("-dev")


def predicate_uri(name: str) -> str:
    """Return the predicate type in the in-toto statement."""
    return COSIGN_TYPES.get(name or "custom", remove_marks(name))


def _list_signing_fields(context: JobContext, signing: SigningMethod, image: str, trace: Trace) -> dict[str, Any]:
    """Return the fields that signatures and attestations share."""
    method = {"tool": signing.tool, "key": signing.key, "secret": signing.secret, "at": signing.at}
    name, obstacle = split(image)[0], signing.obstacle
    if trace.kind != "none" and is_withheld(name, context):  # an empty reference has its own finding
        obstacle = Obstacle(cause="withheld", text=remove_marks(name))
    return {
        "image": remove_marks(name),
        "obstacle": obstacle,
        "target": trace,
        "format": signing.format,
        "sigstore": signing.sigstore,
        "log_entry": signing.log_entry,
        "permissions": list(signing.permissions) or UNSET,
        "fails": not signing.why,
        "why": signing.why,
        **method,
    }


def record_signature(context: JobContext, signing: SigningMethod, image: str, trace: Trace) -> None:
    """Record the signature of an image."""
    context.actions.signs.append(Sign(**_list_signing_fields(context, signing, image, trace)))


def record_attestation(
    context: JobContext,
    signing: SigningMethod,
    image: str,
    trace: Trace,
    predicate: str,
    predicate_type: str,
    content: Predicate,
) -> None:
    """Record an attestation."""
    if content.body is None and predicate_type == COSIGN_TYPES["vuln"]:  # no control depends on the result of a scan
        content = Predicate(body="other", source=NOTHING, made_by=content.made_by)
    context.actions.attests.append(
        Attest(
            predicate=remove_marks(predicate),
            predicate_type=predicate_type,
            body=content.body,
            source=content.source,
            platform=remove_marks(content.platform),
            omits=content.omits,
            builder=remove_marks(content.builder),
            builder_is_subject=(content.is_built_by_workflow and signing.key == "keyless") or UNSET,
            made_by=content.made_by,
            where=signing.where,
            **_list_signing_fields(context, signing, image, trace),
        )
    )


def read_predicate(path: str, context: JobContext, files: Mapping[str, str], stdin: str = "") -> Predicate:
    """Return the predicate in a file that this job wrote, or that another job wrote and this job downloads."""
    if path in {"-", "/dev/stdin"} and stdin:
        return _predicate_from_text(stdin, context, files, context.identity)
    if not path or "$" in path or path.startswith("/dev/"):
        return Predicate()
    actions = context.actions
    file = next(iter(actions.storage.find(locate_file(path, context)).values()), None)
    name, maker = (file.name, file.job) if file is not None and file.job else (path, context.identity)
    predicate = _written_predicate(name, actions, files, context, maker)
    if predicate is not None:
        return predicate
    if maker != context.identity or actions.storage.may_be_downloaded(locate_file(path, context)):
        return Predicate()
    for artifacts in context.artifacts:
        if (artifact_path := _path_in_artifacts(artifacts, path)) is None:
            continue
        earlier_actions = context.earlier_jobs.get(artifacts.job) if artifacts.same_run else None
        if earlier_actions is None:
            return Predicate()
        return _written_predicate(artifact_path, earlier_actions, earlier_actions.files, context, artifacts.job) or (
            Predicate(made_by=artifacts.job) if _may_be_written(artifact_path, earlier_actions) else UNWRITTEN
        )
    return Predicate() if _may_be_written(path, actions) or context.has_cache or actions.has_cloned else UNWRITTEN


UNWRITTEN = Predicate(body="unwritten", source=NOTHING)


def _path_in_artifacts(artifacts: Artifacts, path: str) -> str | None:
    """Return the path of a file in downloaded artifacts, None if they do not contain it."""
    folder, relative = artifacts.folder.strip().removeprefix("./").strip("/"), path.removeprefix("./")
    if folder and folder != ".":
        if not relative.startswith(folder + "/"):
            return None
        relative = relative[len(folder) + 1 :]
    return relative if not artifacts.paths or any(covers(pattern, relative) for pattern in artifacts.paths) else None


def _written_predicate(
    path: str, actions: Actions, files: Mapping[str, str], context: JobContext, maker: str
) -> Predicate | None:
    for candidate in (path, path.removeprefix("./"), "./" + path):
        if candidate in actions.sboms and files.get(candidate, "") == actions.sbom_file_texts.get(candidate, ""):
            return _predicate_from_sbom(actions.sboms[candidate], maker)
        if candidate in files:
            return _predicate_from_text(files[candidate], context, files, maker)
    name = PurePosixPath(path).name  # after `cd`, the path of the same file is shorter
    matching = [candidate for candidate in (*actions.sboms, *files) if PurePosixPath(candidate).name == name]
    if len(matching) != 1:
        return None
    if matching[0] in actions.sboms:
        return _predicate_from_sbom(actions.sboms[matching[0]], maker)
    return _predicate_from_text(files[matching[0]], context, files, maker)


def _predicate_from_text(content: str, context: JobContext, files: Mapping[str, str], maker: str) -> Predicate:
    sbom = sboms.find_printed_sbom(content, context, files)
    if sbom is not None:
        return _predicate_from_sbom(sbom, maker)
    from auditor.analysis.steps.effects import predicate_body

    body = predicate_body.classify_body(content, files.get)
    return Predicate(
        body=body,
        source=NOTHING if body is not None else None,
        builder=predicate_body.find_builder(content, files.get),
        made_by=maker,
        is_built_by_workflow=predicate_body.is_built_by_workflow(content, files.get),
    )


def describe_sbom(sbom: Sbom, maker: str) -> Predicate:
    """Return an SBOM as a predicate. `maker`: the job that created it."""
    return Predicate(_BODIES.get(sbom.form, "other"), sbom.source, sbom.platform, sbom.omits, made_by=maker)


def _predicate_from_sbom(sbom: Sbom, maker: str) -> Predicate:
    return describe_sbom(sbom, maker) if sbom.form else Predicate()


def _may_be_written(path: str, actions: Actions) -> bool:
    """Return whether an unknown command, or one that contains the file name, may have written the file."""
    return bool(actions.unread_code or actions.unreadable_reason) or PurePosixPath(path).name in actions.mentioned_files
