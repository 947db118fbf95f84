"""Connect the files of platforms, such as `vercel.json`, with the entries of `services`."""

from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.scope.entry_lines import format_setting, keep_declarations, list_as_entry
from auditor.analysis.scope.services import find_service, names_system
from auditor.collect.runner import EvidenceBuilder
from auditor.discovery.platforms import PLATFORMS
from auditor.evidence.context import CollectContext
from auditor.model.evidence import Unsupported
from auditor.model.ids import container_of
from auditor.model.record import group_by


def list_unsupported(context: CollectContext, gathered: EvidenceBuilder) -> Iterator[Unsupported]:
    """Yield the files that are not read, without those of a system that an entry or a record names. A platform in a
    repository without either gets the line that declares it."""
    archives, services = {archive.name for archive in gathered.archives}, gathered.facts["service"]

    def find_repository(path: str) -> str:
        return container_of(path, archives) or context.place_of(context.root / path).name

    for item in gathered.unread.products(gathered.sources, gathered.facts["job"]):
        if item.product not in PLATFORMS:
            yield item
            continue
        kept, undeclared = list[str](), list[str]()
        for name, paths in group_by(item.files, find_repository).items():
            declared = find_service(context.scope, name)
            systems = (services[name].deployed_by or []) if name in services else []
            names = [system.name for system in systems] + ([declared.entry.deployed_by] if declared else [])
            kept += [] if any(names_system(each, item.product) for each in names) else paths
            undeclared += [] if names else [name]
        if name := min(undeclared, key=services.__contains__, default=""):
            jobs = services[name].bases if name in services else None
            setting = format_setting(
                name, keep_declarations(list_as_entry(jobs or (), item.product), context.scope, name)
            )
            yield replace(item, files=sorted(kept), setting=setting)
        elif kept:
            yield replace(item, files=sorted(kept))
