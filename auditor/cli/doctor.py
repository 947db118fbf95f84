"""`auditor doctor`: check the installation and the access to sources."""

import platform
import re
import sys
from collections.abc import Iterable, Iterator, Mapping, Sequence
from pathlib import Path

import click
from msgspec.structs import replace

from auditor import collectors, config
from auditor.analysis.scope.services import has_other_system
from auditor.api.projects import Project, load_policies, load_project, with_servers
from auditor.api.register.location import load_configuration
from auditor.api.runtime import Runtime, current_folder
from auditor.api.store.default_place import default_place
from auditor.api.store.lookup import has_place
from auditor.cli import common, options, terminal
from auditor.collect import archives, collect, runner, settings
from auditor.collect.defaults import detect_source_lines, with_detected_sources
from auditor.collect.repositories import find_repositories, repository_at
from auditor.collect.runner import Task
from auditor.collect.settings import check_logins
from auditor.collect.unread_sources import list_unread_sources
from auditor.collectors import Access, Notice
from auditor.config import Configuration
from auditor.errors import AuditorError
from auditor.evidence.context import CollectContext
from auditor.installation import local_hints, stored_hint
from auditor.model.configuration import Scope
from auditor.model.evidence import can_be_in_files
from auditor.model.facts.services import DERIVED_KINDS
from auditor.model.gap import contains_kind
from auditor.policy import selection
from auditor.policy.engine import open_engine
from auditor.policy.library import Library
from auditor.readers.text import redact
from auditor.readers.text.yaml import parse
from auditor.reports.common.words import escape_controls
from auditor.version import full_version
from auditor.words import inflect, plural
lazy from auditor.analysis.tools.explanation import check_examples
lazy from auditor.cli.bug_report import print_report

_SIGNS = {"ok": "✓", "note": "·", "problem": "✕"}
_URGENT = "!"
_EXAMPLES = {
    "sources.github": "github: {repositories: [FILL_IN_OWNER/FILL_IN_REPOSITORY]}",
    "sources.gocdnext.url": "gocdnext: {url: https://FILL_IN_HOST}",
    "sources.helm": "helm: {charts: [{path: FILL_IN_FOLDER}]}",
    "sources.kubernetes": "kubernetes: {manifests: [FILL_IN_FOLDER]}",
    "sources.kubernetes.context": "kubernetes: {context: FILL_IN_CONTEXT}",
    "sources.kubernetes.manifests": "kubernetes: {manifests: [FILL_IN_FOLDER]}",
    "sources.registry": "registry: {}",
    "sources.repository": "repository: {path: .}",
    "sources.terraform": "terraform: {paths: [FILL_IN_FOLDER]}",
}
"""Missing setting -> its line below `sources:`, if the folder does not contain the source."""


@click.command("doctor")
@click.option(
    "--report",
    is_flag=True,
    help="Summarize the requests to GitHub for a bug report, without names, content or tokens.",
)
@options.servers
@common.with_globals("config", "no_progress", "offline", "replay", "record")
def command(*, report: bool) -> int:
    """Check the installation and the access to sources.

    Lists missing programs, sources and permissions with the controls that need them.

    The exit code is 2 if an audit cannot run or cannot read a configured source. With --offline, no server is
    contacted, so only the files and the installed programs are checked.
    """
    if report:
        return print_report(_describe_installation(), _send_github_requests)
    lines = sorted(_checks(common.open_runtime()), key=lambda line: line[0] != _URGENT)
    for mark, text in lines:
        click.echo(terminal.encode_for_stdout(f"{mark} {text}"))
    return 2 if any(mark == "✕" for mark, _ in lines) else 0


def _describe_installation() -> str:
    return f"auditor {full_version()}, Python {platform.python_version()}, {sys.platform}"


def _send_github_requests(runtime: Runtime) -> bool:
    """Send the requests that check the access to GitHub. Return whether it is a source. Raises AuditorError."""
    configuration = load_configuration(runtime)
    tasks = [task for task in runner.create_tasks(configuration) if task.name == "github"]
    for task in tasks:
        assert task.collector.access is not None
        list(task.collector.access(task.options, _create_context(task, configuration, runtime)))
    return bool(tasks)


def _checks(runtime: Runtime) -> Iterator[tuple[str, str]]:
    """Yield a sign and a message for each check. `✕` means that an audit cannot run or cannot read a source, and
    `!` that evidence is being lost."""
    yield "✓", _describe_installation()
    yield from _engines()
    yield from (
        ("✓" if program.there else "·", program.text)
        for collector in collectors.load_all().values()
        for program in collector.programs()
    )
    yield from _sources(runtime)


