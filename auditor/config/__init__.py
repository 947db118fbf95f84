"""Read and check `auditor.yaml`. Each error contains the file, the line if there is one, and the next step.

`find()` returns the path of the file, and `load()` turns it into a `Configuration`:

    configuration = load(Path("auditor.yaml"))
    configuration.scope.production.namespaces  # ["shop-prod"]

Loading has three steps:

1. Parse the YAML into a tree of `Node`s, which keep their lines for error messages.
2. Decode the tree into `_Root`, the format of the file, and check the values. A check raises `Mismatch` with a node,
   which `load()` turns into a ConfigurationError. `setting_checks` and the modules named after a key contain the checks.
3. Build the two records that the evidence stores. `Scope` determines the facts: what counts as production, and who owns
   which accounts. `Resolved` determines the evaluation: the selected controls, the waivers and the limits for failing.

The *baseline* is a second file, with existing findings that do not fail the audit.
"""

import hashlib
import json
import os
import re
from collections.abc import Iterator, Mapping
from pathlib import Path
from typing import Any

import msgspec
from msgspec import UNSET, Struct
from msgspec.structs import asdict

from auditor.config import baseline, setting_checks
from auditor.config.confirmations import check_confirmations
from auditor.config.leavers import Leavers, check_leavers, reject_path_as_leavers
from auditor.config.names import check_scope_names, expand_globs
from auditor.config.scope_merging import declares_stages
from auditor.config.services import check_layout, check_named_services, check_services, locate_services
from auditor.config.tools import ToolFile, read_tools
from auditor.config.waivers import check_waivers
from auditor.errors import ConfigurationError
from auditor.evidence.written_settings import record_settings
from auditor.model.configuration import (
    UNEDITED_IMAGES,
    BuilderSpec,
    ChangeSettings,
    CommonScope,
    CompanyControl,
    ConfirmationEntry,
    DeclaredResponse,
    FailFor,
    Known,
    LeaversFile,
    ManagementResponse,
    Production,
    Resolved,
    Scope,
    Selection,
    ServiceEntry,
    Stage,
    StoreSettings,
    WaiverEntry,
    WrittenSettings,
)
from auditor.model.control import Process
from auditor.model.place import At, Source, source_id
from auditor.model.previous_run import PreviousRun
from auditor.model.record import ORGANIZATION, Record
from auditor.readers.text import files, redact
from auditor.readers.text.decode import Mismatch, decode_node
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.yaml import Node, decode_own_file, parse

NAME = "auditor.yaml"
OTHER_NAME = "auditor.yml"
"""Another spelling that is accepted."""
NAMES = (NAME, OTHER_NAME)
REVIEWS_FOLDER = "access-reviews"
"""Folder beside `auditor.yaml` with the reviews of access."""
_MAX_FILE_SIZE = 1024 * 1024
EMPTY_IMAGES = re.compile(
    r"(?m)^ +images: \[\] +# (?:images that production can run, such as|such as ghcr\.io/my-org/\*: the images).*\n?"
)
"""Matches a placeholder for the images. It must not count as the statement that there are no first-party images."""


class SourceEntry(Struct, frozen=True):
    """An entry of `sources`: the name of the collector and its options, which the collector decodes."""

    collector: str
    options: Node
    is_from_option: bool = False
    """Whether an option of the command line adds or changes the entry."""


