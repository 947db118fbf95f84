"""Find the charts that commands deploy in scripts, and in the pipelines of CI systems that have no collector.

The commands are found by their text, without the jobs and conditions around them. A job of GitHub Actions or gocdnext
that runs such a script outranks them (`job_charts`). Scripts can contain embedded data, so searching a line takes time
in proportion to its length.
"""

import re
import shlex
from collections.abc import Iterable, Iterator
from fnmatch import fnmatchcase
from os.path import lexists, normpath
from pathlib import Path
from typing import TYPE_CHECKING

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.collectors.helm.defaults import choose_production_file, is_production_name
from auditor.collectors.helm.deployments.deliveries import Delivery
from auditor.collectors.helm.value_entries import POST_RENDERED, SET_AT_RUN_TIME, UNREAD_VALUES
from auditor.discovery.base import File
from auditor.model.installation import UNKNOWN, Layer

if TYPE_CHECKING:
    from auditor.analysis.steps.options import Options

_SCRIPTS = frozenset({".sh", ".bash", ".mk", ".ps1", ".just"})
_SCRIPT_NAMES = re.compile(
    r"(?i)makefile|jenkinsfile(?:\..*)?|.*\.jenkinsfile|justfile|taskfile\.ya?ml|skaffold\.ya?ml"
)
_PIPELINE = re.compile(
    r"/(?:\.gitlab-ci\.yml|\.gitlab/.*|\.circleci/.*|azure-pipelines.*|\.azure-pipelines/.*"
    r"|bitbucket-pipelines\.yml|\.buildkite/.*|cloudbuild.*|buildspec.*|\.tekton/.*|\.travis\.yml|\.drone\.yml|\.woodpecker.*)$"
)
_PARSED_PIPELINE = re.compile(r"/\.github/(?:workflows|actions)/.*\.ya?ml$")
_EXPRESSION = re.compile(r"\$\{\{([^{}]*)\}\}")
_COMMAND = re.compile(
    r"\bhelm3?[ \t]+(?:(?:secrets|-[\w-]+(?:[= ](?!secrets\b)[^\s-]\S*)?)[ \t]+){0,20}(?:upgrade|install)\b[^\n;&|]*"
)
_TEMPLATE = re.compile(r"(\bhelm3?[ \t]+template\b[^\n;&|>]*)((?:\|\s*|[^\n;&])*)")
"""A command that renders a chart, and its pipe or redirection."""
_APPLY = re.compile(
    r"\b(?:kubectl|oc|kapp)\b[^\n;&|]{0,300}\b(?:apply|create|replace|deploy)\b(?![^\n]{0,300}--dry-run)"
)
_KUSTOMIZE = re.compile(r"\bkustomize build\b|\bkubectl\b[^\n;&|]{0,300}(?:kustomize| -k)\b")
_FILTER = re.compile(r"\|\s*+(?!(?:kubectl|oc|kapp|tee|cat)\b)[^\s|]")
"""A command in a pipe that may change manifests."""
_CONTINUATION = re.compile(r"(?<![ \t])[ \t]*(?:\\\r?\n|\r?\n(?=[ \t]+--?[a-zA-Z]))[ \t]*")
"""A line break within a command: after a backslash, or before an option, as in folded YAML text."""
_SKAFFOLD_CHART = re.compile(r"(?m)^[ \t-]*chartPath[ \t]*:[ \t]*[\"']?([\w./${}-]+)")
_LOCAL_CLUSTER = re.compile(
    r"\bkind create cluster\b|helm/kind-action|\bk3d cluster create\b|\bminikube start\b|setup-minikube"
)
"""The creation of a cluster for tests."""
_EDITOR = re.compile(r"\b(?:yq|sed)\b")
_PATH = re.compile(r"[\w./${}-]+")
_COMMIT = re.compile(
    r"^(?>[^\n]*?\bgit\b)[^\n]*\b(?:commit|push)\b|create-pull-request|git-auto-commit|add-and-commit", re.MULTILINE
)
_REFERENCE = re.compile(r"\$\{[^{}]*\}|\$\([^()]*\)|\$\w+|<[\w-]+>")
_SUBSTITUTION = re.compile(r"\$\([^()]*\)")
_PARENTS = re.compile(r"^(?:\.{0,2}(?:/|$))+")
_ASSIGNMENT = re.compile(r"(?<![\w.-])([A-Z][A-Z0-9_]*+)(?:: +|\+?=)(?=[\"']?([^\s\"']{0,300}))")
_VALUES_VARIABLE = re.compile(r"( (?:-f|--values)[ =]\"?)\$(?:\{(?:env\.)?(\w+)\}|(\w+))")
_REUSED = ("--reuse-values", "--reset-then-reuse-values")


