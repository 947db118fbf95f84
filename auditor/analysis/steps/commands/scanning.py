"""Record scans: their targets, and whether findings fail the job."""

from __future__ import annotations

from msgspec import UNSET

from auditor.analysis.steps import options, scan_exclusions
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.digest_origin import NOTHING, image_origin
from auditor.analysis.steps.options import Options
from auditor.analysis.steps.sboms import parse_format
from auditor.analysis.steps.scan_exclusions import TRIVY_SETTINGS, Settings, settings_file
from auditor.analysis.steps.scanning import record_scan
from auditor.model.facts.actions import ScanCause, Trace
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "scanning.yaml")
_OTHERS = _LISTS.words("other_scanner_options")
_SECRETS = _LISTS.words("secret_scanner_options")
_GRYPE = _LISTS.words("grype_options")

_TRIVY = _LISTS.words("trivy_options")
_ORDER = ("negligible", "low", "medium", "high", "critical")
_NO_EXIT = "no exit code is set for findings"


def trivy(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], _TRIVY)
    verb, targets = (arguments.positional[0], arguments.positional[1:]) if arguments.positional else ("", [])
    subject = {
        "image": "image",
        "i": "image",
        "fs": "filesystem",
        "filesystem": "filesystem",
        "rootfs": "filesystem",
        "repo": "repository",
        "repository": "repository",
    }.get(verb, "")
    if verb in {"config", "conf"}:
        subject = "configuration"
    listing = parse_format(arguments.last("--format", "-f")) != "other" and not arguments.has(
        "--scanners", "--security-checks"
    )
    if not subject or listing:  # an SBOM; without `--scanners`, Trivy does not scan
        return
    if any(
        arguments.is_on(f"--{name}") or command.variable(f"TRIVY_{name.upper().replace('-', '_')}").lower() == "true"
        for name in ("download-db-only", "download-java-db-only")
    ):
        return
    short = {"severity": "-s", "scanners": "--security-checks", "config": "-c"}
    try:
        config = arguments.last("--config", "-c") or command.variable("TRIVY_CONFIG")
        file = settings_file(context, [config or "trivy.yaml"], command.files)
        settings = Settings(
            lambda name: _option_value(arguments, "--" + name, short.get(name, "")),
            command.variable,
            "TRIVY_",
            file,
            TRIVY_SETTINGS,
        )
        exclusion = scan_exclusions.trivy(
            settings, context, command.files, subject=subject, target=targets[0] if targets else ""
        )
    except Unreadable as trouble:
        context.mark_unknown(("scans", "checks"), trouble.reason, command.at)
        return
    scanners = (settings.value("scanners") or ("misconfig" if subject == "configuration" else "vuln")).split(",")
    exit_code, severities = settings.value("exit-code"), _parse_severities(settings.value("severity"))
    exit_code_reason = (
        _NO_EXIT if not exit_code else "the exit code for findings is 0" if exit_code.strip("0") == "" else ""
    )
    for name, finds in (
        ("vuln", "vulnerabilities"),
        ("secret", "secrets"),
        ("misconfig", "misconfigurations"),
        ("config", "misconfigurations"),
    ):
        if name in scanners:
            trace = image_origin(targets[0], context, command.files) if subject == "image" and targets else NOTHING
            unfixed = settings.value("ignore-unfixed").lower() in {"true", "1"} and finds == "vulnerabilities"
            reason = exit_code_reason or (exclusion if finds == "vulnerabilities" else "")
            cause = "exit_code" if exit_code_reason else scan_exclusions.trivy_cause(settings) if reason else UNSET
            _record_scan(
                command,
                context,
                "trivy",
                subject,
                finds,
                severities,
                trace,
                reason,
                ignores_unfixed=unfixed,
                cause=cause,
            )


def _option_value(arguments: Options, *names: str) -> str:
    """Return the values of an option, separated by commas. A flag without a value is `true`."""
    return ",".join(value or "true" for value in arguments.all(*names))