class Configuration(Struct, frozen=True):
    """The settings of an audit. `root` and `policies` are absolute paths."""

    path: Path | None
    """Path of `auditor.yaml`. None if there is no such file."""
    root: Path
    """Folder of `auditor.yaml`."""
    scope: Scope
    """What counts as production, who owns which accounts, and which signers are trusted."""
    resolved: Resolved
    """How the evidence is evaluated: the selected controls, waivers, confirmations and limits for failing."""
    sources: list[SourceEntry] = []
    """The folders and servers to read."""
    policies: list[Path] = []
    """Folders with additional controls."""
    source: tuple[str, Source] | None = None
    """`auditor.yaml` as a source of the report, with its ID."""
    written_settings: WrittenSettings | None = None
    """What the evidence keeps of `auditor.yaml`."""
    baseline: Path = Path(baseline.NAME)
    """Path of the baseline. The file does not have to exist."""
    known: list[Known] = []
    """Existing findings from the baseline, with resources as they are written there."""
    store: StoreSettings | None = None
    """Where runs are kept. None if no run is saved."""
    before: PreviousRun | None = None
    """Previous run, if the run store has a schedule."""
    omits_sources: bool = False
    """Whether `auditor.yaml` lacks the key `sources`, so that they are detected in its folder."""
    changes: ChangeSettings | None = None
    """How the register of changes recognizes tickets, standard changes and emergency changes."""
    responses: list[ManagementResponse] = []
    """Management's responses to deviations. Only `auditor export` uses them."""
    leavers: Leavers | None = None
    """The people who have left the organization. None if the file has no such setting."""
    document: Node | None = None
    """Content of `auditor.yaml` with the position of each setting."""
    tools: list[ToolFile] = []
    """The descriptions of the user's own tools."""
    tentative_sources: tuple[str, ...] = ()
    """Detected sources that count only if deployment records show another system that deploys."""
    company_controls: list[CompanyControl] = []
    """The company's own controls. Only `auditor export` uses them."""
    baseline_version: str = ""
    """Version of `auditor` in the baseline. Empty if there is no such file."""
    baseline_sha256: str = ""
    """SHA-256 of the baseline. Empty if there is no such file."""
    registries: list[str] | None = None
    """In a check, patterns for the only registries that may be read. None in an audit."""

    @property
    def detects_servers(self) -> bool:
        """Whether the token in the environment determines if GitHub is read: there is no `auditor.yaml`, or it has
        `services` or `process`, but no `sources`."""
        if self.path is None:
            return True
        if self.document is None or not self.omits_sources:
            return False
        return any(key in {"services", "process"} for key, _ in self.document.pairs())

    @property
    def infers_scope(self) -> bool:
        """Whether the files in the folder determine what counts as production and staging."""
        return self.path is None or (self.omits_sources and not declares_stages(self.scope))

    def locate(self, *keys: str | int) -> str:
        """Return `FILE:LINE` of a setting for messages. If it is missing, return that of the closest key above it."""
        node, line = self.document, 1
        for key in keys:
            if node is None or (child := node.get(key)) is None:
                break
            line = node.keys[key][0] if isinstance(key, str) else child.line  # the line of a key, or of a list item
            node = child
        return f"{self.path or NAME}:{line}"

    def has_reviews(self) -> bool:
        """Return whether access is reviewed: there is a review, or `access.reviewed` has parameters."""
        return "access.reviewed" in self.resolved.controls.parameters or bool(list_review_files(self.root))


def find(directory: Path, explicit_path: Path | None) -> Path | None:
    """Return the path of the configuration, or None if there is none. Without an explicit path, search for
    `auditor.yaml` or `auditor.yml` in `directory` and its parents, up to the root of the git repository. Raises
    ConfigurationError if the explicit path does not exist, or if a folder contains both files."""
    if explicit_path is not None:
        if not explicit_path.exists():
            raise ConfigurationError(
                f"{explicit_path}: no such file", "Check the path, or create the file with `auditor init`."
            )
        return explicit_path
    git_root = files.git_root(directory)
    start = directory.absolute()
    parents = [folder for folder in start.parents if git_root is not None and folder.resolve().is_relative_to(git_root)]
    for folder in (start, *parents):
        # a broken link is an error, not a missing configuration
        names = [name for name in NAMES if os.path.lexists(folder / name)]
        path = Path(os.path.relpath(folder))
        distinct_files = {os.path.realpath(folder / name) for name in names}  # one name can be a link to the other
        if len(distinct_files) > 1:
            raise ConfigurationError(
                f"{path / NAME} and {path / OTHER_NAME} both exist, so it is unclear which one applies",
                "Delete one of them, or select one with `-c FILE`.",
            )
        if names:
            return path / names[0]
    return None


def load(path: Path, *, alone: bool = False) -> Configuration:
    """Read and check a configuration. Raises ConfigurationError whose message starts with the file.

    With `alone`, read no other file, because the configuration is from a stored run. The result then has no policies, no
    baseline and no files with tools.
    """
    with baseline.located_errors(path, "Check the path."):
        data = files.read(path, limit=_MAX_FILE_SIZE)
        return _create_configuration(
            path, data, _parse_document(path, decode_own_file(data)), alone=alone, is_stored=alone
        )


def list_rule_files(configuration: Configuration) -> Iterator[Path]:
    """Yield the files and folders with rules."""
    root = configuration.root
    if configuration.path is not None:
        yield root / configuration.path.name
    yield Path(os.path.normpath(configuration.baseline.absolute()))
    yield from (Path(os.path.normpath(folder)) for folder in configuration.policies)
    yield from (root / file.name for file in configuration.tools if file.source is not None)
    keys = (signer.public_key for signer in configuration.scope.signers)
    yield from (Path(os.path.normpath(root / key)) for key in keys if key)


