"""What a collector receives: the configuration, the repositories that it can read, and functions to read them."""

import hashlib
import os
from collections.abc import Callable, Iterable, Mapping, Sequence
from datetime import datetime
from fnmatch import fnmatchcase
from pathlib import Path
from typing import Any, Literal, Protocol
from urllib.parse import quote

import msgspec
from msgspec import Struct, field

from auditor.evidence.ledger import SourceLedger
from auditor.model.configuration import DeclaredTool, Scope, WaiverSpec
from auditor.model.evidence import Period
from auditor.model.facts.hosting import Change
from auditor.model.gap import Gap
from auditor.model.installation import Installation, JobInstallation
from auditor.model.place import At, Source, source_id
from auditor.readers.http import errors
from auditor.readers.http.response_store import ResponseStore, StoredResponse, default_folder
from auditor.readers.text import files
from auditor.readers.text.document import Document
from auditor.readers.text.json_locations import ResponseDocument
from auditor.readers.text.yaml import Node

DEFAULT_PERIOD = 28


class RepositoryRoot(Struct, frozen=True):
    """A repository that is checked out."""

    name: str
    """`OWNER/NAME`, with the path below the Git root if the configuration names a folder in a repository."""
    root: Path
    codeowners_root: Path
    """The Git root, which contains CODEOWNERS."""
    remote: str = ""
    """`HOST/OWNER/NAME`."""
    default_branch: str = ""
    named: bool = True
    """Whether the configuration names it without a pattern."""
    git_error: str = ""
    """Why its Git data is unreadable."""
    nameless: str = ""
    """Why its remote, and therefore its name, is unknown."""
    git_hint: str = ""
    """How to make its Git data readable, if permissions are not the cause."""
    has_alias: bool = False
    """Whether the host in `remote` is an SSH alias whose server is unknown."""


class ChartDeployment(Struct, frozen=True):
    """How a job deploys a chart to production."""

    job: str
    installation: JobInstallation | None
    """None if the job could not be read."""
    doubt: str = ""
    """Why it is uncertain that the job deploys the chart, as a clause."""


class DeployedMerges(Struct, frozen=True):
    """The branches or tags for which a job deploys each push to production."""

    patterns: list[str]
    excluded: list[str]
    """Branches that match a pattern, but for which the job is skipped."""
    tags: list[str] = []
    """The filter for tags, as in `Start.tags`."""
    is_certain: bool = True
    """False if the job only possibly deploys, or starts a workflow of another repository."""
    is_unread: bool = False
    """True if the deployment was not read, so that it can deploy any commit."""


class ChartOutput(Struct, frozen=True):
    """The manifests that Helm renders, before other tools change them."""

    folder: Path
    """The folder of the chart."""
    installation: Installation
    manifests: Sequence[tuple[str, str]]
    """Name and output of each template."""
    changed_by: Sequence[str]
    """The file that declares the release, then the files that include or apply it."""


PostRenderer = Callable[[ChartOutput, "CollectContext"], dict[int, list[Node]]]


class FinalObject(Struct, frozen=True):
    """A HelmRelease or an Application as production gets it, after the kustomizations that include it."""

    node: Node
    applied_from: Path
    """The folder that is applied."""
    doubt: str = ""
    """The file with a change to its chart or values whose effect is unknown."""


ObjectPatcher = Callable[[Sequence[Path], Sequence[Path], "CollectContext"], dict[Path, list[FinalObject]]]


class NamedImage(Struct, frozen=True):
    """An image that a production resource refers to."""

    reference: str
    """The reference as written. The tag `*` stands for the latest release."""
    by: str
    """ID of the resource."""
    at: At
    observed: bool = False
    """Whether the image runs in a cluster. Otherwise, a file declares it."""
    why: str = ""
    """Why the image is unknown, or whether there are more, as a clause."""
    cause: Gap | None = None
    """The gap that can hide more images."""


class HostedFile(Struct, frozen=True):
    """A file of a repository at one commit."""

    repository: str
    """`OWNER/NAME`."""
    commit: str
    path: str
    data: bytes
    page: str
    """Address of the file in a browser, "" if there is none."""