class ChartCommand(Struct, frozen=True):
    """A command that deploys a chart, or that changes its values before a deployment."""

    chart: str
    """The path of the chart, or of its values file, as written. `*` stands for variables."""
    file: Path
    """The file with the command."""
    options: Options | None
    """The options of `helm`, None for a command that changes values."""
    is_beside_tests: bool = False
    """Whether the file also creates a cluster for tests. The command then counts only if a name indicates
    production."""


def is_script(file: File) -> bool:
    """Return whether a file contains commands."""
    is_named = _SCRIPT_NAMES.fullmatch(file.name) or _PIPELINE.search(f"/{file.relative}") or is_workflow(file)
    return file.suffix in _SCRIPTS or bool(is_named) or (not file.suffix and file.name.startswith("deploy"))


def is_workflow(file: File) -> bool:
    """Return whether a file is a workflow or action, whose commands the collector for GitHub Actions reads."""
    return _PARSED_PIPELINE.search(f"/{file.relative}") is not None


def may_install(data: bytes) -> bool:
    """Return whether a text mentions an installation with Helm, and no cluster for tests."""
    text = data.decode("utf-8", "replace") if b"helm" in data else ""
    return _COMMAND.search(text) is not None and _LOCAL_CLUSTER.search(text) is None


def find_commands(data: bytes, path: Path) -> Iterator[ChartCommand]:
    """Yield the commands that deploy charts from a folder."""
    if b"helm" not in data:
        return
    from auditor.analysis.steps.options import Options

    text = _CONTINUATION.sub(" ", data.decode("utf-8", "replace"))
    is_beside_tests = _LOCAL_CLUSTER.search(text) is not None
    text = _EXPRESSION.sub(lambda match: "${" + re.sub(r"\s+", "", match[1]) + "}", text)
    text = _fill_values_variables(text)
    commands = [command for line in _COMMAND.findall(text) if (command := _parse_command(line, path)) is not None]
    commands += _find_changed_output(text, path)
    yield from (replace(command, is_beside_tests=is_beside_tests) for command in commands)
    for chart in _SKAFFOLD_CHART.findall(text) if path.stem == "skaffold" else ():
        unknown = Options(values={_REUSED[0]: [""]}, positional=["upgrade", "$"])
        yield ChartCommand(_REFERENCE.sub("*", chart), path, unknown, is_beside_tests)
    if commands and not _COMMIT.search(text):  # otherwise, the repository contains the changed values
        yield from (ChartCommand(_REFERENCE.sub("*", file), path, None) for file in _find_edited_values(text))


def _find_changed_output(text: str, path: Path) -> Iterator[ChartCommand]:
    """Yield each `helm template` whose output is changed and then applied, as a command with a post-renderer."""
    templates = _TEMPLATE.findall(text)
    applies_kustomization = templates and _KUSTOMIZE.search(text) and _APPLY.search(text)
    for line, rest in templates:
        is_saved = (">" in rest and "/dev/null" not in rest) or "--output-dir" in line
        if (_FILTER.search(rest) and _APPLY.search(rest)) or (is_saved and applies_kustomization):
            named = f"{line} --post-renderer unknown"
            if command := _parse_command(named, path) or _parse_command(
                named.replace("template", "template $NAME", 1), path
            ):
                yield command


def _fill_values_variables(text: str) -> str:
    """Replace the variables after `--values` to which the file assigns only one path."""
    paths: dict[str, str] = {}
    for name, value in _ASSIGNMENT.findall(text) if _VALUES_VARIABLE.search(text) else ():
        paths[name] = value if paths.get(name, value) == value and value.endswith((".yaml", ".yml")) else ""
    return _VALUES_VARIABLE.sub(
        lambda match: match[1] + path if (path := paths.get(match[2] or match[3])) else match[0], text
    )


def _find_edited_values(text: str) -> Iterator[str]:
    """Yield the first values file after each command that edits files."""
    for arguments in _EDITOR.split(text)[1:]:
        for path in _PATH.findall(arguments.partition("\n")[0]):
            name = path.rpartition("/")[2]
            if "values" in name and name.endswith((".yaml", ".yml")):
                yield path
                break


