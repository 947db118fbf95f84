"""Record scans: their targets, and whether findings fail the job."""

from functools import partial

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands.checks import exit_codes
from auditor.analysis.steps.context import JobContext, UnknownValue
from auditor.analysis.steps.effects.sboms import parse_format
from auditor.analysis.steps.effects.scanning import NO_EXIT, parse_severities, record_command_scan
from auditor.analysis.steps.images.digest_origin import NOTHING, image_origin, locate_file
from auditor.analysis.steps.options import Options
from auditor.analysis.tools.hooks.scanners import scan_exclusions
from auditor.analysis.tools.hooks.scanners.scan_exclusions import TRIVY_SETTINGS, Settings, settings_file
from auditor.analysis.tools.loading import find_options
from auditor.analysis.tools.matching import match_words, require_tool
from auditor.model.facts.actions import ScanCause
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.word_lists import WordLists
from auditor.words import clip

_LISTS = WordLists(__file__, "scanning.yaml")
_OTHERS = _LISTS.words("other_scanner_options")
_SECRETS = _LISTS.words("secret_scanner_options")

_TRIVY_SUBJECTS = _LISTS.mapping("trivy_subjects")
_TRIVY_SCANNERS = {
    "vuln": "vulnerabilities",
    "secret": "secrets",
    "misconfig": "misconfigurations",
    "config": "misconfigurations",
}
_ORDER = ("negligible", "low", "medium", "high", "critical")
_SECRET_RULES = frozenset({"p/gitleaks", "p/secrets", "r/generic.secrets"})


def trivy(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], require_tool(command).options)
    arguments.drop_unknown_values(verbs=1, operands=1)
    verb, targets = arguments.verb, arguments.positional[1:]
    subject = _TRIVY_SUBJECTS.get(verb, "")
    lists_packages = parse_format(arguments.last("--format", "-f")) != "other"  # an SBOM needs `--scanners` for a scan
    only_lists = lists_packages and not arguments.has("--scanners", "--security-checks")
    if not subject or only_lists or exit_codes.idle_argument(command):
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
    except Unreadable as error:
        context.mark_unknown(("scans", "checks"), error.reason, command.at)
        return
    scanners = (settings.value("scanners") or ("misconfig" if subject == "configuration" else "vuln")).split(",")
    exit_code, severities = settings.value("exit-code"), parse_severities(settings.value("severity"))
    if "$" in exit_code:
        context.mark_unreadable(("scans", "checks"), UnknownValue("the exit code of trivy"), command.at)
        return
    exit_code_reason = (
        NO_EXIT if not exit_code else "the exit code for findings is 0" if exit_code.strip("0") == "" else ""
    )
    report = locate_file(output, context) if (output := arguments.last("--output", "-o")) else ""
    context.actions.storage.scan_reports.pop(report, None)
    record = partial(record_command_scan, command, context, "trivy", subject)
    for name, finds in (each for each in _TRIVY_SCANNERS.items() if each[0] in scanners):
        trace = image_origin(targets[0], context, command.files) if subject == "image" and targets else NOTHING
        unfixed = settings.value("ignore-unfixed").lower() in {"true", "1"} and finds == "vulnerabilities"
        reason = exit_code_reason or (exclusion if finds == "vulnerabilities" else "")
        cause = "exit_code" if exit_code_reason else scan_exclusions.trivy_cause(settings) if reason else UNSET
        record(finds, reason, severities=severities, target=trace, ignores_unfixed=unfixed, cause=cause)
        is_complete = (subject, name) == ("image", "vuln") and not (exclusion or command.weakness)
        if report and is_complete and exit_code_reason and arguments.last("--format", "-f") in {"json", "sarif"}:
            context.actions.storage.scan_reports[report] = context.actions.scans[-1]
    # The default scanners also find secrets. This is only a check, so that a weak scan is not reported twice.
    if subject in {"filesystem", "repository"} and targets and not settings.value("scanners"):
        why = exit_code_reason or command.weakness or exclusion or scan_exclusions.limited_folder(targets[0], context)
        context.add_check("secrets", why, command.at)


def _option_value(arguments: Options, *names: str) -> str:
    """Return the values of an option, separated by commas. A flag without a value is `true`."""
    return ",".join(value or "true" for value in arguments.all(*names))


def grype(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], require_tool(command).options)
    arguments.drop_unknown_values(verbs=0, operands=1)
    subject = arguments.verb
    if subject in {"db", "completion", "config", "explain", ""} or exit_codes.idle_argument(command):
        return
    scheme, colon, subject_name = subject.partition(":")
    files = scheme in {"dir", "file"} or subject in {".", "./"}
    config = arguments.last("--config", "-c") or command.variable("GRYPE_CONFIG")
    try:
        file = settings_file(
            context, [config] if config else [".grype.yaml", ".grype/config.yaml", "grype.yaml"], command.files
        )
        missed = scan_exclusions.missed_dependencies(subject_name if scheme == "dir" else subject, context)
    except Unreadable as error:
        context.mark_unknown(("scans", "checks"), error.reason, command.at)
        return
    short = {"fail-on-severity": ("--fail-on", "-f"), "exclude": ("--exclude",), "only-fixed": ("--only-fixed",)}
    settings = Settings(lambda name: _option_value(arguments, *short[name]), command.variable, "GRYPE_", file)
    level = settings.value("fail-on-severity").lower()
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
    record_command_scan(
        command,
        context,
        "grype",
        "filesystem" if files else "image",
        "vulnerabilities",
        (scan_exclusions.grype(settings, context) or missed) if level else NO_EXIT,
        severities=_severities_from(level),
        target=trace,
        ignores_unfixed=settings.value("only-fixed") == "true",
        cause=UNSET if level else "exit_code",
    )


