"""Actions that scan images, dependencies and files."""

from msgspec.structs import replace

from auditor.analysis.steps.commands.checks.ineffective_checks import parse_settings
from auditor.analysis.steps.effects.scanning import record_scan
from auditor.analysis.tools.loading import load_hook
from auditor.collectors.github_actions.known_actions.running import record_command, record_scripts
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.readers.text.files import Unreadable
from auditor.readers.text.located import Text
from auditor.readers.text.references import split_words
from auditor.words import clip

_SEVERITIES = ("low", "moderate", "high", "critical")


def _options(step: ActionStep, *names: str) -> list[str]:
    """Return the option for each input that is set. `names`: `INPUT`, or `INPUT=OPTION` if they differ."""
    values = ((name.rpartition("=")[2], step.value(name.partition("=")[0])) for name in names)
    return [word for option, value in values if value for word in (f"--{option}", value)]


def trivy(step: ActionStep) -> None:
    """Record `aquasecurity/trivy-action`. Without `exit-code`, it succeeds with findings."""
    kind, format_name = step.value("scan-type", "image"), step.value("format", "table")
    words = ["trivy", kind, "--format", format_name, *_options(step, *step.rule.lists["options"].split())]
    if format_name != "sarif" or step.is_enabled("limit-severities-for-sarif"):
        words += _options(step, "severity")  # SARIF reports contain all severities by default
    if step.may_be_enabled("ignore-unfixed"):
        words.append("--ignore-unfixed")
    target = step.value("image-ref") or (step.value("scan-ref", ".") if not step.value("input") else "")
    at = step.input_location("exit-code", "image-ref", "scan-ref")
    step.run([*words, target] if target else words, at=at)


def grype(step: ActionStep) -> None:
    """Record `anchore/scan-action`. It fails for findings by default, except in versions 1 and 2."""
    sbom, path = step.value("sbom"), step.value("path")
    target = step.value("image") or (f"sbom:{sbom}" if sbom else f"dir:{path or '.'}")
    words = ["grype", target]
    if step.is_enabled("fail-build", default=(step.version or 9) > 2):
        words += ["--fail-on", step.value("severity-cutoff", "medium")]
    if step.may_be_enabled("only-fixed"):
        words += ["--only-fixed=true"]
    words += _options(step, "config")
    step.run(words, at=step.input_location("fail-build", "image", "path"))


def snyk(step: ActionStep) -> None:
    """Record `snyk/actions/LANGUAGE`, `snyk/actions/docker` and `snyk/actions/iac`."""
    words, image = step.fill_words("snyk {command:test} {args}"), step.value("image")
    if (product := "container" if image else "iac" if step.name.endswith("/iac") else "") and product not in words:
        words.insert(1, product)
    step.run([*words, image] if image else words)


def docker_scout(step: ActionStep) -> None:
    """Record `docker/scout-action`. Without `exit-code`, it succeeds with findings."""
    for command in step.items("command"):
        words = ["docker", "scout", command, *_options(step, "only-severities=only-severity")]
        words += [f"--{name}" for name in ("exit-code", "only-fixed", "only-unfixed") if step.is_enabled(name)]
        step.run([*words, step.value("image")], at=step.input_location("exit-code"))


def review_dependencies(step: ActionStep) -> None:
    """Record `actions/dependency-review-action`, which compares the dependencies of a pull request."""
    try:
        step.inputs = {**_read_review_settings(step), **{name: text for name, text in step.inputs.items() if text.text}}
    except Unreadable as error:
        step.context.mark_unknown(("scans", "checks"), error.reason, step.at, "Set the options as inputs of the step.")
        return
    if step.value("vulnerability-check").lower() == "false":
        return
    level = step.value("fail-on-severity", "low").lower()
    names = _SEVERITIES[_SEVERITIES.index(level) :] if level in _SEVERITIES else _SEVERITIES
    severities = [name.upper().replace("MODERATE", "MEDIUM") for name in names] if level != "low" else []
    why = "`warn-only` ignores findings" if step.may_be_enabled("warn-only") else step.why
    at = step.input_location("warn-only", "fail-on-severity")
    record_scan(step.context, step.tool, "filesystem", "vulnerabilities", why, at, severities=severities)


def _read_review_settings(step: ActionStep) -> dict[str, Text]:
    """Return the options in `config-file` as inputs. Raises Unreadable."""
    if not (name := step.value("config-file")):
        return {}
    text = step.context.read_text(name, step.context.actions.files) if "@" not in name else None
    if text is None:
        raise Unreadable(f"the configuration `{clip(name)}` of `{step.tool}` is not in the repository")
    settings, at = parse_settings(name, text), step.input_location("config-file")
    pairs = settings.items() if isinstance(settings, dict) else ()
    return {str(key).replace("_", "-"): Text(str(value), at) for key, value in pairs}


def run_cypress(step: ActionStep) -> None:
    """Record `cypress-io/github-action`. A script of a package manager in `command` is taken to start Cypress."""
    words = split_words(step.value("command"))
    if words and (words[0] not in {"npm", "pnpm", "yarn", "bun"} or "cypress" in words):
        record_scripts(step, "command")
    else:
        record_command(step, "cypress run")


def find_secrets(step: ActionStep) -> None:
    """Record the command of a row as a check for secrets."""
    checks = step.context.actions.checks
    count = len(checks)
    record_command(step, step.rule.runs)
    checks[count:] = [replace(check, of="secrets") for check in checks[count:]]


def run_hooks(step: ActionStep) -> None:
    """Record an action that runs the hooks of pre-commit."""
    arguments = split_words(step.value("extra_args") or step.value("extra-args", "--all-files"))
    load_hook("pre_commit.record_hooks")(step.command(["pre-commit", "run", *arguments]), step.context)


def run_super_linter(step: ActionStep) -> None:
    """Record Super-Linter. It also runs Gitleaks, unless a variable disables it or selects only other linters."""
    step.record_check("lint")
    variables = step.context.variables
    chosen = {name for name, values in variables.items() if name.startswith("VALIDATE_") and values != ("false",)}
    chosen -= {"VALIDATE_ALL_CODEBASE"}
    is_default = not chosen and "VALIDATE_GITLEAKS" not in variables and (step.version or 9) >= 4
    if is_default or variables.get("VALIDATE_GITLEAKS") == ("true",):
        step.record_check("secrets")


def run_semgrep(step: ActionStep) -> None:
    """Record the action of Semgrep. Findings do not fail the job for the events in `auditOn`."""
    only_reports = "pull_request" in step.value("auditon") or "$" in step.value("auditon")
    record_command(step, "semgrep ci --no-error" if only_reports else "semgrep ci", SEMGREP_RULES="config")