def _parse_command(line: str, path: Path) -> ChartCommand | None:
    from auditor.analysis.tools.hooks.helm import helm_images

    line = _SUBSTITUTION.sub("${OUTPUT}", line)
    try:
        words = shlex.split(line, comments=True)
    except ValueError:  # a quote that belongs to the surrounding text
        words = line.replace('"', " ").replace("'", " ").split()
    options = helm_images.parse_options([word for word in words[1:] if word != "secrets"])
    names = 0 if options.has("-g", "--generate-name") else 1
    chart = options.positional[names + 1] if len(options.positional) > names + 1 else ""
    if not chart or "://" in chart or options.has("--repo") or options.is_on("--dry-run"):
        return None
    return ChartCommand(_REFERENCE.sub("*", chart), path, options)


def build_deliveries(chart: Path, commands: Iterable[ChartCommand], root: Path) -> list[Delivery]:
    """Return how commands deploy a chart, except to other environments than production."""
    relative = chart.relative_to(root).as_posix()
    edited = {command.file for command in commands if command.options is None and _matches(command, f"{relative}/*")}
    deliveries = [
        _build_delivery(chart, command, command.options, root, is_edited=command.file in edited)
        for command in commands
        if command.options is not None and _matches(command, relative)
    ]
    deliveries = [delivery for delivery in deliveries if delivery.production is not False]
    # A second name for the same values would report each workload twice.
    releases = {tuple(each.values): each.release for each in deliveries if each.release}
    return [replace(each, release=each.release or releases.get(tuple(each.values), "")) for each in deliveries]


def _matches(command: ChartCommand, path: str) -> bool:
    """Return whether a path as written in a command can be this path. It can be relative to any parent folder."""
    written = _PARENTS.sub("", normpath(command.chart))
    if command.options is None:  # a values file in or beside the chart
        folder = path.removesuffix("/*")
        return fnmatchcase(f"{folder}/values.yaml", f"*{written}") or fnmatchcase(written, f"*{folder}/*")
    return bool(written.strip("*/")) and (fnmatchcase(path, written) or fnmatchcase(path, f"*/{written}"))


def _build_delivery(chart: Path, command: ChartCommand, options: Options, root: Path, *, is_edited: bool) -> Delivery:
    from auditor.analysis.tools.hooks.helm.passed_values import read_settings

    file = command.file
    release, namespace = options.positional[1], options.last("--namespace")
    names = [options.last("--kube-context"), namespace, release, *options.all("-f", "--values"), file.stem]
    production = is_production_name(re.split(r"[/.]", " ".join(names).replace(" ", "/")))
    if production is None and (command.is_beside_tests or names_other_environment(file.stem)):
        production = False
    names = [choose_production_file(name.removeprefix("./"), root) for name in options.all("-f", "--values")]
    settings = read_settings(options, _describe_value, lambda _: None)
    values: list[Layer] = [*names, *settings.values]
    set_at_run_time = f"{UNREAD_VALUES}{file.name}{SET_AT_RUN_TIME}"
    if options.has("--post-renderer"):
        values = [f"{UNREAD_VALUES}{file.name}{POST_RENDERED}"]
    elif is_edited or UNKNOWN in values or any(map(_REFERENCE.search, names)):
        values = [set_at_run_time]
    elif options.has(*_REUSED):  # values files override the values of the previous release
        values.insert(0, set_at_run_time)
    return Delivery(
        folder=chart,
        repository=_working_folder(chart, command, names, root),
        values=values,
        set=settings.set,
        release="" if _REFERENCE.search(release) else release,
        namespace="" if _REFERENCE.search(namespace) else namespace,
        declared_in=file,
        production=production,
        is_from_script=True,
    )


def _describe_value(key: str, value: str) -> str:
    """Return what a value stands for. The text of a script does not show the origin of its variables."""
    from auditor.analysis.tools.hooks.helm.passed_values import describe_value

    return describe_value(key, _REFERENCE.sub("${VARIABLE}", value))


def _working_folder(chart: Path, command: ChartCommand, values: list[str], root: Path) -> Path:
    """Return the folder from which the path in a command leads to the chart, if the values files are there too."""
    for folder in (folder for folder in chart.parents if folder.is_relative_to(root)):
        if (
            values
            and Path(normpath(folder / command.chart)) == chart
            and all(lexists(folder / name) for name in values)
        ):
            return folder
    return root
