"""Plugins for signatures and security scans."""

from msgspec import UNSET

from auditor.analysis.steps.context import remove_marks
from auditor.analysis.steps.effects import sboms
from auditor.analysis.steps.effects.attesting import (
    SigningMethod,
    predicate_uri,
    read_predicate,
    record_attestation,
    record_signature,
)
from auditor.analysis.steps.effects.scanning import parse_severities, record_scan
from auditor.analysis.steps.files.storage import Sbom
from auditor.analysis.steps.images.digest_origin import NOTHING, image_origin
from auditor.analysis.tools.hooks.scanners import scan_exclusions
from auditor.analysis.tools.hooks.scanners.scan_exclusions import TRIVY_SETTINGS, Settings, settings_file
from auditor.collectors.gocdnext import NEWEST
from auditor.collectors.gocdnext.plugin_steps.step import Step
from auditor.model.facts.actions import ScanCause, SignatureFormat
from auditor.readers.text.files import Unreadable
from auditor.words import clip

_KMS = ("awskms://", "gcpkms://", "azurekms://", "hashivault://", "k8s://", "pkcs11:")
_TRIVY_SUBJECTS = {"image": "image", "repo": "repository", "config": "configuration"}


def cosign(step: Step) -> None:
    context, image = step.context, step.value("image")
    trace = image_origin(image, context)
    key, secret = _signing_key(step)
    action = step.value("action")
    signing = SigningMethod("cosign", key, secret, step.input_location("image"), format=_signature_format(step))
    if action == "sign":
        record_signature(context, signing, image, trace)
    elif action == "attest":
        kind, predicate = predicate_uri(step.value("predicate-type")), step.value("predicate")
        record_attestation(context, signing, image, trace, predicate, kind, read_predicate(predicate, context, {}))


def _signature_format(step: Step) -> SignatureFormat:
    """Return the format that the plugin writes. It contains cosign 3 since 0.127. A plugin without a known release
    counts as old if `version` names an older server."""
    # upstream: klinux/gocdnext CHANGELOG.md, since 0.127
    if (has_cosign_3 := step.is_since(127)) is None and step.pipeline_context.version == NEWEST:
        return "unknown"
    return "bundle" if has_cosign_3 else "legacy"


def _signing_key(step: Step) -> tuple[str, str]:
    """Return the kind of the signing key, and the name of the secret that contains it, or ""."""
    for name, kind in (("key-content", "content"), ("key", "file")):
        value = step.value(name)
        if not value:
            continue
        secrets = step.context.secrets_in(value)
        if "PRIVATE KEY-----" in value:
            return "written", ""
        if name == "key" and value.startswith("env://"):
            return "environment", value.removeprefix("env://")
        if name == "key" and value.startswith(_KMS):
            return "kms", ""
        is_expression = value.startswith("${{") and value.endswith("}}")
        return kind, secrets[0] if secrets else value[3:-2].strip() if is_expression else ""
    return "keyless", ""


def _why_exit_code_ignores(step: Step) -> str:
    """Return why `exit-code` ignores findings, or ""."""
    code = step.value("exit-code")
    if "$" in code:
        return "the exit code is set by a value that the file does not contain"
    return "the exit code for findings is 0" if code.isdecimal() and int(code) == 0 else ""


def _exit_code_cause(step: Step) -> ScanCause:
    return "exit_code" if _why_exit_code_ignores(step) else UNSET


