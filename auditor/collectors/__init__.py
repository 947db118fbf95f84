"""Collectors read facts from a source.

Each collector is a module or package in this folder. Its name is the key under `sources` in auditor.yaml. `Collector`
lists what such a module can define, with the defaults. The rest of the product only uses this interface. Every
collector is imported to read these definitions, so functions import expensive modules themselves.
"""

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from pathlib import Path
from typing import TYPE_CHECKING, Any, Literal

from msgspec import Struct

from auditor.discovery.base import Discovery, Tree
from auditor.evidence.collected import Output
from auditor.evidence.context import (
    AttestationReader,
    CollectContext,
    FileServer,
    LabelReader,
    ObjectPatcher,
    PatchReader,
    PostRenderer,
)
from auditor.model.control import Aspect
from auditor.model.gap import Gap
from auditor.model.installation import Installation
from auditor.model.record import Fact, Record
from auditor.readers.http.authentication import Credentials
from auditor.readers.http.response_store import ResponseStore
from auditor.readers.text.document import Document
from auditor.readers.text.yaml import Node
from auditor.sources import describe, load_module
from auditor.sources import names as names

if TYPE_CHECKING:
    from auditor.model.configuration import Scope
    from auditor.model.facts.pipelines import Job
    from auditor.model.readings import Interruption, Reading, Wanted

Yielded = tuple[str, Fact] | Gap
"""A fact with its ID, or a gap."""


class Access(Struct, frozen=True):
    """What the credentials for a server can read, for one owner."""

    server: str
    owner: str
    tried: str
    """The repositories that were tested, one of each kind; "" if there are none."""
    count: int
    """The number of repositories."""
    spent: int
    """The number of requests for the test."""
    left: int | None
    """The number of requests that the server still allows; None if unknown."""
    missing: dict[str, set[str]]
    """Missing permission -> types of facts that cannot be read without it."""
    least: list[str]
    """The minimum permissions for reading."""
    grantees: str
    """What these permissions are granted to, such as "to a token"."""
    errors: list[str]
    """Other errors."""
    said: str = "to read"
    """What is known about the repositories in `count`."""


class Notice(Struct, frozen=True):
    """One result of a test of the access to a server."""

    state: Literal["ok", "note", "problem"]
    """`problem` means that an audit cannot read what is configured."""
    text: str
    kinds: tuple[str, ...] = ()
    """Types or fields of facts. The controls that read them are listed after the text."""
    is_urgent: bool = False
    """Whether `auditor doctor` prints it before everything else."""


class CredentialUse(Struct, frozen=True):
    """Credentials from the environment, and the server in the options that would receive them."""

    key: str
    """The option that contains `url`."""
    url: str
    credentials: Credentials


class Program(Struct, frozen=True):
    """A program that a collector runs."""

    there: bool
    """Whether it is installed."""
    text: str
    """The message about it."""


class Template(Struct, frozen=True):
    """The content of a new auditor.yaml for repositories on a server."""

    organization: str
    lines: list[str]
    """The lines below `sources:`."""


def _do_nothing(*_: Any) -> None:
    """The default of a function without a result."""


def _no_items(*_: Any) -> Iterable[Any]:
    return ()


def _no_template(repositories: str, api_url: str) -> Template:
    raise ValueError(f"nothing is known of a server that has {repositories}")