def _parse_severities(text: str) -> list[str]:
    return [part.strip().upper() for part in text.split(",") if part.strip()]


def _record_scan(
    command: Command,
    context: JobContext,
    tool: str,
    subject: str,
    finds: str,
    severities: list[str],
    trace: Trace,
    why: str,
    *,
    ignores_unfixed: bool = False,
    cause: ScanCause = UNSET,
) -> None:
    why = why or command.weakness
    record_scan(
        context, tool, subject, finds, severities, trace, why, command.at, ignores_unfixed=ignores_unfixed, cause=cause
    )


def grype(command: Command, context: JobContext) -> None:
    arguments = options.parse(
        command.words[1:],
        _GRYPE,
    )
    subject = arguments.positional[0] if arguments.positional else ""
    if subject in {"db", "version", "completion", ""}:
        return
    scheme, colon, subject_name = subject.partition(":")
    files = scheme in {"dir", "file"} or subject in {".", "./"}
    config = arguments.last("--config", "-c") or command.variable("GRYPE_CONFIG")
    try:
        file = settings_file(
            context, [config] if config else [".grype.yaml", ".grype/config.yaml", "grype.yaml"], command.files
        )
    except Unreadable as trouble:
        context.mark_unknown(("scans", "checks"), trouble.reason, command.at)
        return
    short = {"fail-on-severity": ("--fail-on", "-f"), "exclude": ("--exclude",), "only-fixed": ("--only-fixed",)}
    settings = Settings(lambda name: _option_value(arguments, *short[name]), command.variable, "GRYPE_", file)
    level = settings.value("fail-on-severity").lower()
    severities = [name.upper() for name in _ORDER[_ORDER.index(level) :]] if level in _ORDER else []
    image = subject_name if colon and scheme in {"registry", "docker", "podman", "sbom"} else subject
    if scheme == "sbom":
        if subject_name not in context.actions.sboms:
            context.mark_unknown(
                ("scans",),
                f"grype scans the SBOM {subject_name[:100]}, but the job does not show which image it describes",
                command.at,
                "Generate the SBOM in the same job, or scan the image itself.",
            )
            return
        trace = context.actions.sboms[subject_name].source
    else:
        trace = NOTHING if files else image_origin(image, context, command.files)
    _record_scan(
        command,
        context,
        "grype",
        "filesystem" if files else "image",
        "vulnerabilities",
        severities,
        trace,
        scan_exclusions.grype(settings, context) if level else _NO_EXIT,
        ignores_unfixed=settings.value("only-fixed") == "true",
        cause=UNSET if level else "exit_code",
    )


def snyk(command: Command, context: JobContext) -> None:
    arguments = options.parse(
        command.words[1:], frozenset({"--file", "--org", "--severity-threshold", "--fail-on", "--project-name"})
    )
    words, level = arguments.positional, arguments.last("--severity-threshold").lower()
    severities = [name.upper() for name in _ORDER[_ORDER.index(level) :]] if level in _ORDER else []
    why = "`snyk monitor` only reports findings" if "monitor" in words else ""
    if words[:1] == ["container"]:
        _record_scan(
            command,
            context,
            "snyk",
            "image",
            "vulnerabilities",
            severities,
            image_origin(words[-1], context, command.files),
            why,
        )
    elif words[:1] == ["iac"]:
        _record_scan(command, context, "snyk", "configuration", "misconfigurations", severities, NOTHING, why)
    elif words[:1] in (["test"], ["code"], ["monitor"]):
        _record_scan(command, context, "snyk", "filesystem", "vulnerabilities", severities, NOTHING, why)


def docker_scout(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[2:], frozenset({"--only-severity", "--format", "--output", "--platform"}))
    if arguments.positional[:1] == ["cves"]:
        trace = image_origin(arguments.positional[-1], context, command.files)
        _record_scan(
            command,
            context,
            "docker scout",
            "image",
            "vulnerabilities",
            _parse_severities(arguments.last("--only-severity")),
            trace,
            "" if arguments.has("--exit-code", "-e") else _NO_EXIT,
            cause=UNSET if arguments.has("--exit-code", "-e") else "exit_code",
        )


