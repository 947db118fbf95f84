"""Write entries of `services` as lines that fit the existing `auditor.yaml`."""

import re
from collections.abc import Iterable, Sequence

import msgspec
from msgspec.structs import replace

from auditor.analysis.scope.services import find_service, get_entry
from auditor.model.configuration import Scope, ServiceEntry
from auditor.model.facts.services import Service
from auditor.readers.text.flow_style import flow_style

_MOST_JOBS = 4
_PLAIN_KEY = re.compile(r"[A-Za-z][\w./-]*:[\w./-]+")


def escape_name(name: str, reserved: str = "") -> str:
    """Return a glob that matches a name. `reserved`: further characters that the setting does not accept."""
    special = f"{{}}#{reserved}"
    return "".join(f"[{c}]" if c in "*?[" else c if c.isprintable() and c not in special else "?" for c in name)


def escape_repository(name: str) -> str:
    """Return the key of `services` that matches a repository or folder."""
    return re.sub(r"\.git$", ".gi[t]", escape_name(name, " :@,"))


def list_as_entry(jobs: Iterable[str], deployed_by: str = "") -> ServiceEntry:
    """Return the entry that lists the jobs with these names."""
    return ServiceEntry(jobs=list(map(escape_name, jobs)), deployed_by=deployed_by)


def keep_declarations(entry: ServiceEntry, scope: Scope, repository: str) -> ServiceEntry:
    """Return a proposed entry with the `process`, `images` and `namespaces` of the entry that it replaces."""
    declared = get_entry(scope, repository)
    return replace(entry, process=declared.process, images=declared.images, namespaces=declared.namespaces)


def select_set_keys(entry: ServiceEntry) -> dict[str, object]:
    """Return the keys of an entry that have a value. `images: []` and `production: false` are values too."""
    return {key: value for key, value in msgspec.to_builtins(entry).items() if value or key in {"images", "production"}}


def format_entry(key: str, entry: ServiceEntry) -> str:
    """Return the line below `services:`, such as `my-org/shop: {jobs: [deploy.yml/deploy]}`."""
    values = select_set_keys(entry)
    if ":" in key:  # one service; YAML accepts a colon inside of a name
        return f"{key if _PLAIN_KEY.fullmatch(key) else flow_style(key)}: {flow_style(values)}"
    is_complete = entry.deployed_by or entry.production is False
    return f"{flow_style(key)}: {flow_style(values if is_complete else {'jobs': []} | values)}"


def format_setting(repository: str, entry: ServiceEntry) -> str:
    """Return one line of `auditor.yaml` that declares a service."""
    return f"services: {{{format_entry(escape_repository(repository), entry)}}}"


def list_scope_keys(scope: Scope) -> set[str]:
    """Return the paths of the settings below `scope`."""
    return {key for key in scope.places if key.partition(".")[0] not in {"process", "services"}}


def propose_entry(
    scope: Scope, repository: str, service: Service | None, *, added: Sequence[str] = (), removed: str = ""
) -> tuple[str, str] | None:
    """Return what to do with a line, and the line with the production jobs of a repository after a correction.

    Return None if the repository has no entry, and a single setting in `scope` is the better answer: the file already
    uses `scope`, another system deploys too, or the line would be too long.
    """
    if (declared := find_service(scope, repository)) is not None:
        entry = replace(declared.entry, production=msgspec.UNSET) if added else declared.entry
    else:
        entry = list_as_entry(name for name in (service and service.bases) or () if name != removed)
        has_system = service is not None and bool(service.deployed_by)
        if has_system or len(entry.jobs) > _MOST_JOBS or list_scope_keys(scope):
            return None
    entry = replace(entry, jobs=list(dict.fromkeys([*entry.jobs, *map(escape_name, added)])))
    return place_entry(scope, repository, format_setting(repository, entry))


def place_entry(scope: Scope, repository: str, setting: str) -> tuple[str, str]:
    """Return what to do with a line, and the line. `setting`: the entry of the repository, from `format_setting`. No
    line can be added below `services: {...}`, so the new line then contains the other entries, too."""
    key, entries = scope.places.get("services"), scope.services or {}
    if key is None:
        return "add this line to auditor.yaml", setting
    entry = setting.removeprefix("services: {").removesuffix("}")
    own = escape_repository(repository).lower()
    if all(scope.places.get(f"services.{name}", key).line == key.line for name in entries):
        others = [format_entry(name, other) for name, other in entries.items() if name.lower() != own]
        return "replace `services` in auditor.yaml with this line", f"services: {{{', '.join([*others, entry])}}}"
    if (declared := find_service(scope, repository)) is not None and declared.name.lower() == own:
        return "replace its entry under `services` in auditor.yaml with this line", entry
    return "add this line under `services` in auditor.yaml", entry