class Collector(Struct, frozen=True):
    """What a module in this folder can define, under these names. The first three are required."""

    name: str

    Config: type[Record]
    """The options under `sources.NAME`."""
    KINDS: tuple[str, ...]
    """The types of facts that it reads. They determine which controls are evaluated."""
    collect: Callable[[Any, CollectContext], Iterator[Yielded | Output]]
    """Yields facts, gaps and other output for the options."""

    # All sources
    check: Callable[[Any, Node], None] = _do_nothing
    """Raises Mismatch for options that have valid types but cannot be used."""
    merge: Callable[[list[Any]], list[Any]] = lambda several: several
    """Combines several entries if they describe the same thing."""
    aspects: Callable[[Any], Sequence[Aspect]] = lambda _: ("design",)
    """The aspects that its facts cover with these options. With `operation`, `Config.period(as_of)` returns the audit
    period. If the aspects do not depend on the options, the module can define ASPECTS instead."""
    excluded_kinds: Callable[[Any], Collection[str]] = lambda _: ()
    """The types in KINDS that it does not read with these options. Their controls are not evaluated."""
    OBSERVED: tuple[str, ...] = ()
    """The types in KINDS that it reads from a live system, if these are not all; () for all."""
    ELSEWHERE: Mapping[str, str] = {}
    """Aspects that its facts do not cover, or types of facts that it reads only with some options, and the source that
    provides them ("a cluster"); "" if no source does, and `auditor.sources.Unsupported` if `auditor` cannot read it."""
    NEEDS: tuple[str, ...] = ()
    """Types of facts that it uses. It runs after the collectors that read them."""
    DECLARED: str = ""
    """The key in auditor.yaml that enables it, for a collector without an entry under `sources`."""
    close: Callable[[], None] = _do_nothing
    """Ends processes that it started, after everything was read."""

    # Sources that read files
    paths: Callable[[Any], Iterable[str]] = _no_items
    """The files, folders and globs in the options, relative to the folder of the configuration."""
    repositories: Callable[[Any, Path], Iterable[tuple[Path, bool]]] = _no_items
    """The folders of repositories in the options, and whether each is named without a glob."""
    discover: Callable[[Tree], Discovery] | None = None
    """Finds its files in a folder without auditor.yaml."""
    divide: Callable[[Any, CollectContext], list[Any]] | None = None
    """Returns the options of the parts that can be read separately, such as one for each repository. In this order,
    they yield the same as the undivided options."""
    JOINT: tuple[str, ...] = ()
    """Globs of file names, for a collector that reads the files of all repositories together, such as those of a
    cluster."""
    inherit: Callable[[Any, Any], Any] | None = None
    """Returns the options for a repository without a checkout, from those in auditor.yaml and the discovered ones."""
    PIPELINES: str = ""
    """The folder in a repository that contains pipelines of this source."""
    PRODUCT: str = ""
    """The product whose pipelines it reads, as in `auditor/discovery/unsupported_ci.py`. They are then no longer
    reported as unsupported."""
    render_chart: Callable[[Path, Installation, CollectContext], list[tuple[Document, Node]]] | None = None
    """Renders the objects of a chart for other collectors. Raises Unreadable."""
    post_render: PostRenderer | None = None
    """Applies post-renderers and kustomizations to a rendered chart for other collectors."""
    patch_objects: ObjectPatcher | None = None
    """Applies kustomizations to the HelmReleases and Applications in files for other collectors."""
    with_jobs: Callable[[Any, Mapping[str, Job], Scope], Any] | None = None
    """Returns the options, with what it needs from the jobs in pipeline files. It then runs after the collectors of
    these files. Unlike with NEEDS, other processes can run it, and `auditor check` can reuse its output."""
    USES_MERGES: bool = False
    """Whether it uses `context.deploys_each_merge`. It then runs after the collectors that read pipelines."""
    USES_FILE_SERVER: bool = False
    """Whether it reads files from a `file_server`. It then runs in the main process, which limits the requests."""

    # Sources that read a server
    list_credentials: Callable[[Any], Iterable[CredentialUse]] = _no_items
    """Yields the credentials that the options send to a server. If they belong to another server, the command ends
    before its first request. Without this function, it ends at the first request to this server."""
    without_credentials: Callable[[], str] = lambda: ""
    """Returns a message if there are no credentials for the server, otherwise ""."""
    for_checkouts: Callable[[Collection[str], ResponseStore, str], Mapping[str, Any] | None] = _do_nothing
    """Returns the options that read the settings of checked-out repositories, such as `github.com/my-org/pay`, from their
    server. None without credentials or recorded responses. They are used if there is no auditor.yaml. The last argument
    is the value of `--api-url`, or ""."""
    has_deployments: Callable[[Any, CollectContext], bool] = lambda *_: False
    """Returns whether its server has a deployment record for one of the repositories. False if the requests fail."""
    has_files: Callable[[Any], bool] = lambda _: False
    """Returns whether it provides the files of repositories, which other collectors then read."""
    file_server: Callable[[Any, ResponseStore], FileServer | None] = _do_nothing
    """Returns the server that provides single files of repositories to other collectors. None without credentials."""
    open_attestations: Callable[[Any, CollectContext], AttestationReader] | None = None
    """Returns a reader for the attestations of images that its server stores, for other collectors."""
    label_reader: Callable[[Any], LabelReader | None] = _do_nothing
    """Returns a reader for the history of the labels of pull requests, for other collectors."""
    USES_CHANGES: bool = False
    """Whether it uses `context.changes` when it reads activity. It then runs after the collectors that read them."""
    read_changes: Callable[[Any, CollectContext, Wanted], Iterator[Reading | Interruption]] | None = None
    """Yields what the register of changes needs, from `Wanted.start` to `context.as_of`: first what the server deletes
    soonest, then the changes month by month, newest first. Raises UsageError if the server rejects the credentials."""
    collect_without_git: Callable[[Any, CollectContext], Iterator[Yielded]] | None = None
    """Yields the facts that follow from the responses alone, for a collector that compares its server with the Git
    history. `auditor verify` then compares only these facts, and `auditor check` does not read the server."""
    collect_admin_file: Callable[[Any, CollectContext], bytes] | None = None
    """Returns the file with the responses that only an administrator of the server can read. Raises UsageError."""

    # Setup: `auditor init` and `auditor doctor`
    template: Callable[[str, str], Template] = _no_template
    """Returns a new auditor.yaml for repositories with a name or glob (`my-org/*`), and the value of `--api-url`.
    Raises ValueError for an invalid name."""
    source_lines: Callable[[Collection[str], str], Iterable[str]] = _no_items
    """Returns the lines below `sources:` that read the settings of repositories, such as `github.com/my-org/pay`. The
    last argument is the value of `--api-url`, or ""."""
    patch_reader: Callable[[Any, CollectContext], PatchReader | None] = _do_nothing
    """Returns a reader for the changed lines of pull requests, with which `auditor init` recognizes promotions."""
    credential_steps: Callable[[Any, ResponseStore], Iterable[str]] = _no_items
    """Returns how to create credentials for the server, for `auditor doctor`. It makes no request."""
    UNANSWERED: Mapping[str, str] = {}
    """Controls for which its files never contain enough data, with the reason. A new auditor.yaml allows `unknown` for
    them."""
    grants: Callable[..., str] = lambda: ""
    """Returns what to apply on the server to give an account the minimum permissions. With `secrets=True`, it includes
    permissions that only some options require."""
    probe_grants: Callable[[list[Any]], str] = lambda _: ""
    """Returns what to apply on the server to give an account the permissions for probes, or ""."""
    programs: Callable[[], Iterable[Program]] = _no_items
    """The programs that it runs, for `auditor doctor`."""
    access: Callable[[Any, CollectContext], Iterable[Access | Notice]] | None = None
    """Tests what the credentials for a server can read, for `auditor doctor`."""


