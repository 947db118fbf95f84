"""Actions that scan images, dependencies and files."""

from __future__ import annotations

from collections.abc import Callable

from auditor.analysis.steps.commands import interpret
from auditor.analysis.steps.digest_origin import NOTHING
from auditor.analysis.steps.scanning import record_scan
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.model.facts.actions import Check
from auditor.readers.text.references import split_words

_SEVERITIES = ("low", "moderate", "high", "critical")


def _options(step: ActionStep, **names: str) -> list[str]:
    """Return the option for each input that is set: `exit_code="--exit-code"`."""
    words = []
    for name, option in names.items():
        value = step.value(name.replace("_", "-"))
        words += [option, value] if value else []
    return words


def trivy(step: ActionStep) -> None:
    """Record `aquasecurity/trivy-action`. Without `exit-code`, it succeeds with findings."""
    kind, format_name = step.value("scan-type", "image"), step.value("format", "table")
    words = ["trivy", kind, "--format", format_name]
    words += _options(
        step,
        exit_code="--exit-code",
        scanners="--scanners",
        security_checks="--scanners",
        vuln_type="--pkg-types",
        skip_dirs="--skip-dirs",
        skip_files="--skip-files",
        ignore_policy="--ignore-policy",
        trivy_config="--config",
        output="--output",
        input="--input",
    )
    if format_name != "sarif" or step.is_enabled("limit-severities-for-sarif"):
        words += _options(step, severity="--severity")  # SARIF reports contain all severities by default
    if step.may_be_enabled("ignore-unfixed"):
        words.append("--ignore-unfixed")
    target = step.value("image-ref") or (step.value("scan-ref", ".") if not step.value("input") else "")
    at = step.input_location("exit-code", "image-ref", "scan-ref")
    interpret(step.command([*words, target] if target else words, at=at), step.context)


def grype(step: ActionStep) -> None:
    """Record `anchore/scan-action`. It fails for findings by default, except in versions 1 and 2."""
    sbom, path = step.value("sbom"), step.value("path")
    target = step.value("image") or (f"sbom:{sbom}" if sbom else f"dir:{path or '.'}")
    words = ["grype", target]
    if step.is_enabled("fail-build", default=(step.version or 9) > 2):
        words += ["--fail-on", step.value("severity-cutoff", "medium")]
    if step.may_be_enabled("only-fixed"):
        words += ["--only-fixed=true"]
    words += _options(step, config="--config")
    interpret(step.command(words, at=step.input_location("fail-build", "image", "path")), step.context)


def snyk(step: ActionStep) -> None:
    """Record `snyk/actions/LANGUAGE` and `snyk/actions/docker`."""
    if step.name.endswith("/setup"):
        return
    command, image = step.value("command", "test"), step.value("image")
    words = ["snyk", *(["container"] if image else []), command, *split_words(step.value("args"))]
    interpret(step.command([*words, image] if image else words), step.context)


def docker_scout(step: ActionStep) -> None:
    """Record `docker/scout-action`. Without `exit-code`, it succeeds with findings."""
    for command in step.items("command"):
        words = ["docker", "scout", command, *_options(step, only_severities="--only-severity")]
        if step.is_enabled("exit-code"):
            words.append("--exit-code")
        interpret(step.command([*words, step.value("image")], at=step.input_location("exit-code")), step.context)


def trufflehog(step: ActionStep) -> None:
    words = ["trufflehog", "git", "file://.", "--fail", *split_words(step.value("extra_args"))]
    interpret(step.command(words), step.context)


def gitleaks(step: ActionStep) -> None:
    """Record `gitleaks/gitleaks-action`. Version 1 has an input for the configuration, later ones read a variable."""
    config = step.value("config-path")
    interpret(step.command(["gitleaks", "detect", *(["--config", config] if config else [])]), step.context)


def review_dependencies(step: ActionStep) -> None:
    """Record `actions/dependency-review-action`, which compares the dependencies of a pull request."""
    if step.value("vulnerability-check").lower() == "false":
        return
    level = step.value("fail-on-severity", "low").lower()
    names = _SEVERITIES[_SEVERITIES.index(level) :] if level in _SEVERITIES else _SEVERITIES
    severities = [name.upper().replace("MODERATE", "MEDIUM") for name in names] if level != "low" else []
    why = "`warn-only` ignores findings" if step.may_be_enabled("warn-only") else step.why
    at = step.input_location("warn-only", "fail-on-severity")
    record_scan(step.context, step.tool, "filesystem", "vulnerabilities", severities, NOTHING, why, at)


def lint(step: ActionStep) -> None:
    """Record an action that runs the linters in a configuration file."""
    step.context.actions.checks.append(Check(of="lint", blocks=not step.why, why=step.why, at=step.at))


def _run(*words: str, ignores: str = "", option: str = "") -> Callable[[ActionStep], None]:
    """Return a function that records a program. `ignores`: the input that ignores findings, for which the program has
    an `option`."""

    def record(step: ActionStep) -> None:
        ignored = [option] if ignores and step.may_be_enabled(ignores) else []
        interpret(step.command([*words, *ignored], at=step.input_location(ignores)), step.context)

    return record


ACTIONS = {
    "aquasecurity/trivy-action": trivy,
    "anchore/scan-action": grype,
    "snyk/actions/*": snyk,
    "docker/scout-action": docker_scout,
    "bridgecrewio/checkov-action": _run("checkov", ignores="soft_fail", option="--soft-fail"),
    "trufflesecurity/trufflehog": trufflehog,
    "gitleaks/gitleaks-action": gitleaks,
    "actions/dependency-review-action": review_dependencies,
    "hadolint/hadolint-action": _run("hadolint", ignores="no-fail", option="--soft-fail"),
    "aquasecurity/tfsec-action": _run("tfsec", ignores="soft_fail", option="--soft-fail"),
    "golangci/golangci-lint-action": _run("golangci-lint", "run"),
    "golang/govulncheck-action": _run("govulncheck"),
    "pypa/gh-action-pip-audit": _run("pip-audit"),
    "ludeeus/action-shellcheck": _run("shellcheck"),
    "ibiqlik/action-yamllint": _run("yamllint"),
    "cypress-io/github-action": _run("cypress", "run"),
    "stackrox/kube-linter-action": _run("kube-linter"),
    "astral-sh/ruff-action": _run("ruff", "check"),
    "psf/black": _run("black", "--check"),
    **dict.fromkeys(
        (
            "pre-commit/action",
            "super-linter/super-linter",
            "github/super-linter",
            "j178/prek-action",
            "erzz/dockle-action",
        ),
        lint,
    ),
}