def _with_hint(error: AuditorError) -> str:
    return str(error) + (f"\n  {error.hint}" if error.hint else "")


def _engines() -> Iterator[tuple[str, str]]:
    """Check the policy engines."""
    try:
        yield "✓", f"Embedded Rego engine: {open_engine('embedded').version()}"
    except AuditorError as error:
        yield "✕", f"Embedded Rego engine: {_with_hint(error)}"
    try:
        yield "✓", f"Engine for --engine opa: {open_engine('opa').version()}"
    except AuditorError as error:
        yield "·", f"Engine for --engine opa (optional): {error}"


def _tools(configuration: config.Configuration) -> Iterator[tuple[str, str]]:
    """Check the descriptions under `tools`, and their examples. Raises ConfigurationError."""
    if not configuration.tools:
        return
    count, messages = check_examples(configuration.tools, configuration.root)
    for message in messages:
        yield "✕", redact.remove_secrets(f"{message}\n  Correct the description or the example.")
    if not messages:
        descriptions = sum(len(file.descriptions) for file in configuration.tools)
        yield "✓", f"tools: {plural(descriptions, 'description')} with {plural(count, 'example')}"


def _sources(runtime: Runtime) -> Iterator[tuple[str, str]]:
    """Check auditor.yaml and the access to its sources. Yields the controls that cannot be evaluated."""
    path = runtime.find_config()
    if path is None:
        yield (
            "·",
            "There is no auditor.yaml, so `auditor audit` evaluates what it finds. To create one, run `auditor init`.",
        )
        yield from _access_without_configuration(runtime)
        yield from _credentials_without_configuration(current_folder(), runtime)
        yield from _retention_without_configuration(runtime)
        return
    try:
        configuration, _ = with_detected_sources(config.load(path), runtime.responses, always=True)
        library = load_policies(configuration.policies)
        configuration = with_servers(Project(configuration, library), runtime).configuration
        settings.check_controls(configuration, library)
        run = runner.create_tasks(configuration)
        tools = list(_tools(configuration))
    except AuditorError as error:
        yield "✕", _with_hint(error)
        return
    if configuration.sources:
        yield "✓", f"{path}: sources {', '.join(sorted({task.name for task in run}))}"
    else:
        yield "✕", _with_hint(config.missing_sources(path))
    yield from tools
    yield from _unread_files(configuration, library, runtime)
    if not has_place(configuration):
        yield from _register_without_store(configuration)
    else:
        yield "·", "Only a job on the default branch saves runs in `store.place`. In a cron job, set AUDITOR_JOB_NAME."
    for task in run:
        for sign, text in _access(task, configuration, library, runtime):
            is_optional = configuration.detects_servers and task.name == "github"  # an audit can run without it
            yield "·" if sign == "✕" and is_optional else sign, text
        yield from (("·", step) for step in task.collector.credential_steps(task.options, runtime.responses))
    yield from _unevaluated_controls(configuration, library, run, runtime)