def load(name: str) -> Collector:
    """Return a collector by its name. Raises ModuleNotFoundError."""
    module = load_module(name)
    members = vars(module)
    offered = {field: members[field] for field in Collector.__struct_fields__[1:] if field in members}
    if "ASPECTS" in members:
        offered.setdefault("aspects", lambda _: module.ASPECTS)
    return Collector(name, **offered)


def configurable_collectors() -> dict[str, Collector]:
    """Return the collectors that can be configured under `sources`."""
    return {name: collector for name, collector in load_all().items() if not collector.DECLARED}


def load_all() -> dict[str, Collector]:
    """Return all collectors by name."""
    return {name: load(name) for name in names()}


def chart_renderer() -> Callable[[Path, Installation, CollectContext], list[tuple[Document, Node]]]:
    """Return the function that renders charts for all collectors."""
    return next(collector.render_chart for collector in load_all().values() if collector.render_chart is not None)


def post_renderer() -> PostRenderer:
    """Return the function that changes rendered charts for all collectors."""
    return next(collector.post_render for collector in load_all().values() if collector.post_render is not None)


def object_patcher() -> ObjectPatcher:
    """Return the function that applies kustomizations to HelmReleases and Applications for all collectors."""
    return next(collector.patch_objects for collector in load_all().values() if collector.patch_objects is not None)


def pipeline_folders() -> list[str]:
    """Return the folders in a repository that contain pipelines of a supported source."""
    return [source.pipelines for source in describe().values() if source.pipelines]


def list_missing_path_gaps(
    kinds: Iterable[str], repository: str, reason: str, path: str, hint: str, source: str = ""
) -> Iterator[Gap]:
    """Yield the gaps for a path in `sources` that does not exist."""
    for kind in kinds:
        yield Gap(kind, repository, reason, "file.missing", (path,), source=source, hint=hint, hint_type="source")