class FileServer(Protocol):
    """A server that provides single files of repositories without a checkout."""

    def read(self, repository: str, ref: str, path: str, context: CollectContext) -> HostedFile | None:
        """Return a file at the commit that a branch or tag points to now, None if it does not exist. Raises
        Unreadable."""

    def find_immutable_release(self, repository: str, tag: str, context: CollectContext) -> At | None:
        """Return the evidence that a tag belongs to an immutable release, None if it does not or the request fails."""

    def contains(self, repository: str, branch: str, commit: str, context: CollectContext) -> bool:
        """Return whether a branch contains a commit now. Raises Unreadable, also if one of them does not exist."""


class HostedBundle(Struct, frozen=True):
    """A Sigstore bundle that is stored with the repositories instead of in a registry."""

    data: bytes
    answer: StoredResponse
    """The response that contains it."""
    at: At


AttestationReader = Callable[[str, str], Iterable["HostedBundle | errors.RequestError"]]
"""Returns the bundles for the name and a digest of an image, and an error for everything that could not be read."""


class LabelEvent(Struct, frozen=True):
    """The addition or removal of a label of a pull request."""

    label: str
    """Its name in lower case."""
    is_added: bool
    when: datetime


LabelReader = Callable[[str, int, "CollectContext"], list[LabelEvent] | None]
"""Returns all label events of a pull request by its repository and number, or None if the repository is not configured.
Raises RequestError."""
PatchReader = Callable[[str, int], Mapping[str, str] | None]
"""Returns the unified diff of each file that a pull request changed, by its repository and number. None if they cannot
be read."""


def _no_deployments(_: str) -> list[ChartDeployment]:
    return []


def _no_objects(_: Path, __: Installation, ___: CollectContext) -> list[tuple[Document, Node]]:
    return []


def _no_post_renderer(_: ChartOutput, __: CollectContext) -> dict[int, list[Node]]:
    raise files.Unreadable("the changes to the rendered chart were not evaluated")


def _no_progress(_: str) -> None:
    pass


type StoredWords = Literal["known", "2.0.0", "all"]
"""`known`: those with a meaning. `2.0.0`: also subcommands and paths that only look like ones, as that release did.
`all`: whole commands, as in format 1. `auditor upgrade` needs the last two for earlier fingerprints, and stores nothing
of this evidence."""