def load_text(path: Path, text: str, *, is_stored: bool = False) -> Configuration:
    """Return the configuration that `path` would contain with this text, without other files. Raises
    ConfigurationError. `is_stored`: it belongs to a past run, so a name that matches nothing cannot be corrected."""
    with baseline.located_errors(path, "Check the path."):
        return _create_configuration(path, text.encode(), _parse_document(path, text), alone=True, is_stored=is_stored)


def _parse_document(path: Path, text: str) -> Node:
    """Return the only YAML document of a configuration."""
    documents = parse(text)
    if not documents or documents[0].is_null:
        raise ConfigurationError(
            f"{path}:1: the file is empty", "Delete it, and run `auditor init` to create a new one."
        )
    if len(documents) > 1:
        hint = "Move its settings into the first document, and remove the line `---`."
        raise Mismatch("the file contains more than one YAML document", documents[1], hint)
    return documents[0]


def from_sources(root: Path, sources: Mapping[str, object], scope: Scope) -> Configuration:
    """Return the configuration of a folder without `auditor.yaml`. `sources` has the same structure as in the file."""
    sources_node = parse(json.dumps(sources))[0]  # collectors decode their options from YAML, which includes JSON
    return Configuration(None, root.absolute(), scope, Resolved(), _list_source_entries(sources_node))


def missing_sources(path: Path) -> ConfigurationError:
    """Return the error for a configuration without `sources`, with which nothing is read."""
    return ConfigurationError(
        f"{path}: there are no `sources`, so no file or system is read",
        "To print `sources` for this folder, run `auditor init --stdout`.",
    )


def list_review_files(root: Path) -> list[Path]:
    """Return the reviews of access beside the configuration in the folder `root`."""
    return sorted(path for path in (root / REVIEWS_FOLDER).rglob("*") if path.suffix.lower() in {".yaml", ".yml"})


def redact_configuration(text: str, scope: CommonScope) -> str:
    """Return the file without secrets. The values of `scope.credentials` follow the names of secrets, but are accounts."""
    accounts = {name for name in (scope.credentials or {}).values() if redact.remove_secrets(name) == name}
    secret_spans = [(start, end) for start, end in redact.find_secrets(text) if text[start:end] not in accounts]
    return redact.replace_spans(text, secret_spans)


# The format of the file. The JSON Schema and the reference are generated from these records.


class _Scope(CommonScope, frozen=True, kw_only=True):
    """`scope` in auditor.yaml."""

    builders: list[str | BuilderSpec] = []
    """Trusted builders: a builder ID (`builder.id`), or a mapping with its signers and build types."""
    leavers: dict[str, str] = {}
    """The people who have left, each with their last day (YYYY-MM-DD). Identify a person by their name in `people`, a
    login or an e-mail address."""
    leavers_file: str | LeaversFile = ""
    """CSV file with further leavers: its path, or a mapping with the path and the format."""


