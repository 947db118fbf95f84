"""Find the scripts that Turborepo runs because of `dependsOn` in `turbo.json`."""

from functools import cache
from typing import Any

from auditor.readers.shell.runners.packages import Package, find_workspace
from auditor.readers.shell.runners.script_tables import parse_settings
from auditor.readers.shell.runners.task import Call, join, sort_tasks
from auditor.readers.text.files import Unreadable


def add_dependencies(
    call: Call, folder: str, selected: list[tuple[Package, str]], *, has_filter: bool
) -> list[tuple[Package, str]]:
    """Return the selected scripts, each after those that it needs. `^NAME`, for imported packages, is not followed."""
    workspace = find_workspace(call, folder)
    if workspace is None or not (shared := _read_tasks(call, workspace[0])):
        return selected
    packages = {_name(each): each for each in workspace[1]} | {"//": workspace[0]}

    @cache
    def read_own(owner: str) -> dict[str, Any]:
        return _read_tasks(call, packages[owner]) if owner in packages and owner != "//" else {}

    def list_needs(key: str) -> list[str]:
        owner, _, name = key.partition("#")
        definitions = (read_own(owner).get(name), shared.get(key, shared.get(name)))
        needs: object = next(
            (each["dependsOn"] for each in definitions if isinstance(each, dict) and "dependsOn" in each), []
        )
        return (
            [need if "#" in need else f"{owner}#{need}" for need in map(str, needs)] if isinstance(needs, list) else []
        )

    keys = [name if "#" in name else f"{_name(package)}#{name}" for package, name in selected]
    keys += [f"//#{name}" for _, name in selected if f"//#{name}" in shared and not has_filter]
    parts = (key.partition("#") for key in sort_tasks(keys, list_needs))
    return [(packages[owner], name) for owner, _, name in parts if owner in packages]


def _name(package: Package) -> str:
    return str(package.settings.get("name", package.folder))


def _read_tasks(call: Call, package: Package) -> dict[str, Any]:
    file = call.read(package.folder, ["turbo.json", "turbo.jsonc"])
    settings = parse_settings("turbo.json", file.text) if file is not None else {}
    if not isinstance(settings, dict):
        raise Unreadable(f"`{join(package.folder, 'turbo.json')}` is not a valid JSON object", "Correct the file.")
    tasks = settings.get("tasks", settings.get("pipeline"))
    return tasks if isinstance(tasks, dict) else {}