class CollectContext(Struct, frozen=True):
    """The input of a collector. The only part that changes is `ledger`."""

    root: Path
    """Folder of the configuration."""
    as_of: str
    """Time of the audit."""
    scope: Scope
    places: list[RepositoryRoot] = []
    """The repositories that are checked out."""
    own: RepositoryRoot | None = None
    """The repository to which files outside `places` belong."""
    risk_paths: list[str] = []
    """Paths that need code owners."""
    rule_paths: dict[str, list[Path]] = {}
    """Role -> files of the audit itself."""
    tools: Sequence[DeclaredTool] = ()
    """The descriptions under `tools` in auditor.yaml."""
    period: Period | None = None
    """The audit period, None if no source covers activity."""
    products: frozenset[str] = frozenset()
    """Products whose pipelines are read."""
    ticket_pattern: str = ""
    """`changes.ticket` while the register of changes is read. Descriptions keep only its matches."""
    omits_titles: bool = False
    """Whether responses keep only the outlines of titles, as in an audit (`auditor/model/titles.py`)."""
    required_people: int = 2
    """Number of people that the plan of a service leads to."""
    merge_waivers: Sequence[WaiverSpec] = ()
    """The valid waivers with `approvers`, and those for bypasses."""
    registries: Sequence[str] | None = None
    """See `Configuration.registries`."""
    older: bool = False
    """Whether to evaluate migrations that were released before the audit period."""
    stored_words: StoredWords = "known"
    """Which words of commands and addresses the facts contain."""
    collector: str = ""
    """Name of the collector that runs."""
    deployed: Callable[[str], list[ChartDeployment]] = _no_deployments
    """Returns how jobs deploy the chart with an ID."""
    deployed_merges: Mapping[str, list[DeployedMerges]] = {}
    """Repository -> the pushes that its pipelines deploy, for collectors with `USES_MERGES`."""
    render_chart: Callable[[Path, Installation, CollectContext], list[tuple[Document, Node]]] = _no_objects
    """Returns the objects that a chart renders. Raises Unreadable."""
    post_render: PostRenderer = _no_post_renderer
    """Returns the final objects of each manifest that changes, by its index. Raises Unreadable and TextError."""
    images: Sequence[NamedImage] = ()
    """The images in production, for collectors that need workloads."""
    attestation_sources: Sequence[Callable[[CollectContext], AttestationReader]] = ()
    """Functions that open the configured servers with attestations of images."""
    changes: Mapping[str, Change] = {}
    """The changes that were read from GitHub, for collectors with `USES_CHANGES`."""
    tags: Mapping[str, dict[str, list[str]] | files.Unreadable] = {}
    """Repository -> its newest Git tags, as in `ReleaseTags`."""
    pages: dict[str, str] = {}
    """Beginning of a source's URI -> its address in a browser."""
    answers: ResponseStore = field(default_factory=lambda: ResponseStore(default_folder()))
    """Recorded responses of servers."""
    jobs: int = 1
    """Number of processes that a collector may run at the same time."""
    workers_download: bool = False
    """Whether workers on other machines download the archives of repositories."""
    file_server: FileServer | None = None
    """Provides the files of other repositories. None if no server is configured, or without credentials."""
    read_labels: LabelReader | None = None
    """Provides the history of the labels of pull requests. None if no server is configured."""
    progress: Callable[[str], None] = _no_progress
    ledger: SourceLedger = field(default_factory=SourceLedger)
    """Records what is read."""
    earlier_rules: bool = False
    """Whether to read approvals on GitHub without agents and `scope.people`, and to count each inactive deployment record
    as successful. Only a replay sets it (`runs/bundle/replay_versions.py`)."""
    _by_folder: dict[str, RepositoryRoot] = {}
    _by_hosted_name: dict[str, RepositoryRoot] = {}

    def __post_init__(self) -> None:
        if not self._by_folder:
            self._by_folder.update((str(place.root.absolute()), place) for place in self.places)

    @property
    def sources(self) -> dict[str, Source]:
        """The sources that were read, by ID."""
        return self.ledger.sources

    @property
    def by_name(self) -> dict[str, RepositoryRoot]:
        """Return `places` and `own` by name."""
        return {place.name: place for place in (*self.places, self.own) if place is not None}

    def time(self) -> int:
        """Return the time of the audit in seconds since 1970, 0 if it is not set."""
        return int(datetime.fromisoformat(self.as_of).timestamp()) if self.as_of else 0

    def period_start(self) -> int:
        """Return the start of the audit period in seconds since 1970. If no source covers activity, it starts
        DEFAULT_PERIOD days before the audit."""
        if self.period is None:
            return self.time() - DEFAULT_PERIOD * 86_400
        return int(datetime.fromisoformat(self.period.start).timestamp())

    def find_checkout(self, name: str) -> RepositoryRoot | None:
        """Return the checkout of the repository `OWNER/NAME`. A folder without a remote of its own has the name of the
        last two folders in its path, or its own name in the organization."""
        if not self._by_hosted_name:
            for place in self.places:
                parts = place.name.lower().split("/")
                if place.remote and place.root == place.codeowners_root:
                    self._by_hosted_name["/".join(parts)] = place
                else:
                    for alias in ("/".join(parts[-2:]), f"{self.scope.organization.lower()}/{parts[-1]}"):
                        self._by_hosted_name.setdefault(alias, place)
        return self._by_hosted_name.get(name.lower())

    def deploys_each_merge(self, repository: str, branch: str) -> bool | None:
        """Return whether a push to a branch deploys the application to production, and no Git tag does. Return None if
        it possibly does."""
        certain = [
            merges.is_certain
            for merges in self.deployed_merges.get(repository, ())
            if branch not in merges.excluded and any(fnmatchcase(branch, pattern) for pattern in merges.patterns)
        ]
        return (any(certain) or None) if certain else False

    def has_unread_deployment(self, repository: str) -> bool:
        """Return whether a deployment to production was not read, and no Git tag starts a deployment."""
        return any(merges.is_unread for merges in self.deployed_merges.get(repository, ()))

    def list_tag_filters(self, repository: str) -> list[list[str]]:
        """Return the filters for the Git tags that deploy the application to production."""
        return [merges.tags for merges in self.deployed_merges.get(repository, ()) if merges.tags]

    def uri(self, path: Path) -> str:
        """Return `path` as reports show it: relative to the configuration's folder, with `/`."""
        return _relative(path, self.root)

    def document(self, path: Path, *, within: Path | None = None, limit: int = files.MAX_BYTES) -> Document:
        """Read a file and record it as a source.

        Raises files.Unreadable. The source is then recorded with the reason as its status.
        """
        uri = self.uri(path)
        identity = source_id(uri)
        try:
            data = files.read(path, root=within or self.root, limit=limit)
        except files.Unreadable as error:
            self.ledger.add(identity, self._source(uri, "file", None, status=error.reason))
            raise
        self.ledger.add(identity, self._source(uri, "file", data), data)
        return Document(identity, uri, data)

    def hosted_document(self, file: HostedFile) -> Document:
        """Record a file that is not in the audited folder as the source `OWNER/NAME@COMMIT/PATH`."""
        uri = f"{file.repository}@{file.commit[:12]}/{file.path}"
        source = msgspec.structs.replace(self._source(uri, "file", file.data), page=file.page)
        self.ledger.add(source_id(uri), source, file.data)
        return Document(source_id(uri), uri, file.data)

    def mention(self, path: Path, status: str = "seen") -> At:
        """Record a file or folder without its content. `status`: why the content is not read."""
        uri = self.uri(path)
        identity = source_id(uri)
        self.ledger.add(identity, self._source(uri, "file", None, status=status))
        return At(source=identity)

    def rendered(self, uri: str, data: bytes, *, query: str = "") -> Document:
        """Record text that a program rendered from files. `query`: the program and its options."""
        identity = source_id("rendered:" + uri)
        self.ledger.add(identity, self._source(uri, "rendered", data, query=query), data)
        return Document(identity, uri, data)

    def assumed_source(self, identity: str, uri: str, kind: Literal["default", "configuration"]) -> At:
        """Record a source that stands for a value that no file contains."""
        self.ledger.add(identity, self._source(uri, kind, None, status="assumed"))
        return At(source=identity)

    def answered(self, answer: StoredResponse, value: Any, *, uri: str, page: str = "") -> ResponseDocument:
        """Record the response of a server. `value`: its JSON. `uri`: the requested URL without credentials."""
        identity = source_id(uri)
        status = "read" if answer.status in {200, 201} else str(answer.status)
        source = self._source(uri, "live", answer.body, status=status, query=answer.request, page=page)
        if self.answers.replay and answer.given:
            source = msgspec.structs.replace(source, read_at=min(source.read_at, answer.given))
        self.ledger.add(identity, source)
        return ResponseDocument(identity, value)

    def _source(
        self,
        uri: str,
        kind: Literal["file", "live", "rendered", "default", "configuration"],
        data: bytes | None,
        **fields: Any,
    ) -> Source:
        if kind == "file" and self.pages:
            fields["page"] = next(
                (page + quote(uri.removeprefix(start)) for start, page in self.pages.items() if uri.startswith(start)),
                "",
            )
        return Source(
            uri=uri,
            kind=kind,
            collector=self.collector,
            sha256=hashlib.sha256(data).hexdigest() if data is not None else "",
            size=len(data or b""),
            read_at=self.as_of,
            **fields,
        )

    def separate(self) -> CollectContext:
        """Return the same context with an empty ledger, for another process or a cache."""
        return msgspec.structs.replace(self, progress=_no_progress, ledger=SourceLedger())

    def place_of(self, path: Path) -> RepositoryRoot:
        """Return the innermost repository that contains `path`, or `own`."""
        return self.place_at(str(path.absolute()))

    def place_at(self, folder: str) -> RepositoryRoot:
        """Like `place_of`, for the text of an absolute path."""
        while folder not in self._by_folder and (parent := os.path.dirname(folder)) != folder:  # noqa: PTH120 - faster
            folder = parent
        return self._by_folder.get(folder, self.own) or RepositoryRoot(self.scope.organization, self.root, self.root)

    def fact_id(self, path: Path) -> str:
        """Return the ID of a file: `REPOSITORY/PATH`."""
        place = self.place_of(path)
        return f"{place.name}/{_relative(path, place.root)}"


def _relative(path: Path, root: Path) -> str:
    name, start = str(path), f"{root}/"
    if name.startswith(start) and ".." not in name and root.is_absolute():
        return files.escape_undecodable(name[len(start) :])
    return files.escape_undecodable(Path(os.path.relpath(path, root)).as_posix())