class _Root(Record, frozen=True, kw_only=True):
    """The top level of `auditor.yaml`."""

    organization: str = ORGANIZATION
    """Name of your organization, such as `my-org`. Its letter case does not matter."""
    services: dict[str, ServiceEntry] = {}
    """What deploys each repository, by its name (`my-org/shop`) or a glob. For such a repository, `auditor` does not
    guess which jobs change production. An exact name outranks a glob, and a longer glob outranks a shorter one."""
    process: Process = "gated"
    """Who approves a change to production. `gated`: people at an approval gate, after the merge; `reviewed`: the
    reviewer of the pull request."""
    scope: _Scope = msgspec.field(default_factory=_Scope)
    """What counts as production, who owns which accounts, and which signers you trust."""
    sources: dict[str, Any] = {}
    """The folders and servers to read. Each source takes one mapping or a list of them. Without this key, `auditor`
    searches the folder of `auditor.yaml` for supported files. If the file has `services` or `process`, it then also
    reads GitHub if a token is set. All other servers are read only if they are listed here."""
    policies: list[str] = []
    """Folders with your own controls."""
    tools: list[Any] = []
    """Descriptions of your own commands, scripts, actions and called workflows. Each entry is a description, or the path
    or glob of files with descriptions, relative to `auditor.yaml`. `auditor schema tool` prints their format."""
    controls: Selection = msgspec.field(default_factory=Selection)
    """Which controls are evaluated. All entries except `parameters` are control IDs or globs."""
    waivers: list[WaiverEntry] = []
    """Approved exceptions for findings. `auditor waive NUMBER` adds one. A waiver needs a reason, a requester, an
    approver and an expiry date; placeholders such as `TODO` count as missing. The control
    `audit.waivers_sound` reports waivers that are incomplete, expired or unused."""
    confirmations: list[ConfirmationEntry] = []
    """Statements that two people have checked the safe answer to a question. `auditor confirm` adds and renews them.
    A result that rests only on confirmed questions stays `unknown`, but does not affect the exit code. A confirmation
    never removes a finding. The rules for waivers apply, and `audit.waivers_sound` reports invalid confirmations."""
    responses: list[DeclaredResponse] = []
    """Management's responses to deviations, for `auditor export`. A response changes no result, and you can write it
    after the audit period. With `--pseudonyms`, the bundle shows only the date of each response, not its text or
    author."""
    company_controls: list[CompanyControl] = []
    """Your own control IDs and texts, each mapped to controls of `auditor`. `auditor export` orders the bundle of a run
    store by this list, and unmapped controls follow. The list changes no result."""
    baseline: str = baseline.NAME
    """File with the existing findings, which `auditor baseline` writes."""
    store: StoreSettings | None = None
    """Where the runs of this audit are kept. Without this key, no run is saved."""
    changes: ChangeSettings | None = None
    """How the register of changes recognizes tickets, standard changes and emergency changes."""
    fail_on: str = "high"
    """Lowest severity that fails the audit: `low`, `medium`, `high` or `critical`."""
    fail_for: FailFor = "problems"
    """`problems`: each finding and unknown result fails the audit. `regressions`: only those that are new or worse since
    the starting point in `store`, which is the first run that a person starts. An audit without a starting point fails for
    each problem. `auditor check` is not affected."""
    allow_unknown: list[str] = []
    """IDs or globs of the controls whose unknown results do not affect the exit code."""


# From the parsed file to the configuration


def _create_configuration(path: Path, data: bytes, document: Node, *, alone: bool, is_stored: bool) -> Configuration:
    """Check the parsed file and return its configuration. Raises Mismatch for the first error. `alone`: see `load()`."""
    root = _decode_and_check(document)
    if not is_stored:
        check_scope_names(document)
    folder = path.parent.resolve() if ".." in path.parts else path.absolute().parent  # IDs require one name per folder
    file_id = source_id("configuration:" + path.name)
    source = Source(uri=path.name, kind="configuration", sha256=hashlib.sha256(data).hexdigest(), size=len(data))

    scope_fields = _normalize_scope(root.scope, document)
    leavers = check_leavers(root.scope.leavers, root.scope.leavers_file, document, file_id)
    places = _locate_settings(root.scope, data, document, file_id)
    services = check_services(root.services, document, scope_fields["production"].repositories)
    tools = read_tools(document, path, folder, alone=alone)
    # The evidence omits the fields that are UNSET.
    scope_fields |= {
        "has_leavers": True if leavers is not None else UNSET,
        "services": services or UNSET,
        "named_services": check_named_services(root.services, document) or UNSET,
        "process": root.process if "process" in places else UNSET,
        "tools": {file.name: file.hash_content() for file in tools} or UNSET,
        "standard_authors": root.changes.standard if root.changes and root.changes.standard else UNSET,
    }
    scope = Scope(**scope_fields, organization=root.organization, places=places)
    resolved = _resolve_evaluation(root, document, file_id, source.sha256)

    policies: list[Path] = []
    baseline_path, existing = path.parent / root.baseline, baseline.Baseline()
    if not alone:
        policies = [folder / entry for entry in root.policies]
        setting_checks.check_policy_folders(policies, document)
        setting_checks.check_baseline_path(folder / root.baseline, document)
        existing = baseline.read(baseline_path)

    sources = document.get("sources")
    return Configuration(
        path=path,
        root=folder,
        scope=scope,
        resolved=resolved,
        sources=[] if sources is None else _list_source_entries(sources),
        policies=policies,
        source=(file_id, source),
        written_settings=record_settings(redact_configuration(decode_text(data).text, root.scope)),
        baseline=baseline_path,
        known=existing.known,
        store=root.store,
        omits_sources=sources is None,
        changes=root.changes,
        responses=setting_checks.check_responses(root.responses, document),
        company_controls=setting_checks.check_company_controls(root.company_controls, document),
        leavers=leavers,
        document=document,
        tools=tools,
        baseline_version=existing.version,
        baseline_sha256=existing.sha256,
    )


