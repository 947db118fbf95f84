"""Record signatures and attestations of cosign, notation, syft and Binary Authorization."""

from typing import Literal

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.reconciliation.exemptions import hash_content
from auditor.analysis.reconciliation.shapes.signatures import list_unknown_variables
from auditor.analysis.steps import options
from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.effects import sboms
from auditor.analysis.steps.effects.attesting import (
    SigningMethod,
    describe_sbom,
    predicate_uri,
    read_predicate,
    record_attestation,
    record_signature,
)
from auditor.analysis.steps.images.digest_origin import image_origin, is_withheld
from auditor.analysis.steps.images.images import record_copy
from auditor.analysis.tools.hooks.cosign_versions import find_obstacle, find_version, read_option
from auditor.analysis.tools.loading import find_options, require_program
from auditor.model.facts.actions import Obstacle, ProofRisk, SignatureFormat, Sigstore
from auditor.readers.shell.state import Command
from auditor.readers.text.images import split

_COSIGN = require_program("cosign").options
_KMS = ("awskms://", "gcpkms://", "azurekms://", "hashivault://", "k8s://", "pkcs11:")
_OWN_MIRROR = "cosign mirror"
"""Key in `Actions.current` if the job has replaced the TUF repository of cosign."""


def cosign(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], _COSIGN)
    arguments.drop_unknown_values(verbs=1, operands=2 if arguments.verb == "copy" else 1)
    verb, images = arguments.verb, arguments.positional[1:]
    if verb == "initialize" and arguments.has("--mirror"):
        context.actions.current[_OWN_MIRROR] = "true"
    if verb == "copy" and len(images) == 2:
        _record_copy(command, arguments, context)
    if verb not in {"sign", "attest"} or arguments.is_off("--upload") or arguments.is_on("--no-upload"):
        return
    for name in list_unknown_variables([*command.variables, *command.prefix]):
        if arguments.last("--key") != f"env://{name}" and name not in context.secrets:
            value = hash_content(command.prefix.get(name, "\n".join(command.variables.get(name, ()))))
            context.actions.proof_risks.append(ProofRisk(of="variable", name=name, hash=value, at=command.at))
    key, secret = _signing_key(arguments.last("--key") or command.variable("COSIGN_KEY"), command, context)
    signing = SigningMethod(
        "cosign", key, secret, command.at, command.weakness, format=_find_format(arguments, context)
    )
    signing = _add_services(signing, arguments, command, context)
    obstacle = find_obstacle(arguments, command, context) or _find_withheld_input(images, command, context)
    signing = replace(signing, obstacle=obstacle or UNSET)
    for image in images:
        trace = image_origin(image, context, command.files)
        if verb == "sign":
            record_signature(context, signing, image, trace)
        else:
            predicate = arguments.last("--predicate")
            content = read_predicate(predicate, context, command.files, command.stdin)
            kind = predicate_uri(arguments.last("--type"))
            record_attestation(context, signing, image, trace, predicate, kind, content)


def _find_withheld_input(images: list[str], command: Command, context: JobContext) -> Obstacle | None:
    """Return the withheld job output from which `xargs` reads the names of the images, if there is one."""
    if not any(image.startswith("${stdin}") for image in images):
        return None
    outputs = (word for source in command.sources for word in source.words[1:] if is_withheld(word, context))
    return next((Obstacle(cause="withheld", text=remove_marks(word)) for word in outputs), None)


def _record_copy(command: Command, arguments: options.Options, context: JobContext) -> None:
    """Record `cosign copy`, which copies only legacy proofs. With `--only`, it adds them to an earlier copy."""
    source, target = arguments.positional[1:]
    if not arguments.has("--only", "--sig-only") and split(target)[1]:
        record_copy(command, source, target, context, proofs=["legacy"])
        return
    name, publishes = remove_marks(split(target)[0]), context.actions.publishes
    for index, each in enumerate(publishes):
        if each.image == name and isinstance(each.copied_proofs, list):
            publishes[index] = replace(each, copied_proofs=[*each.copied_proofs, "legacy"])


