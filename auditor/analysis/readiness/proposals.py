"""Propose the entries of single services, such as `my-org/shop:api: {path: services/api}`, for `auditor init`."""

from collections.abc import Iterator

from msgspec import UNSET

from auditor.analysis.readiness.footprint import Footprint
from auditor.analysis.readiness.inventory import Inventory
from auditor.analysis.readiness.services import Services
from auditor.analysis.scope.entry_lines import format_entry
from auditor.analysis.scope.services import list_named_services
from auditor.model.configuration import ServiceEntry
from auditor.model.evidence import Evidence

_MOST_IMAGES = 10


def propose_services(evidence: Evidence) -> Iterator[tuple[str, str]]:
    """Yield a repository and a line for each service that an entry would confirm, name or connect with its image."""
    services = Services(Inventory(evidence, evidence.sources), evidence)
    unbuilt = services.list_unread_images()
    for name, service in sorted(services.footprints.items()):
        home = services.inventory.footprints.get(service.home)
        if service.kind != "service" or home is None or not home.is_repository:
            continue
        key = service.entry or f"{name}:{name.rpartition('/')[2]}"
        if key.partition(":")[2].lower() in list_named_services(evidence.scope, home.name):
            continue
        images = _list_possible_images(service, home, unbuilt)
        if service.is_assumed:
            reason = "assumed; if it does not run in production, write {production: false}"
        elif images:
            reason = "production runs these images; keep those that this folder builds"
        elif service.folder not in ("", "."):
            reason = "runs in production"
        else:
            continue
        path = service.folder or ("" if service.unread_images else ".")
        entry = ServiceEntry(path=path, images=images or service.unread_images or UNSET)
        yield home.name, f"{format_entry(key, entry)}  # {reason}"


def _list_possible_images(service: Footprint, home: Footprint, unbuilt: list[str]) -> list[str]:
    """Return the images in production that the jobs of a service may push under a name that the files do not show."""
    if "" not in home.builders or service.has_no_images:
        return []
    unlinked = [image for image in service.own_images if not home.list_builders(image)]
    return unlinked if service.own_images else unbuilt[:_MOST_IMAGES]