def _decode_and_check(document: Node) -> _Root:
    """Return the settings as they are written. Raises Mismatch for an unknown key, a wrong type or an unusable value."""
    # These checks precede decoding, because they explain frequent mistakes better than its general errors.
    reject_path_as_leavers(document)
    setting_checks.check_source_keys(document, _Root.__struct_encode_fields__)
    setting_checks.check_control_keys(document)
    check_layout(document)

    root: _Root = decode_node(_Root, document, "the configuration")
    setting_checks.check_organization(root.organization, document)
    setting_checks.check_fail_on(root.fail_on, document)
    setting_checks.check_signers(root.scope, document)
    if root.store is not None:
        setting_checks.check_store(root.store, document)
    setting_checks.check_changes(root.changes or ChangeSettings(), document)
    setting_checks.check_people(root.scope, document)
    setting_checks.check_credentials(root.scope, document)
    setting_checks.check_trusted_owners(root.scope, document)
    return root


def _normalize_scope(written: _Scope, document: Node) -> dict[str, Any]:
    """Return the fields of `Scope` that follow from the key `scope` alone."""
    fields = asdict(written)
    del fields["leavers"], fields["leavers_file"]  # `Scope` records only whether there are leavers
    fields["hotfix_labels"] = [label.lower() for label in written.hotfix_labels]
    fields["production"] = _expand_patterns(written.production, "production", document)
    fields["stage"] = _expand_patterns(written.stage, "stage", document)
    builders = setting_checks.check_builders(written.builders, written, document)
    fields["builders"] = [builder.id for builder in builders]
    fields["builder_rules"] = [builder for builder in builders if builder.signers or builder.build_types]
    return fields


def _expand_patterns[Patterns: (Production, Stage)](written: Patterns, section: str, document: Node) -> Patterns:
    """Return `scope.production` or `scope.stage` with each list of globs checked and expanded."""
    expanded = {
        key: expand_globs(patterns, key, document.get("scope", section, key) or document)
        for key, patterns in asdict(written).items()
        if patterns is not UNSET
    }
    return type(written)(**expanded)


def _locate_settings(scope: _Scope, data: bytes, document: Node, file_id: str) -> dict[str, At]:
    """Return `Scope.places`: the location of each declared setting, by keys such as `production.images`."""
    # The keys below `leavers` are the names of people.
    places = {key: at for key, at in _locate_scope_keys(document, file_id) if not key.startswith("leavers.")}
    has_empty_images = "production.images" in places and not scope.production.images
    if has_empty_images and EMPTY_IMAGES.search(decode_text(data).text):
        places[UNEDITED_IMAGES] = places["production.images"]
    places.update(locate_services(document, file_id))
    return places


def _locate_scope_keys(document: Node, file_id: str) -> Iterator[tuple[str, At]]:
    """Yield each key in the first two levels of `scope`, with its location."""

    def locate(parent: Node, key: str, value: Node) -> At:
        line = parent.keys[key][0]
        return At(source=file_id, line=line, column=value.column, pointer=value.pointer)

    scope = document.get("scope")
    if scope is None or scope.entries is None:
        return
    for key, value in scope.pairs():
        yield key, locate(scope, key, value)
        for inner_key, inner_value in value.pairs():
            yield f"{key}.{inner_key}", locate(value, inner_key, inner_value)


def _resolve_evaluation(root: _Root, document: Node, file_id: str, sha256: str) -> Resolved:
    """Return the settings that determine how the evidence is evaluated. `sha256`: the hash of the file."""
    return Resolved(
        controls=root.controls,
        waivers=check_waivers(root.waivers, document, file_id),
        confirmations=check_confirmations(root.confirmations, document, file_id) or UNSET,
        fail_on=root.fail_on,
        fail_for="regressions" if root.fail_for == "regressions" else UNSET,
        allow_unknown=root.allow_unknown,
        policies=root.policies,
        sha256=sha256,
        renamed=root.store.renamed if root.store is not None and root.store.renamed else UNSET,
    )


def _list_source_entries(sources: Node) -> list[SourceEntry]:
    """Return the entries of `sources`. A list of options becomes several entries."""
    entries = []
    for collector, value in sources.pairs():
        for options in [value] if value.items is None else value.items:
            entries.append(SourceEntry(collector, options))
    return entries
