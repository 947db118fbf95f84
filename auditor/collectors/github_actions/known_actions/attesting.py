"""Actions that create SBOMs and attestations."""

import re
from typing import Literal

from auditor.analysis.steps.effects.attesting import (
    COSIGN_VERSION,
    Predicate,
    SigningMethod,
    read_predicate,
    record_attestation,
)
from auditor.analysis.steps.images.digest_origin import NOTHING, digest_origin, locate_file
from auditor.analysis.steps.scripts.origins import SOUND
from auditor.collectors.github_actions.known_actions.artifacts import upload_sbom
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.model.facts.actions import Trace
from auditor.readers.text.references import split_words

# The programs and the usual names for checksums of files.
_FILE_CHECKSUMS = re.compile(r"(?i)sha\d*sum|checksums\.txt$")
# The commit of `sigstore/cosign-installer` in the printed steps -> its major version.
_INSTALLER_COMMITS = {"6f9f17788090df1f26f669e9d70d6ae9567deba6": 4}
_PROVENANCE = "https://slsa.dev/provenance/v1"
_SBOM_TYPES = {"cyclonedx": "https://cyclonedx.org/bom", "spdx": "https://spdx.dev/Document/v2.3"}


def install_cosign(step: ActionStep) -> None:
    """Record the version of cosign, which decides the format of signatures. Version 4 of the action installs cosign 3."""
    version = _INSTALLER_COMMITS.get(step.reference, step.version)
    default = "" if version is None else "3" if version >= 4 else "2" if version == 3 else "1"
    if step.reference == "v4.0.0":  # its cosign accepts more options than later ones
        default = "3.0.2"
    step.context.actions.current[COSIGN_VERSION] = step.value("cosign-release", default)


def create_sbom(step: ActionStep) -> None:
    """Record `anchore/sbom-action`, which runs Syft. By default, it scans the files of the repository."""
    image, file = step.value("image"), step.value("file")
    subject = f"registry:{image}" if image else f"file:{file}" if file else f"dir:{step.value('path', '.')}"
    words = ["syft", "scan", subject]
    if output := step.value("output-file"):
        words += ["-o", f"{step.value('format', 'spdx-json')}={output}"]
    if config := step.value("config"):
        words += ["--config", config]
    step.run(words, at=step.input_location("image"))
    if step.may_be_enabled("upload-artifact", default=True):
        upload_sbom(step, [*words, "-o", step.value("format", "spdx-json")])


def attest(step: ActionStep) -> None:
    """Record `actions/attest` for an image: an SBOM, any predicate, or SLSA provenance by default."""
    if sbom := step.value("sbom-path"):
        content = read_predicate(sbom, step.context, step.context.actions.files)
        _record(step, sbom, _SBOM_TYPES.get(content.body or "", ""), content)
    elif predicate_type := step.value("predicate-type"):
        path, text = step.value("predicate-path"), step.value("predicate")
        content = read_predicate(path or "-", step.context, step.context.actions.files, text)
        _record(step, path or "predicate", predicate_type, content)
    else:
        content = Predicate(body="provenance v1", source=NOTHING, made_by=step.context.identity)
        _record(step, "", _PROVENANCE, content)


def _record(step: ActionStep, predicate: str, predicate_type: str, content: Predicate) -> None:
    """Record the attestation of each image. By default, attestations are stored at GitHub, where admission controllers
    do not find them."""
    where: Literal["registry", "github"] = "registry" if step.is_enabled("push-to-registry") else "github"
    at = step.input_location("subject-digest", "subject-checksums")
    has_own_token = "secrets." in (token := step.value("github-token").lower()) or "steps." in token
    permissions = ("id-token",) if has_own_token and "github_token" not in token else ("attestations", "id-token")
    signing = SigningMethod(
        "actions/attest", "keyless", "", at, step.why, where, "bundle", sigstore="github", permissions=permissions
    )
    subjects = _find_subjects(step)
    if subjects and where == "github" and not step.value("subject-digest"):
        # `push-to-registry` would be no fix, because the action then rejects a list with several digests
        reason = f"`{step.tool}` stores the attestation of a list only at GitHub, and a cluster may not read it there"
        hint = "Attest each image with `subject-name`, `subject-digest` and `push-to-registry: true`."
        step.context.mark_unknown(("attests",), reason, at, hint)
        return
    for image, trace in subjects:
        record_attestation(step.context, signing, image, trace, predicate, predicate_type, content)


def _find_subjects(step: ActionStep) -> list[tuple[str, Trace]]:
    """Return the attested images with the origins of their digests. Files (`subject-path`) are ignored."""
    context, actions = step.context, step.context.actions
    if digest := step.value("subject-digest"):
        return [(step.value("subject-name"), digest_origin(digest, context, actions.files))]
    if step.value("subject-path"):
        return []
    file = step.value("subject-checksums")
    stored = next(iter(actions.storage.find(locate_file(file, context)).values()), None) if file else None
    if stored is not None and (origin := stored.origin) is not None and origin.kind == "build":
        builds = context.earlier_jobs.get(origin.job, actions).builds
        return [(build.image, origin) for build in builds if build.pushes]
    text = (stored.text if stored is not None else "") or ""
    lines = [split_words(line) for line in (text or file).splitlines()]
    traces = [
        (words[1].lstrip("*"), digest_origin(words[0], context, actions.files)) for words in lines if len(words) == 2
    ]
    if subjects := [(image, trace) for image, trace in traces if trace.kind in SOUND]:
        return subjects
    has_images = any(job.publishes for job in (actions, *context.earlier_jobs.values()))
    if (has_images and not _FILE_CHECKSUMS.search(text or file)) or step.may_be_enabled("push-to-registry"):
        reason = f"the workflow does not show which images `{step.tool}` attests"
        context.mark_unknown(("attests",), reason, step.at, "Set `subject-name` and `subject-digest`.")
    return []


def generate_provenance(step: ActionStep) -> None:
    """Record the reusable workflow of the SLSA project that attests an image."""
    image, digest = step.value("image"), step.value("digest")
    builder = f"https://github.com/{step.name}@refs/tags/{step.reference}"
    trace = digest_origin(digest, step.context, step.context.actions.files)
    content = Predicate(body="provenance v0.2", source=NOTHING, builder=builder, made_by=step.context.identity)
    signing = SigningMethod(step.tool, "keyless", "", step.input_location("digest"), step.why)
    record_attestation(step.context, signing, image, trace, "", "https://slsa.dev/provenance/v0.2", content)