def secrets(command: Command, context: JobContext) -> None:
    """Record a scan for secrets with gitleaks, trufflehog, detect-secrets or ggshield."""
    arguments = options.parse(
        command.words[1:],
        _SECRETS,
    )
    verb, why = arguments.positional[0] if arguments.positional else "", ""
    cause: ScanCause = UNSET
    if command.name == "gitleaks":
        if verb not in {"detect", "dir", "git", "protect", "stdin", "directory"}:
            return
        if arguments.last("--exit-code") == "0":
            why, cause = "the exit code for findings is 0", "exit_code"
        if verb == "protect" or arguments.is_on("--staged", "--pre-commit"):
            why = why or "it scans only uncommitted changes, and a pipeline has none"
        source = (
            arguments.last("--source", "-s") or next(iter(arguments.positional[1:]), ".") if verb != "stdin" else "."
        )
        why = why or scan_exclusions.limited_folder(source, context)
        if arguments.has("--enable-rule"):
            why = why or f"it applies only the rule {arguments.last('--enable-rule')[:80]}"
        try:
            config = arguments.last("--config", "-c") or command.variable("GITLEAKS_CONFIG")
            why = why or scan_exclusions.gitleaks(config, command.files, context, source)
        except Unreadable as trouble:
            context.mark_unknown(("scans", "checks"), trouble.reason, command.at)
            return
    elif command.name == "trufflehog":
        if verb not in {"git", "github", "gitlab", "filesystem", "docker"}:
            return
        why = "" if arguments.is_on("--fail") else "`--fail` is missing"
        why = why or (
            scan_exclusions.limited_folder(next(iter(arguments.positional[1:]), "."), context)
            if verb == "filesystem"
            else ""
        )
    elif verb in {"version", "help", "auth", ""}:
        return
    _record_scan(command, context, command.name, "repository", "secrets", [], NOTHING, why, cause=cause)


def record_other_scan(command: Command, context: JobContext) -> None:
    """Record a scan with another tool, such as semgrep, osv-scanner, govulncheck or npm audit."""
    arguments = options.parse(
        command.words[1:],
        _OTHERS,
    )
    name, why = command.name, ""
    if "--version" in command.words or arguments.positional[:1] in (["version"], ["help"]):
        return
    if name == "semgrep":
        why = "" if arguments.is_on("--error") or arguments.positional[:1] == ["ci"] else "`--error` is missing"
    elif name in {"checkov", "tfsec", "kubesec", "kics", "terrascan", "hadolint", "conftest", "kube-linter"}:
        why = "`--soft-fail` ignores findings" if arguments.is_on("--soft-fail", "-s") else ""
        _record_scan(command, context, name, "configuration", "misconfigurations", [], NOTHING, why)
        return
    elif name == "osv-scanner":
        try:
            why = scan_exclusions.osv(arguments.last("--config", "-c"), command.files, context)
        except Unreadable as trouble:
            context.mark_unknown(("scans", "checks"), trouble.reason, command.at)
            return
    elif name == "bandit" and arguments.is_on("--exit-zero"):
        why = "`--exit-zero` ignores findings"
    elif arguments.last("--audit-level").lower() == "none":
        why = "`--audit-level=none` ignores findings"
    if any(scan_exclusions.matches_all_files(pattern, context) for pattern in arguments.all("--exclude")):
        why = why or "`--exclude` excludes all files"
    _record_scan(
        command, context, name, "filesystem", "vulnerabilities", _severities_from_level(arguments), NOTHING, why
    )


def _severities_from_level(arguments: Options) -> list[str]:
    """Return the severities from `--audit-level` on."""
    level = arguments.last("--audit-level").lower().replace("moderate", "medium")
    return [name.upper() for name in _ORDER[_ORDER.index(level) :]] if level in _ORDER else []