def _unevaluated_controls(
    configuration: Configuration, library: Library, run: list[Task], runtime: Runtime
) -> Iterator[tuple[str, str]]:
    """Yield the controls that cannot be evaluated, by the source or token that they require."""
    needs_token = configuration.detects_servers and all(task.name != "github" for task in run)
    token_steps = list(_credentials_without_configuration(configuration.root, runtime)) if needs_token else []
    yield from token_steps
    assessable, readable = runner.group_collectors_by_aspect(run), runner.readable_kinds(run)
    if any(task.collector.has_files(task.options) for task in run):
        assessable["design"] += archives.file_collectors()
        kinds = (kind for collector in archives.file_collectors().values() for kind in collector.KINDS)
        readable += filter(can_be_in_files, kinds)
    if has_other_system(configuration.scope):
        readable.append("service")
        if any(task.name == "github" for task in run):
            readable += sorted(DERIVED_KINDS)  # without pipelines, the rules on GitHub are enough to count people
    if configuration.store is not None and configuration.store.every:
        assessable["operation"].append("schedule")
    missing: dict[selection.Skip, set[str]] = {}
    other_systems = _unused_pipeline_sources(run, configuration.scope)
    for control in library.controls.values():
        for aspect in control.aspects:
            skip = selection.find_skip(control, aspect, configuration.resolved.controls, assessable, readable)
            if skip := skip and skip.without(other_systems):
                missing.setdefault(skip, set()).add(control.id)
    detected = detect_source_lines(configuration.root) if missing else {}
    if missing and configuration.omits_sources and configuration.sources:
        step = "Before you add a source, copy this key from the output of `auditor init --stdout`."
        yield "·", f"The sources are detected, because {configuration.path} has no `sources`. {step}"
    for skip, controls in sorted(missing.items(), key=lambda item: -len(item[1])):
        needed = " or ".join(skip.missing)
        step = " in auditor.yaml" if re.search(r"sources\.\S+$", needed) else ""
        step += f": {', '.join(sorted(controls))}" if re.fullmatch(r"sources\.\w+\.url", needed) else ""
        subject, verb = plural(len(controls), "control"), inflect(len(controls), "requires", "require")
        if token_steps and "sources.github" in skip.missing:
            yield "·", f"Not fully evaluated: {subject} that {verb} the settings on GitHub. Set GITHUB_TOKEN."
        elif needed:
            lines = _lines_to_paste(skip.missing, detected, {task.name for task in run})
            yield "·", f"Not fully evaluated: {subject} that {verb} {needed}{step}{lines}"
        else:
            yield "·", f"Not evaluated: {subject} {skip.reason}"


def _lines_to_paste(missing: Sequence[str], detected: Mapping[str, list[str]], configured: set[str]) -> str:
    """Return the lines that add one of the missing settings to auditor.yaml, with their place. "" if there are none."""
    for setting in sorted(missing, key=lambda setting: setting.removeprefix("sources.") not in detected):
        name = setting.removeprefix("sources.").partition(".")[0]
        example = _EXAMPLES.get(setting, "")
        if name in configured:
            if "." in setting.removeprefix("sources.") and example:
                return f"\n  Add this option to `sources.{name}`: {example.partition(' {')[2].removesuffix('}')}"
        elif lines := detected.get(setting.removeprefix("sources.")) or (example and [f"  {example}"]):
            return "\n".join(["", "  Add below `sources:`", *map(escape_controls, lines)])
        elif "`store`" in setting:
            return "\n  Add at the top level: store: {place: FILL_IN_FOLDER_OR_BUCKET, every: 24h}"
    return ""


def _access_without_configuration(runtime: Runtime) -> Iterator[tuple[str, str]]:
    """Yield what can be read of the clusters and registries that the options name."""
    if not (runtime.contexts or runtime.registries):
        return
    try:
        project = load_project(None, runtime)
        tasks = runner.create_tasks(project.configuration)
    except AuditorError as error:
        yield "✕", _with_hint(error)
        return
    for task in (each for each in tasks if each.name != "github"):
        yield from _access(task, project.configuration, project.library, runtime)


def _credentials_without_configuration(root: Path, runtime: Runtime) -> Iterator[tuple[str, str]]:
    """Yield how to create credentials for the server that `auditor init` would configure."""
    for sources in parse("\n".join(detect_source_lines(root).get("github", ()))):
        for task in runner.create_tasks(config.from_sources(root, sources.plain(), Scope())):
            yield from (("·", step) for step in task.collector.credential_steps(task.options, runtime.responses))


def _retention_without_configuration(runtime: Runtime) -> Iterator[tuple[str, str]]:
    """Yield how long the server of this clone keeps evidence, if there is a token for it."""
    if collectors.load("github").without_credentials():
        return
    try:
        configuration = load_configuration(runtime)
        for task in runner.create_tasks(configuration):
            if task.name == "github":
                for sign, text in _access(task, configuration, load_policies(configuration.policies), runtime):
                    yield "·" if sign == "✕" else sign, text  # an audit can run without this source
    except AuditorError as error:
        yield "·", _with_hint(error)


def _register_without_store(configuration: Configuration) -> Iterator[tuple[str, str]]:
    """Yield a note if audits are expected to update a register of changes, but have no store for it."""
    if configuration.changes is not None or Path(default_place(configuration.root)).is_dir():
        step = "Add `store: {place: PLACE}`, or run `auditor changes` regularly."
        yield "·", f"Audits do not add new changes to the register, because auditor.yaml has no `store`. {step}"


