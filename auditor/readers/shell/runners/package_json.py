"""Find the scripts of `package.json` that npm, pnpm, Yarn, Bun, Node.js and the runners for workspaces start."""

import re
from collections.abc import Sequence
from fnmatch import fnmatchcase

from msgspec import Struct

from auditor.readers.shell.runners.packages import Package, find_package, find_workspace, select_packages
from auditor.readers.shell.runners.task import (
    MAX_TASKS,
    Call,
    Task,
    join,
    quote,
    split_all_options,
    split_options,
    values_of,
)
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "package_json.yaml")
_OPTIONS = _LISTS.words("options")
_BUILTINS = {
    "yarn": _LISTS.words("builtins"),
    "pnpm": _LISTS.words("builtins") | _LISTS.words("pnpm_builtins"),
    "bun": _LISTS.words("builtins") | _LISTS.words("bun_builtins"),
}
_RUN = frozenset({"run", "run-script"})
_NPM_SCRIPTS = {"t": "test", "test": "test", "tst": "test", "start": "start", "stop": "stop"}
_AFTER_UPLOAD = ("publish", "postpublish")
"""Their checks cannot prevent the upload, so they count as optional."""
_HOOKS, _VERBS = _LISTS.mapping("hooks"), _LISTS.mapping("events")
_WITHOUT_HOOKS = frozenset({"--global", "--ignore-scripts", "--lockfile-only", "--package-lock-only", "-g"})
_PLACEHOLDER = re.compile(r"(?<!\$)\{[\d@*%]")
_ALL_PACKAGES = frozenset({"--recursive", "--workspaces", "--ws", "-r", "-ws"})
_DRY_RUNS = frozenset({"--dry", "--dry-run", "--graph"})


class _Request(Struct, frozen=True):
    """The scripts that a command names."""

    names: Sequence[str]
    arguments: Sequence[str]
    options: dict[str, list[str]]


def read_tasks(call: Call) -> list[Task] | None:
    """Return the scripts that a command starts, None if it starts none or they are unknown."""
    if call.program in {"npm-run-all", "run-s", "run-p", "concurrently"}:
        return _read_list(call)
    if verb := _VERBS.get(" ".join([call.program, *call.arguments[:1]])):
        return _read_hooks(call, verb)
    request = _parse_request(call.program, call.arguments)
    if request is None or not request.names or "$" in "".join(request.names):
        return None
    options = request.options
    folder = join(call.folder, "".join(values_of(options, "--prefix", "--dir", "--cwd", "-C")[-1:]))
    packages = _find_packages(call, folder, options)
    if packages is None:
        return None
    selected = [(package, name) for name in request.names for package in packages]
    if call.program == "turbo" and "--only" not in options:
        from auditor.readers.shell.runners.turbo import add_dependencies

        selected = add_dependencies(call, folder, selected, has_filter=bool(values_of(options, "--filter", "-F")))
    needed = _Request((), (), options)  # without arguments
    tasks = [
        task
        for package, name in selected
        for task in _list_tasks(call, package, name, request if name in request.names else needed)
    ]
    return tasks if (tasks or "--if-present" in options) and len(tasks) <= MAX_TASKS else None


def _read_hooks(call: Call, verb: str) -> list[Task] | None:
    """Return the scripts that a command such as `npm publish` runs, None if there are none. Settings often turn off
    those of an installation, so they count as optional."""
    valued = _OPTIONS | {"--access", "--new-version", "--omit", "--otp", "--tag", "-w"}
    options, operands, _ = split_all_options(call.arguments[1:], valued)
    folder = join(call.folder, "".join(values_of(options, "--prefix", "--dir", "--cwd", "-C")[-1:]))
    if _WITHOUT_HOOKS & options.keys() or verb == ("install" if operands else "version"):
        return None
    if verb == "publish" and operands:  # a folder or an archive
        folder = join(folder, operands[0])
        if call.read(folder, ["package.json"]) is None:
            return None
    if call.program == "npm":
        options.setdefault("--workspace", []).extend(options.pop("-w", ()))
    tasks = [
        Task(package.locate(key, text), package.folder, is_optional=key in _AFTER_UPLOAD or verb == "install")
        for package in _find_packages(call, folder, options) or ()
        for key in _HOOKS[verb].split()
        if isinstance(text := package.scripts.get(key), str)
    ]
    return tasks if 0 < len(tasks) <= MAX_TASKS else None


