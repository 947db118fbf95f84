"""Plugins for linters, tests and builds."""

from __future__ import annotations

from auditor.analysis.steps.commands.checks import checks
from auditor.analysis.steps.commands.interpreting import interpret
from auditor.analysis.steps.files.workspace import join_path
from auditor.analysis.steps.scripts.scripts import run_script
from auditor.collectors.gocdnext.plugin_steps.step import Step
from auditor.readers.shell.state import Script
from auditor.readers.text.located import Text

# Plugins that split `command` into words -> the program that they run with these words.
_PROGRAMS = {"go": "go", "buf": "buf", "maven": "mvn", "gradle": "gradle", "rust": "cargo", "dotnet": "dotnet"}


_SONAR_MODES = {"pom.xml": "maven", "build.gradle": "gradle", "build.gradle.kts": "gradle"}
_SONAR_SCANNERS = {"maven": ["mvn", "sonar:sonar"], "gradle": ["gradle", "sonar"], "scanner-cli": ["sonar-scanner"]}


def golangci(step: Step) -> None:
    checks.record_check(step.command(["golangci-lint", "run", *step.value("args").split()]), step.context)


def playwright(step: Step) -> None:
    checks.record_check(
        step.command(["playwright", step.value("command"), *step.value("extra-args").split()]), step.context
    )


def build_tool(step: Step) -> None:
    """Run the program of the plugin with the words of `command` and the options of other inputs."""
    command = step.split_command(
        _PROGRAMS[step.plugin.name],
        [],
        prefix={"MAVEN_OPTS": step.value("maven-opts")} if step.has_input("maven-opts") else None,
    )
    command.words += step.value("args").split()
    interpret(command, step.context)


def shell_command(step: Step) -> None:
    """Run `command` in a shell, without `set -e`."""
    text = step.plugin.inputs.get("command")
    if text is not None:

        def find(path: str) -> Script | None:
            return step.context.find_script(step.context.resolve_path(path))

        run_script(
            *step.pipeline_context.join_script([Text(step.context.fill(text.text), text.at)]),
            step.context,
            find_script=find,
            errexit=False,
        )


def sonar(step: Step) -> None:
    """Run the scanner that matches the files in the folder."""
    workspace, mode = step.context.workspace, step.value("mode")
    if mode == "auto":
        modes = [
            mode
            for file, mode in _SONAR_MODES.items()
            if workspace.path(join_path(step.context.folder, file)) is not None
        ]
        mode = next(iter(modes), "scanner-cli")
    waits = (
        ["-Dsonar.qualitygate.wait=true"] if step.is_enabled("wait-for-quality-gate", "true", "1", "yes", "on") else []
    )
    words = [
        *_SONAR_SCANNERS.get(mode, _SONAR_SCANNERS["scanner-cli"]),
        *waits,
        *(line.strip() for line in step.value("extra-props").splitlines()),
    ]
    checks.record_check(
        step.command(words, at=step.input_location("extra-props", "wait-for-quality-gate")),
        step.context,
    )


STEPS = {
    "golangci-lint": golangci,
    "sonar": sonar,
    "playwright": playwright,
    **dict.fromkeys(_PROGRAMS, build_tool),
    **dict.fromkeys(("node", "python", "php", "ruby"), shell_command),
}