def trivy(step: Step) -> None:
    subject = _TRIVY_SUBJECTS.get(step.value("scan-type"), "filesystem")
    severities = parse_severities(step.value("severity"))
    trace = image_origin(step.value("target"), step.context) if subject == "image" else NOTHING
    reason, cause = _why_exit_code_ignores(step), _exit_code_cause(step)
    category = "misconfigurations" if subject == "configuration" else "vulnerabilities"
    at = step.input_location("exit-code" if reason else "target")
    if (sbom_format := sboms.parse_format(step.value("format"))) != "other":
        omits = f"the files in `{clip(remove_marks(step.value('skip-dirs')))}`" if step.value("skip-dirs") else ""
        step.context.actions.sboms[step.value("output")] = Sbom(trace, sbom_format, omits=omits)
        return
    command = step.command(["trivy"])
    try:
        # Options that the entry point passes override trivy.yaml, so only its other settings apply.
        file = settings_file(step.context, [command.variable("TRIVY_CONFIG") or "trivy.yaml"], {})
        options = {"skip-dirs": step.value("skip-dirs")}
        settings = Settings(lambda name: options.get(name, ""), command.variable, "TRIVY_", file, TRIVY_SETTINGS)
        scanners = settings.parts("scanners")
        if not reason and category == "vulnerabilities" and scanners and "vuln" not in scanners:
            reason = f"it does not scan for vulnerabilities (`{clip(','.join(scanners))}`)"
        if not reason and category == "vulnerabilities":
            reason = scan_exclusions.trivy(settings, step.context, {}, subject=subject, target=step.value("target"))
            cause = scan_exclusions.trivy_cause(settings)
            if reason and reason == scan_exclusions.trivy_skips(settings, step.context, subject):
                at = step.input_location("skip-dirs")
    except Unreadable as error:
        step.context.mark_unknown(("scans", "checks"), error.reason, step.at)
        return
    details = {"severities": severities, "target": trace, "ignores_unfixed": step.value("ignore-unfixed") == "true"}
    record_scan(step.context, "trivy", subject, category, reason, at, cause=cause, **details)


def gitleaks(step: Step) -> None:
    reason = _why_exit_code_ignores(step) or scan_exclusions.limited_folder(step.value("path"), step.context)
    # upstream: klinux/gocdnext plugins/gitleaks/entrypoint.sh, up to 0.93
    allowed = step.value("allowlist-paths").replace(",", " ").split()
    if not reason and any(
        scan_exclusions.matches_any_text(pattern) or not pattern.strip("._-/") for pattern in allowed
    ):
        reason = "`allowlist-paths` allows all paths"
    try:
        reason = reason or scan_exclusions.gitleaks(
            step.value("config"), step.command([]), step.context, step.value("path")
        )
    except Unreadable as error:
        step.context.mark_unreadable(("scans", "checks"), error, step.at)
        return
    at = step.input_location("exit-code" if reason else "scan-mode")
    record_scan(step.context, "gitleaks", "repository", "secrets", reason, at, cause=_exit_code_cause(step))


def _why_fail_on_ignores(step: Step) -> str:
    """Return why `fail-on` ignores findings, or ""."""
    return "`fail-on: none` ignores findings" if step.value("fail-on").lower() == "none" else ""


def osv(step: Step) -> None:
    try:
        # upstream: klinux/gocdnext plugins/osv-scanner/entrypoint.sh, up to 0.93
        no_sources_reason = ""
        if not step.is_enabled("fail-on-no-sources", "true"):
            no_sources_reason = scan_exclusions.missed_dependencies(step.value("dir"), step.context)
        reason = _why_fail_on_ignores(step) or no_sources_reason
        reason = reason or scan_exclusions.osv(step.value("config"), {}, step.context)
    except Unreadable as error:
        step.context.mark_unknown(("scans", "checks"), error.reason, step.at)
        return
    at = step.input_location("dir" if reason == no_sources_reason else "fail-on")
    record_scan(step.context, "osv-scanner", "filesystem", "vulnerabilities", reason, at)


def semgrep(step: Step) -> None:
    reason = _why_fail_on_ignores(step)
    record_scan(step.context, "semgrep", "filesystem", "vulnerabilities", reason, step.input_location("fail-on"))


def nuclei(step: Step) -> None:
    reason, cause = _why_exit_code_ignores(step), _exit_code_cause(step)
    severities, at = parse_severities(step.value("fail-on")), step.input_location("exit-code")
    record_scan(step.context, "nuclei", "filesystem", "vulnerabilities", reason, at, severities=severities, cause=cause)
