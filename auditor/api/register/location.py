"""The configuration and the run store of `auditor changes`, also for users who have set up neither."""

from pathlib import Path

from msgspec import Struct

from auditor import config
from auditor.api.runtime import Runtime, current_folder
from auditor.api.store import lookup, writers
from auditor.api.store.default_place import default_place
from auditor.collect.defaults import assume_hosted, with_detected_sources
from auditor.collect.repositories import repository_at
from auditor.config import Configuration
from auditor.errors import UsageError
from auditor.model.record import ORGANIZATION
from auditor.readers.text.files import git_root
from auditor.runs.store import Store
from auditor.runs.store.objects import BUCKETS


class RegisterStore(Struct, frozen=True):
    """The store that contains the register, or will contain it."""

    store: Store
    owner: str
    """The organization in the store."""
    organization: str
    """The organization in the register."""
    is_default: bool
    """Whether the user has not chosen the location."""


def load_configuration(runtime: Runtime, folder: Path | None = None) -> Configuration:
    """Return `auditor.yaml`. Without this file, return a configuration for the repositories in the folder, which is
    the current one by default."""
    folder = folder.absolute() if folder is not None else current_folder()
    path = runtime.find_config(folder)
    if path is not None:
        return with_detected_sources(config.load(path), runtime.responses, always=True)[0]
    return assume_hosted(git_root(folder) or folder, runtime.responses)


def open_register_store(
    configuration: Configuration, option: str | None, runtime: Runtime, *, may_create: bool
) -> RegisterStore:
    """Open the store. `may_create`: whether a `--store` that does not exist is meant to be created. Raises UsageError
    and StoreError."""
    settings = lookup.configured_store(configuration, option)
    if settings is not None and not option and writers.is_unmerged_bucket(settings.place, configuration):
        runtime.note(
            f"The register is not saved in {settings.place}, because the default branch does not name this bucket. If "
            "it is yours, select it with --store."
        )
        settings = None
    place = settings.place if settings is not None else default_place(configuration.root)
    if runtime.offline and place.startswith(BUCKETS):
        raise UsageError("A run store in a bucket cannot be read with --offline.", "Remove --offline.")
    store = Store(place)
    if option and not store.organization:
        if not may_create:
            hint = f"Check the location. To create a store there, run `auditor changes --since 365d --store {place}`."
            raise UsageError(f"{store.objects.name}: there is no run store", hint)
        if not place.startswith(BUCKETS) and not Path(place).absolute().parent.is_dir():
            raise UsageError(
                f"--store {place}: the parent folder does not exist", "Check the path, or create the folder."
            )
    configured = organization = configuration.scope.organization
    if configured == ORGANIZATION:
        remote = repository_at(configuration.root, configuration.root, ORGANIZATION, named=True).remote
        organization = remote.split("/")[1] if remote.count("/") > 1 else store.organization or configured
    if settings is None:
        return RegisterStore(store, store.organization or organization, organization, is_default=True)
    owner = (
        configured
        if configured != ORGANIZATION or not configuration.detects_servers
        else store.organization or configured
    )
    store.check_owner(owner)
    return RegisterStore(store, owner, organization if owner == ORGANIZATION else owner, is_default=False)