def _unused_pipeline_sources(run: list[Task], scope: Scope) -> set[str]:
    """Return the sources of other CI systems than the configured one. A repository needs only one, and none if another
    system deploys it."""
    systems = {name for name, collector in collectors.load_all().items() if collector.PIPELINES}
    configured = {task.name for task in run} & systems
    is_deployed = configured or has_other_system(scope)
    return {f"sources.{name}" for name in systems - configured} if is_deployed else set()


def _unread_files(configuration: Configuration, library: Library, runtime: Runtime) -> Iterator[tuple[str, str]]:
    """Yield the sources whose files an audit cannot read, such as for a missing path or program."""
    if not configuration.sources:
        return
    # Only the files show which programs they need. `_access` checks the servers with fewer requests than an audit.
    offline = replace(runtime.responses, offline=True, replay=False)
    try:
        evidence = collect(configuration, library, as_of=runtime.time(), answers=offline)
    except AuditorError as error:
        yield "✕", _with_hint(error)
        return
    for hint in local_hints(gap.hint for gap in evidence.gaps):
        yield "✕", f"A configured source needs a program that is not installed. {hint}"
    for source in list_unread_sources(configuration, evidence):
        if not source.is_server and source.hint != stored_hint(source.name):
            yield "✕", escape_controls(f"sources.{source.name}: {source.reason} {source.hint}".strip())


def _access(task: Task, configuration: Configuration, library: Library, runtime: Runtime) -> Iterator[tuple[str, str]]:
    """Yield what the configured credentials can read, and which controls need more permissions."""
    if task.collector.access is None or not task.reads_server:
        return
    answers = runtime.responses
    if not answers.replay and (missing := [program for program in task.collector.programs() if not program.there]):
        yield "✕", f"sources.{task.name}: {missing[0].text}"
        return
    if answers.offline or answers.replay:
        yield "·", f"sources.{task.name}: not checked, because of {'--replay' if answers.replay else '--offline'}"
        return
    if note := task.collector.without_credentials():
        yield "·", note
    try:
        check_logins([task], configuration, answers)
        for access in task.collector.access(task.options, _create_context(task, configuration, runtime)):
            if isinstance(access, Notice):
                controls = f" {_list_controls(access.kinds, library)}" if access.kinds else ""
                yield _URGENT if access.is_urgent else _SIGNS[access.state], escape_controls(access.text) + controls
            else:
                yield from _describe_access(access, task.name, library)
    except AuditorError as error:
        yield "✕", _with_hint(error)


def _create_context(task: Task, configuration: Configuration, runtime: Runtime) -> CollectContext:
    """Return the context in which the access to a source is checked. Raises AuditorError."""
    as_of, answers = runtime.time(), runtime.responses
    period = task.options.period(as_of) if "operation" in task.aspects else None
    if not task.compares_with_git:
        return CollectContext(configuration.root, as_of, configuration.scope, answers=answers, period=period)
    root, organization = configuration.root.absolute(), configuration.scope.organization
    places = find_repositories(root, organization, [(task.collector, task.options)])
    own = repository_at(root, root, organization, named=False)
    return CollectContext(root, as_of, configuration.scope, places, own=own, answers=answers, period=period)


def _list_controls(kinds: Iterable[str], library: Library, source: str = "") -> str:
    """Return the IDs of the controls that read one of these types or fields of facts. With `source`, omit the controls
    that evaluate only the deployments of another source."""
    controls = {
        name: control
        for name, control in library.controls.items()
        if not source or source in control.sources or not contains_kind(control.subjects, "deployment")
    }
    names = {name for kind in kinds for name in controls if contains_kind(controls[name].kinds(), kind)}
    return ", ".join(sorted(names)) or "none"


def _describe_access(access: Access, source: str, library: Library) -> Iterator[tuple[str, str]]:
    """Yield the result of an access check: what was read, missing permissions with the affected controls, and minimum
    permissions."""
    quota = "" if access.left is None else f", {access.left:,} left"
    yield (
        "✓" if access.tried else "✕",
        f"{access.server}: {access.count:,} of {access.owner} {access.said}"
        + (f" (tested with {access.tried}: {access.spent} requests{quota})" if access.tried else ""),
    )
    for permission, kinds in sorted(access.missing.items()):
        risk = " (also allows changes: grant it only if you need these results)" if ": write" in permission else ""
        yield "·", f"Missing permission {permission}{risk}. Unknown results: {_list_controls(kinds, library, source)}"
    if access.least:
        yield "·", f"Minimum permissions to grant {access.grantees}: {', '.join(access.least)}"
    yield from (("·", f"{access.server}: {error}") for error in access.errors)
