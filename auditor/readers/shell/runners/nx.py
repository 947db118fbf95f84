"""Find the commands of a target in the `project.json` of an Nx project."""

import msgspec
from msgspec.structs import replace

from auditor.readers.shell.runners.packages import expand_pattern, parse_package
from auditor.readers.shell.runners.task import MAX_TASKS, Call, Task, join, quote, split_all_options, values_of

_TARGETS = frozenset({"--target", "--targets", "-t"})
_PROJECTS = frozenset({"--projects", "-p"})
_MANY_OPTIONS = _TARGETS | _PROJECTS | {"--all", "--configuration", "--parallel", "--skip-nx-cache", "--verbose", "-c"}
_MAX_PROJECTS = 20


class _Target(msgspec.Struct, rename="camel"):
    command: str = ""
    executor: str = "nx:run-commands"
    options: dict[str, object] = {}
    configurations: dict[str, dict[str, object]] = {}
    default_configuration: str = ""
    depends_on: list[str] = []


class _Options(msgspec.Struct, forbid_unknown_fields=True):
    """Nx passes other options on to the commands."""

    parallel: bool = True
    color: bool = False
    command: str = ""
    commands: list[str | _Target] = []
    cwd: str = ""
    env: dict[str, str] = {}


def read_tasks(call: Call) -> list[Task] | None:
    """Return the commands of `nx run PROJECT:TARGET`, `nx TARGET PROJECT` or `nx run-many`, None if they are unknown."""
    if call.arguments[:1] == ["run-many"]:
        return _read_many(call)
    options, words, arguments = split_all_options(call.arguments, {"--configuration", "-c"})
    if len(words) != 2 or options.keys() - {"--configuration", "--skip-nx-cache", "--verbose", "-c"}:
        return None  # other options can replace those of the target
    name, key, variant, *_ = [*(words[1].split(":") if words[0] == "run" else words[::-1]), "", ""]
    folders = [path for path in expand_pattern(call, call.folder, "**") if path.rpartition("/")[2] in name]
    projects = (parse_package(path, file) for path in folders if (file := call.read(path, ["project.json"])))
    if (project := next((each for each in projects if each and each.settings.get("name") == name), None)) is None:
        return None
    try:
        target = msgspec.convert(project.settings["targets"][key], _Target)
        variant = variant or "".join(values_of(options, "--configuration", "-c")) or target.default_configuration
        run = msgspec.convert(target.options | target.configurations.get(variant, {}), _Options)
    except KeyError, TypeError, msgspec.ValidationError:
        return None
    lines = [each if isinstance(each, str) else each.command for each in run.commands or [run.command or target]]
    if "$" in variant or not target.executor.endswith(":run-commands") or not all(lines) or "{args" in "".join(lines):
        return None
    defaults = file.text.partition('"targetDefaults"')[2] if (file := call.read(call.folder, ["nx.json"])) else ""
    if (run.parallel and len(lines) > 1) or any(text in defaults for text in (f'"{key}"', "run-commands", '*":')):
        return None
    # `^` selects the dependencies of the project, which are unknown. The option keeps this command unread.
    needs = (
        f"nx run-many -t {each[1:]} --with-deps" if "^" in each else f"nx run {name}:{each}"
        for each in target.depends_on
    )
    tasks = [Task(project.locate(key, line), call.folder) for line in needs]
    root = project.folder.removeprefix(call.folder).lstrip("/") or "."
    folder, *lines = (text.replace("{projectRoot}", root).replace("{workspaceRoot}", ".") for text in (run.cwd, *lines))
    tasks += (Task(project.locate(key, f"{s} {quote(arguments)}"), join(call.folder, folder), run.env) for s in lines)
    return tasks if len(tasks) <= MAX_TASKS else None


def _read_many(call: Call) -> list[Task] | None:
    """Return `nx run` for each project with one target, if all of them declare its commands."""
    options, words, arguments = split_all_options(call.arguments[1:], _TARGETS | _PROJECTS | {"--configuration", "-c"})
    keys = values_of(options, *sorted(_TARGETS))
    names = {name for value in values_of(options, *sorted(_PROJECTS)) for name in value.split(",")}
    settings = call.read(call.folder, ["nx.json"])
    if words or arguments or len(keys) != 1 or options.keys() - _MANY_OPTIONS or settings is None:
        return None
    tasks, key = dict[str, Task](), keys[0]
    if not names and '"plugins"' in settings.text:  # they can add the target to any project
        return None
    variant = quote(word for value in values_of(options, "--configuration", "-c") for word in ("-c", value))
    for folder in expand_pattern(call, call.folder, "**"):
        file = call.read(folder, ["project.json"])
        project = parse_package(folder, file) if file else None
        name, targets = (project.settings.get("name"), project.settings.get("targets")) if project else (None, None)
        if project and isinstance(name, str) and isinstance(targets, dict) and key in targets:
            if not names or name in names:
                tasks[name] = Task(project.locate(key, f"nx run {quote([f'{name}:{key}'])} {variant}"), call.folder)
        elif not names and folder != call.folder:
            other = (each.text for each in (file, call.read(folder, ["package.json"])) if each)
            if any(f'"{key}"' in text for text in other):
                return None
    is_complete = 0 < len(tasks) <= _MAX_PROJECTS and names <= tasks.keys()
    runs = (replace(call, arguments=["run", f"{name}:{key}"]) for name in tasks)
    return list(tasks.values()) if is_complete and all(map(read_tasks, runs)) else None
