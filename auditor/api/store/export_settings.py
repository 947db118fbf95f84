"""The `auditor.yaml` that an export of stored runs uses.

The register, the renames and the company's statements depend on it, so another folder must not give another bundle.
The file of the last official run therefore applies, unless `-c` names another. A personal store has no official runs.
There, your working copy replaces the file of the latest run if it has the same sources.
"""

import shlex
from collections.abc import Callable, Mapping
from pathlib import Path

from msgspec import Struct

from auditor import config
from auditor.api.projects import load_policies
from auditor.api.runtime import Runtime
from auditor.api.store import lookup
from auditor.collect.settings import check_company_mapping
from auditor.compare.causes.context import value_of
from auditor.errors import ConfigurationError
from auditor.model.configuration import CompanyControl, ManagementResponse
from auditor.model.record import ORGANIZATION
from auditor.model.register import RegisterSettings
from auditor.model.run import Run
from auditor.policy.library import aliases, load_stored
from auditor.runs.history import NO_RENAMES, Names
from auditor.runs.register import register_settings
from auditor.runs.store import Store
from auditor.runs.store.configuration import configuration_files


class ExportSettings(Struct, frozen=True, kw_only=True):
    """What `auditor.yaml` states about the runs."""

    file: str = ""
    """Name of the file in messages."""
    names: Names = NO_RENAMES
    register: RegisterSettings = RegisterSettings()
    responses: list[ManagementResponse] = []
    company_controls: list[CompanyControl] = []


def find_settings(store: Store, runtime: Runtime, *, is_store_configured: bool) -> ExportSettings:
    """Return the settings for the runs of a store. `is_store_configured`: whether the `auditor.yaml` of the current
    folder has selected the store. Raises ConfigurationError and StoreError."""
    if runtime.config is None and (official := lookup.find_last_official_run(store)) is not None:
        return _from_official_run(store, official, runtime)
    local, run = _load_local(store.organization, runtime), store.latest_run()
    stored = _load_stored(store, run, runtime) if run is not None else None
    if run is None or stored is None:
        return _from_file(local)
    if local is None:
        return _from_run(stored, store, run)
    if configuration_files(local).get(config.NAME) == store.configuration(run)[config.NAME]:
        return _from_file(local)
    if runtime.config is None and not is_store_configured and not _has_same_sources(local, stored):
        runtime.note(
            f"{local.path} audits other sources than run {run.number}, so the bundle uses the {config.NAME} of this "
            "run. To use your file instead, select it with `-c FILE`."
        )
        return _from_run(stored, store, run)
    runtime.note(f"{local.path} differs from the file of run {run.number}. The bundle uses your version.")
    return _from_file(local)


def _from_official_run(store: Store, run: Run, runtime: Runtime) -> ExportSettings:
    """Return the settings that were saved with a run, and report if the current folder has others."""
    stored, path = _load_stored(store, run, runtime), runtime.find_config()
    if path is not None and not _is_saved_file(path, store, run):
        runtime.note(
            f"The bundle uses the settings of run {run.number}, which differ from {path}. To use your file instead, add "
            f"`-c {shlex.quote(str(path))}`."
        )
    return _from_file(None) if stored is None else _from_run(stored, store, run)


def _is_saved_file(path: Path, store: Store, run: Run) -> bool:
    """Return whether a file is the `auditor.yaml` of a run."""
    try:
        return configuration_files(config.load(path)).get(config.NAME) == store.configuration(run).get(config.NAME)
    except ConfigurationError:
        return False


def _load_local(organization: str, runtime: Runtime) -> config.Configuration | None:
    """Return the configuration of the current folder, unless it belongs to another organization."""
    path = runtime.find_config()
    if path is None:
        return None
    configuration = config.load(path)
    if configuration.scope.organization.lower() in {organization.lower(), ORGANIZATION}:
        return configuration
    runtime.note(f"{path}: its settings and responses are not exported, because the runs belong to {organization}.")
    return None


def _load_stored(store: Store, run: Run, runtime: Runtime) -> config.Configuration | None:
    """Return the configuration that was saved with a run, None if there is none."""
    text = store.configuration(run).get(config.NAME)
    try:
        return config.load_text(Path(config.NAME), text, is_stored=True) if text else None
    except ConfigurationError as error:  # a later version can have more keys
        runtime.note(f"The configuration of run {run.number} cannot be read, so the bundle does not use it: {error}")
        return None


def _has_same_sources(first: config.Configuration, second: config.Configuration) -> bool:
    return bool(value_of(first.document, ["sources"]) == value_of(second.document, ["sources"]))


def _from_file(configuration: config.Configuration | None) -> ExportSettings:
    folders = configuration.policies if configuration is not None else []

    def list_aliases() -> Mapping[str, str]:
        return aliases(load_policies(folders).controls)

    if configuration is None:
        return ExportSettings(names=Names({}, list_aliases))
    if configuration.company_controls:
        check_company_mapping(configuration, load_policies(folders))
    return _create_settings(configuration, str(configuration.path), list_aliases)


def _from_run(configuration: config.Configuration, store: Store, run: Run) -> ExportSettings:
    def list_aliases() -> Mapping[str, str]:
        """Only the run has the custom policies, and only this version knows later renames of built-in controls."""
        saved = load_stored(store.policies(run)).controls if configuration.resolved.policies else {}
        return aliases(saved) | aliases(load_policies([]).controls)

    return _create_settings(configuration, config.NAME, list_aliases)


def _create_settings(
    configuration: config.Configuration, file: str, list_aliases: Callable[[], Mapping[str, str]]
) -> ExportSettings:
    register = register_settings(configuration)
    return ExportSettings(
        file=file,
        names=Names(register.renamed, list_aliases),
        register=register,
        responses=configuration.responses,
        company_controls=configuration.company_controls,
    )
