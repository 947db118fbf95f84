"""Record the linters, scans and tests that `pre-commit run` starts as hooks."""

import re
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import launchers
from auditor.analysis.steps.commands.checks import checks, exit_codes
from auditor.analysis.steps.context import JobContext, UnknownValue
from auditor.analysis.tools.hooks.scanners import scanning
from auditor.analysis.tools.hooks.scanners.scan_exclusions import settings_file
from auditor.analysis.tools.loading import find_options, find_program, load_hook
from auditor.model.facts.actions import Check
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable
from auditor.readers.text.references import split_words
from auditor.readers.text.word_lists import WordLists
from auditor.readers.text.yaml import Node
from auditor.words import clip

MAX_HOOKS = 200
_LISTS = WordLists(__file__, "pre_commit.yaml")
_COMMANDS = _LISTS.mapping("commands")
_WITHOUT_LINTER = _LISTS.words("without_linter")
_FILES = (".pre-commit-config.yaml", ".pre-commit-config.yml")
_SELECTING = ("--files", "--from-ref", "--source", "-s", "--directory", "-d")
_FINDS_SECRETS = re.compile(r"(?i)secret|gitleaks|trufflehog|ggshield|talisman")
_GENERATED = re.compile(r"(?i)[._-]lock\b|baseline|go\\?\.sum")
_ONLY_STAGED = "without `--all-files`, the hooks check only uncommitted changes, and a pipeline has none"


def record_hooks(command: Command, context: JobContext) -> None:
    """Record the checks of the hooks that a command selects."""
    arguments = options.parse(command.words[1:], find_options("pre-commit"))
    if arguments.verb != "run" or exit_codes.idle_argument(command):
        return
    path = arguments.last("--config", "-c")
    try:
        if "$" in path:
            raise UnknownValue("`--config`")
        settings = settings_file(context, [path] if path else _FILES, command.files)
        projects = {"": settings} | (_read_nested(context) if command.name == "prek" and not path else {})
        hooks = [
            (folder, project, hook)
            for folder, project in projects.items()
            if project is not None
            for hook in _select_hooks(project, arguments, command)
        ]
        if len(hooks) > MAX_HOOKS:
            raise Unreadable(f"`{command.name}` runs more than {MAX_HOOKS} hooks")
    except Unreadable as error:
        context.mark_unreadable(("checks",), error, command.at)
        return
    has_files = arguments.has("--all-files", "-a", "--last-commit", *_SELECTING) or any(
        "$" in word for word in command.words
    )
    has_files |= context.actions.current.get(checks.UNCOMMITTED) == "staged"
    staged = command if has_files or command.weakness else replace(command, fails=False, why=_ONLY_STAGED)
    if settings is None:  # prek also reads other files
        _record_linter(staged, context)
    for folder, project, hook in hooks:
        runner = command if hook.boolean_at("always_run") else staged
        if _may_skip_code(hook, project, arguments):
            reason = f"it is unknown whether the hook `{clip(hook.text_at('id'))}` checks all changed files"
            context.mark_unknown(("checks",), reason, command.at, "Run this check for all files.")
        _record_hook(hook, folder or hook.text_at("files") or project.text_at("files"), runner, context)


def _read_nested(context: JobContext) -> dict[str, Node | None]:
    """Return the settings in each subfolder that is not hidden, because prek also runs their hooks. Raises Unreadable."""
    paths = (path.rpartition("/") for path in context.workspace.files(context.folder))
    return {
        f"{folder}/": settings_file(context, [f"{folder}/{name}"], {})
        for folder, _, name in paths
        if folder and name in _FILES and "/." not in f"/{folder}"
    }


def _may_skip_code(hook: Node, settings: Node, arguments: options.Options) -> bool:
    """Return whether a scan or test runs only for a part of the files. Excluded lock files and baselines do not count."""
    name = f"{hook.text_at('id')} {hook.text_at('entry')}"
    is_scan, is_test = _FINDS_SECRETS.search(name) is not None, not checks.TESTERS.isdisjoint(name.split())
    if hook.boolean_at("always_run") or not (is_scan or is_test):
        return False
    excluded = [part for node in (hook, settings) for part in node.text_at("exclude").split("|") if part.strip()]
    has_types = is_scan and bool(hook.texts_at("types") or hook.texts_at("types_or"))
    has_files = (is_test and bool(hook.text_at("files"))) or "$" not in (arguments.last("--files") or "$")
    return has_types or has_files or not all(map(_GENERATED.search, excluded))


def _select_hooks(settings: Node, arguments: options.Options, command: Command) -> Iterator[Node]:
    """Yield the hooks that the stage, the operands and `SKIP` select. Raises UnknownValue."""
    stage = arguments.last("--hook-stage", "--stage") or "commit"
    skipped = ",".join([command.variable("SKIP"), *arguments.all("--skip")])
    operands = [] if arguments.has("--files") else arguments.positional[1:]
    unknown = "$/:" if command.name == "prek" else "$"  # `/` and `:` select projects
    if set(unknown) & set("".join([stage, skipped, *operands])):
        raise UnknownValue("the selection of hooks")
    excluded = {name.strip() for name in skipped.split(",")}
    for repository in settings.children("repos"):
        for hook in repository.children("hooks"):
            names = {hook.text_at("id"), hook.text_at("alias")} - {""}
            stages = hook.texts_at("stages") or settings.texts_at("default_stages") or [stage]
            is_in_stage = stage.removeprefix("pre-") in {each.removeprefix("pre-") for each in stages}
            if is_in_stage and names.isdisjoint(excluded) and not (operands and names.isdisjoint(operands)):
                yield hook


def _record_hook(hook: Node, files: str, runner: Command, context: JobContext) -> None:
    """Record the check of a hook. `files`: the pattern that limits its files, "" for all files."""
    name = hook.text_at("id")
    words = split_words(hook.text_at("entry") or _COMMANDS.get(name, "")) or [name or "-"]
    command = replace(runner, words=[*words, *hook.texts_at("args")])
    command = launchers.started_program(command) or command
    tool = find_program(command.name) if hook.text_at("entry") or name in _COMMANDS else None
    handler = load_hook(tool.description.hook) if tool is not None and tool.description.hook else None
    if handler is scanning.secrets:
        why = command.weakness or _find_limit(command, files)
        handler(replace(command, fails=False, why=why) if why else command, context)
    elif handler is scanning.record_other_scan:
        handler(command, context)
    elif _FINDS_SECRETS.search(f"{name} {command.name}"):
        reason = f"it is unknown whether the hook `{clip(name)}` scans the repository for secrets"
        context.add_unknown_effect(reason, runner.at, f"{runner.name} secret scan")
    elif command.name in checks.TESTERS:
        checks.record_check(command, context)
    elif name not in _WITHOUT_LINTER:
        _record_linter(runner, context)


def _find_limit(scan: Command, files: str) -> str:
    """Return why a hook does not scan all changes for secrets, "" if it does."""
    if options.parse(scan.words[1:], frozenset({"--since-commit"})).last("--since-commit") == "HEAD":
        return "it scans only uncommitted changes, and a pipeline has none"
    return "" if files.strip("^$") in {"", ".", ".*", ".+"} else f"its hook runs only for the files `{clip(files)}`"


def _record_linter(runner: Command, context: JobContext) -> None:
    check = Check(of="lint", blocks=not runner.weakness, why=runner.weakness, at=runner.at)
    if check not in context.actions.checks[-MAX_HOOKS:]:
        context.actions.checks.append(check)