def snyk(command: Command, context: JobContext) -> None:
    arguments = options.parse(command.words[1:], find_options("snyk"))
    arguments.drop_unknown_values(verbs=1, operands=1)
    words, level = arguments.positional, arguments.last("--severity-threshold").lower()
    severities = _severities_from(level)
    why = "`snyk monitor` only reports findings" if "monitor" in words else ""
    if exit_codes.idle_argument(command) or not {"test", "monitor"} & set(words[:2]):
        return
    target = " ".join(["snyk", *(word for word in words if word not in {"monitor", "test"}), *arguments.all("--file")])
    if not why:
        context.actions.current[target] = "tested"
    elif target in context.actions.current:  # the earlier scan decides whether findings stop the job
        return
    if words[:1] == ["container"]:
        trace = image_origin(words[-1], context, command.files)
        record_command_scan(
            command, context, "snyk", "image", "vulnerabilities", why, severities=severities, target=trace
        )
    elif words[:1] == ["iac"]:
        record_command_scan(command, context, "snyk", "configuration", "misconfigurations", why, severities=severities)
    elif words[:1] in (["test"], ["code"], ["monitor"]):
        record_command_scan(command, context, "snyk", "filesystem", "vulnerabilities", why, severities=severities)


def secrets(command: Command, context: JobContext) -> None:
    """Record a scan for secrets with gitleaks, trufflehog, detect-secrets or ggshield."""
    arguments = options.parse(command.words[1:], _SECRETS)
    arguments.drop_unknown_values(verbs=1, operands=0)
    name, verb = command.name, arguments.verb
    tool = require_tool(command)
    is_scan = bool(match_words(tool, [verb], ()).key) if tool.commands else bool(verb) or name.endswith("-hook")
    if not is_scan or exit_codes.idle_argument(command):
        return
    try:
        why = exit_codes.ignoring_reason(command, context)
        cause: ScanCause = UNSET if not why else "exit_code" if name == "gitleaks" else "report_only"
        if name == "gitleaks":
            why = why or _gitleaks_exclusion(arguments, command, context)
        elif name == "trufflehog" and verb == "filesystem":
            why = why or scan_exclusions.limited_folder(next(iter(arguments.positional[1:]), "."), context)
    except Unreadable as error:
        context.mark_unreadable(("scans", "checks"), error, command.at)
        return
    record_command_scan(command, context, name.removesuffix("-hook"), "repository", "secrets", why, cause=cause)


def _gitleaks_exclusion(arguments: Options, command: Command, context: JobContext) -> str:
    """Return why gitleaks cannot find the secrets in the repository, "" if it can. Raises Unreadable."""
    if arguments.verb == "protect" or arguments.is_on("--staged", "--pre-commit"):
        return "it scans only uncommitted changes, and a pipeline has none"
    source = arguments.last("--source", "-s") or next(iter(arguments.positional[1:]), ".")
    source = "." if arguments.verb == "stdin" else source
    if limited := scan_exclusions.limited_folder(source, context):
        return limited
    if arguments.has("--enable-rule"):
        return f"it applies only the rule {clip(arguments.last('--enable-rule'))}"
    return scan_exclusions.gitleaks(arguments.last("--config", "-c"), command, context, source)


def record_other_scan(command: Command, context: JobContext, name: str = "") -> None:
    """Record a scan with another tool, such as semgrep or npm audit. `name`: the tool, if it is not the program."""
    arguments = options.parse(command.words[1:], _OTHERS)
    command = replace(command, words=[command.name.removesuffix(".sh"), *command.words[1:]])
    name = name or command.name
    if exit_codes.idle_argument(command):
        return
    try:
        why = exit_codes.ignoring_reason(command, context)
        cause: ScanCause = "report_only" if why else UNSET
        if name == "osv-scanner":
            why = why or _osv_exclusion(command, context)
    except Unreadable as error:
        context.mark_unreadable(("scans", "checks"), error, command.at)
        return
    if require_tool(command).unlisted.finds == "misconfigurations":
        record_command_scan(command, context, name, "configuration", "misconfigurations", why, cause=cause)
        return
    if any(scan_exclusions.matches_all_files(pattern, context) for pattern in arguments.all("--exclude")):
        why = why or "`--exclude` excludes all files"
    rules = arguments.all("--config", "-c") or command.variable("SEMGREP_RULES").split()
    if name == "semgrep" and not _SECRET_RULES.isdisjoint(rules):
        record_command_scan(command, context, name, "filesystem", "secrets", why, cause=cause)
        if _SECRET_RULES.issuperset(rules):
            return
    severities = _severities_from(arguments.last("--audit-level").lower().replace("moderate", "medium"))
    record_command_scan(
        command, context, name, "filesystem", "vulnerabilities", why, severities=severities, cause=cause
    )


def _osv_exclusion(command: Command, context: JobContext) -> str:
    """Return why osv-scanner cannot find vulnerabilities, "" if it can. Without `--allow-no-lockfiles`, it fails if it
    finds no packages. Raises Unreadable."""
    arguments = options.parse(command.words[1:], require_tool(command).options)
    folders = [word for word in arguments.positional if word not in {"scan", "source"}]
    if arguments.is_on("--allow-no-lockfiles") and not arguments.has("--lockfile", "-L", "--sbom", "-S"):
        reasons = [scan_exclusions.missed_dependencies(folder, context) for folder in folders]
        if reasons and all(reasons):
            return reasons[0]
    return scan_exclusions.osv(arguments.last("--config", "-c"), command.files, context)


def _severities_from(level: str) -> list[str]:
    """Return the severities from a level on, none for an unknown level."""
    return [name.upper() for name in _ORDER[_ORDER.index(level) :]] if level in _ORDER else []