def _parse_request(program: str, words: list[str]) -> _Request | None:
    if program == "node":
        options, operands, arguments = split_all_options(words, {"--run"})
        return None if operands else _Request(values_of(options, "--run"), arguments, {"--ignore-scripts": []})
    if program == "npm":
        options, operands, arguments = split_all_options(words, _OPTIONS | {"-w"})
        verb = "".join(operands[:1])
        names = operands[1:] if verb in _RUN else [_NPM_SCRIPTS[verb], *operands[1:]] if verb in _NPM_SCRIPTS else []
        options.setdefault("--workspace", []).extend(options.pop("-w", ()))
        return _Request(names[:1], [*names[1:], *arguments], options)
    if program in {"turbo", "lerna"}:
        options, operands, arguments = split_all_options(words, _OPTIONS)
        if _DRY_RUNS & options.keys() or (program == "lerna" and operands[:1] != ["run"]):
            return None
        return _Request([name for name in operands if name != "run"], arguments, options | {"-r": []})
    return _parse_short_form(program, words)


def _parse_short_form(program: str, words: list[str]) -> _Request | None:
    """Parse a command of pnpm, Yarn or Bun, in which `run` is optional. The built-in `pnpm deploy` requires a folder.
    Without a folder, pnpm runs the script `deploy`, or fails before version 11."""
    options, words = split_options(words, _OPTIONS)
    if program == "yarn" and words[:1] == ["workspace"]:
        options["--workspace"], words = words[1:2], words[2:]
    elif program == "yarn" and words[:1] == ["workspaces"]:
        more, words = split_options(words[2:] if words[1:2] == ["foreach"] else words[1:], _OPTIONS)
        options |= more | {"-r": []}
    if words and words[0] in _RUN:
        more, words = split_options(words[1:], _OPTIONS)
        options |= more
    elif not words or (words[0] in _BUILTINS[program] and words != ["deploy"]):
        return None
    return _Request(words[:1], words[2:] if words[1:2] == ["--"] else words[1:], options)


def _find_packages(call: Call, folder: str, options: dict[str, list[str]]) -> list[Package] | None:
    """Return the packages in which the scripts run."""
    selectors = values_of(options, "--workspace", "--filter", "-F", "--scope", "--include", "--from")
    selectors += [f"!{name}" for name in values_of(options, "--exclude", "--ignore")]
    wants_root = call.program == "pnpm" and not options.keys().isdisjoint({"-w", "--workspace-root"})
    if not selectors and not wants_root and _ALL_PACKAGES.isdisjoint(options):
        package = find_package(call, folder)
        return None if package is None else [package]
    workspace = find_workspace(call, folder)
    if workspace is None:
        return None
    root, packages = workspace
    if wants_root and not selectors:
        return [root]
    selected = select_packages(packages, selectors, folder)
    return [root, *selected] if selected and "--include-workspace-root" in options else selected


def _list_tasks(call: Call, package: Package, name: str, request: _Request) -> list[Task]:
    """Return a script with those that run before and after it."""
    if not isinstance(package.scripts.get(name), str):
        return []
    has_hooks = "--ignore-scripts" not in request.options and not _is_modern_yarn(call, package)
    tasks = []
    for key in (f"pre{name}", name, f"post{name}") if has_hooks else (name,):
        text = package.scripts.get(key)
        if isinstance(text, str):
            text = f"{text} {quote(request.arguments)}" if key == name and request.arguments else text
            tasks.append(Task(package.locate(key, text), package.folder))
    return tasks


def _is_modern_yarn(call: Call, package: Package) -> bool:
    """Return whether the command starts Yarn 2 or later, which runs no `pre` and `post` scripts."""
    if call.program != "yarn":
        return False
    manager = str(package.settings.get("packageManager", ""))
    if manager.startswith("yarn@"):
        return not manager.startswith("yarn@1.")
    return next(call.find_upward(package.folder, [".yarnrc.yml"]), None) is not None


def _read_list(call: Call) -> list[Task] | None:
    """Return the scripts and commands that `npm-run-all` or `concurrently` starts."""
    package = find_package(call, call.folder)
    valued = _OPTIONS | {"-n", "-c", "-p", "-m", "-s", "--success"} if call.program == "concurrently" else _OPTIONS
    options, operands, _ = split_all_options(call.arguments, valued)
    if (
        package is None
        or not options.keys().isdisjoint({"--success", "--race"})
        or any(map(_PLACEHOLDER.search, operands))
    ):
        return None
    tasks: list[Task] = []
    for operand in operands:
        manager, _, rest = operand.partition(":")
        if call.program == "concurrently" and manager not in {"npm", "pnpm", "yarn", "bun"}:
            tasks.append(Task(package.locate("", operand), call.folder))
            continue
        pattern, *arguments = (rest if call.program == "concurrently" else operand).split() or [""]
        is_deep = "**" in pattern or call.program == "concurrently"
        names = [
            name
            for name in package.scripts
            if fnmatchcase(name, pattern) and (is_deep or name.count(":") == pattern.count(":"))
        ]
        if not names:
            return None
        request = _Request(names, [word for word in arguments if word != "--"], {})
        tasks += [task for name in names for task in _list_tasks(call, package, name, request)]
    return tasks if 0 < len(tasks) <= MAX_TASKS else None
