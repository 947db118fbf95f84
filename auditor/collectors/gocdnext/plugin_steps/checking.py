"""Plugins for linters, tests and builds."""

from auditor.analysis.steps.commands.checks import checks
from auditor.analysis.steps.commands.interpreting import interpret
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.scripts.scripts import run_script
from auditor.collectors.gocdnext.plugin_steps.step import Step
from auditor.readers.text.located import Text

_SONAR_MODES = {"pom.xml": "maven", "build.gradle": "gradle", "build.gradle.kts": "gradle"}
_SONAR_SCANNERS = {"maven": ["mvn", "sonar:sonar"], "gradle": ["gradle", "sonar"], "scanner-cli": ["sonar-scanner"]}


def golangci(step: Step) -> None:
    checks.record_check(step.command(["golangci-lint", "run", *step.value("args").split()]), step.context)


def playwright(step: Step) -> None:
    words = ["playwright", step.value("command"), *step.value("extra-args").split()]
    checks.record_check(step.command(words), step.context)


def build_tool(step: Step) -> None:
    """Run the program of the plugin with the words of `command` and the options of other inputs."""
    prefix = {"MAVEN_OPTS": step.value("maven-opts")} if step.has_input("maven-opts") else None
    command = step.split_command(prefix=prefix)
    command.words += step.value("args").split()
    interpret(command, step.context)


def shell_command(step: Step) -> None:
    """Run `command` in a shell, without `set -e`."""
    context = step.context
    if (text := step.plugin.inputs.get("command")) is not None:
        script, locate = step.pipeline_context.join_script([Text(context.fill(text.text), text.at)])
        run_script(
            script,
            locate,
            context,
            find_script=lambda path: context.find_script(context.resolve_path(path)),
            errexit=False,
        )


def sonar(step: Step) -> None:
    """Run the scanner that matches the files in the folder."""
    workspace, mode = step.context.workspace, step.value("mode")
    if mode == "auto":
        files = (name for name in _SONAR_MODES if workspace.path(join_path(step.context.folder, name)) is not None)
        mode = next((_SONAR_MODES[name] for name in files), "scanner-cli")
    words = [*_SONAR_SCANNERS.get(mode, _SONAR_SCANNERS["scanner-cli"])]
    if step.is_enabled("wait-for-quality-gate", "true", "1", "yes", "on"):
        words.append("-Dsonar.qualitygate.wait=true")
    words += map(str.strip, step.value("extra-props").splitlines())
    at = step.input_location("extra-props", "wait-for-quality-gate")
    checks.record_check(step.command(words, at=at), step.context)