def _add_services(
    signing: SigningMethod, arguments: options.Options, command: Command, context: JobContext
) -> SigningMethod:
    """Add the Sigstore instance, the log entry and the permission that follow from the options of cosign."""

    def read(name: str) -> str:
        return read_option(name, arguments, command)

    upload, fulcio = read("tlog-upload").lower(), read("fulcio-url")
    has_configuration = bool(read("signing-config"))
    log_entry: Literal["yes", "no", "unknown"] = "unknown" if has_configuration or "$" in upload else "yes"
    signing = replace(signing, log_entry="no" if upload in {"false", "0"} else log_entry)
    if signing.key != "keyless" or arguments.has("--key", "--sk"):
        return signing
    sigstore: Sigstore = "other" if fulcio and "//fulcio.sigstore.dev" not in fulcio else "public"
    if has_configuration or "$" in fulcio or (not fulcio and _OWN_MIRROR in context.actions.current):
        sigstore = "unknown"
    has_token = read("identity-token") or read("oidc-provider") or command.variable("SIGSTORE_ID_TOKEN")
    return replace(signing, sigstore=sigstore, permissions=() if has_token else ("id-token",))


def _find_format(arguments: options.Options, context: JobContext) -> SignatureFormat:
    """Return the format that cosign writes. Bundles are the default since version 3."""
    if "$" in arguments.last("--new-bundle-format"):
        return "unknown"
    if arguments.has("--new-bundle-format"):
        return "bundle" if arguments.is_on("--new-bundle-format") else "legacy"
    major = find_version(context).partition(".")[0]
    return "legacy" if major in {"1", "2"} else "bundle" if major.isdecimal() else "unknown"


def _signing_key(reference: str, command: Command, context: JobContext) -> tuple[str, str]:
    """Return the type of a key, and the secret that contains it."""
    if not reference:
        return "keyless", ""
    if reference.startswith("env://"):
        name = reference.removeprefix("env://")
        secrets = context.secrets_in(command.variable(name))
        if "PRIVATE KEY-----" in command.variable(name):
            return "written", ""
        return "environment", secrets[0] if secrets else name
    if reference.startswith(_KMS):
        return "kms", ""
    content = command.files.get(reference, "")
    if "PRIVATE KEY-----" in content:
        return "written", ""
    secrets = context.secrets_in(content) or context.secrets_in(reference)
    temporary_paths = ("/dev/", "/tmp/", "/run/", "/proc/", "${", "$(")  # noqa: S108 - paths in audited commands
    temporary = "mktemp" in reference or reference.startswith(temporary_paths)
    return ("content" if secrets and temporary else "file"), secrets[0] if secrets else ""


def notation(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], find_options("notation"))
    arguments.drop_unknown_values(verbs=1, operands=1)
    if arguments.verb == "sign":
        key = "kms" if arguments.has("--plugin") else "file"
        signing = SigningMethod("notation", key, "", command.at, command.weakness, format="notation")
        for image in arguments.positional[1:]:
            record_signature(context, signing, image, image_origin(image, context, command.files))


def binary_authorization(command: Command, context: JobContext) -> bool:
    """Record an attestation of Binary Authorization, which is a signature with a key in Cloud KMS."""
    image = options.parse(command.words[1:], frozenset({"--artifact-url"})).last("--artifact-url")
    if image:
        signing = SigningMethod("gcloud", "kms", "", command.at, command.weakness, format="binauthz")
        record_signature(context, signing, image, image_origin(image, context, command.files))
    return bool(image)


def syft(command: Command, context: JobContext) -> None:
    """Record `syft attest`, which creates and signs an SBOM."""
    if "attest" not in command.words[1:]:
        return
    if (created := sboms.find_created_sboms(command.words, context, command.files, command.variable)) is None:
        return
    arguments, sbom = options.parse(command.words[1:], sboms.SYFT), created[1]
    key, secret = _signing_key(arguments.last("--key"), command, context)
    signing = SigningMethod("syft", key, secret, command.at, command.weakness, format=_find_format(arguments, context))
    uri = predicate_uri("cyclonedx" if sbom.form == "cyclonedx" else "spdxjson")
    predicate = describe_sbom(sbom, context.identity)
    record_attestation(context, signing, arguments.positional[-1], sbom.source, "", uri, predicate)
