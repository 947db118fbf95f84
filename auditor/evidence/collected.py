"""What a collector yields besides facts and gaps."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from pathlib import Path

from msgspec import Struct

from auditor.evidence.context import CollectContext
from auditor.model.evidence import Assumed
from auditor.model.gap import Gap
from auditor.model.record import Fact
from auditor.readers.http.response_store import StoredResponse
from auditor.readers.text.files import Unreadable


class HostedRepository(Struct, frozen=True):
    """A repository whose settings were read from a server. Facts and gaps of the repository begin with its name."""

    name: str
    """`OWNER/NAME`, or the pattern of repositories that could not be listed."""


class RenamedRepository(Struct, frozen=True):
    """A repository whose former name the server redirects. Both names are `OWNER/NAME`."""

    former: str
    current: str


class ReleaseTags(Struct, frozen=True):
    """The newest Git tags of a repository on a server."""

    repository: str
    """`HOST/OWNER/NAME` in lower case. `NAME` can be a pattern of repositories that could not be listed."""
    commits: dict[str, list[str]] | Unreadable
    """Tag -> the commits that it names, or the reason why the tags are unknown."""


class Archive(Struct, frozen=True):
    """The files of a repository on a server, at one commit."""

    name: str
    """`OWNER/NAME`."""
    remote: str
    """`HOST/OWNER/NAME`."""
    branch: str
    commit: str
    page: str
    """Address of the files at that commit in a browser."""
    named: bool
    """Whether the configuration names the repository without a pattern."""
    unpack: Callable[[Path], None]
    """Writes the files to an empty folder. Raises Unreadable."""
    empty: bool = False
    """Whether the repository has no commit."""
    download: Callable[[CollectContext], tuple[StoredResponse, Callable[[Path], None]]] | None = None
    """Returns the response with the archive and a replacement for `unpack`, on a worker. It can be pickled, and takes
    credentials from the environment in which it runs. None if only the main process can read the archive."""
    record: Callable[[StoredResponse], None] = lambda _: None
    """Adds a response from `download` to the responses of this run."""


class WantedSettings(Struct, frozen=True):
    """The settings of a repository on which its jobs depend."""

    secrets: tuple[str, ...] = ()
    """Environments whose secrets are listed, together with those of the repository and the organization."""
    variables: tuple[str, ...] = ()
    """The same for variables."""
    apps: bool = False
    deploy_keys: bool = False
    runners: bool = False
    forks: bool = False
    """Whether the settings for the runs of forks are read."""
    token: bool = False
    """Whether the default permissions of `GITHUB_TOKEN` are read."""
    private_forks: bool = False
    """Whether the settings for forks are read if the repository is private and can be forked."""
    policies: bool = False
    """Whether the Actions policies are read."""
    subject: bool = False
    """Whether the template of OIDC subjects is read."""
    gates: tuple[str, ...] = ()
    """Environments whose custom deployment protection rules are read."""
    branches: tuple[str, ...] = ()
    """Names and patterns of the branches whose rules are read."""
    records: tuple[str, ...] = ()
    """Environments whose deployment records are read because declared production jobs use them."""
    accounts: bool = False
    """Whether the deploy keys and invitations are read, for the list of who can change production."""
    organization: bool = False
    """With `accounts`, whether the accounts, second factors and Apps of the organization are read too."""
    open_environments: bool = False
    """With `secrets`, whether the secrets of the environments that any branch can use are listed too."""
    skipped: tuple[str, ...] = ()
    """IDs of the lists that were already requested."""


class SettingsReader(Struct, frozen=True):
    """Reads further settings of repositories from a server, after all jobs are known."""

    read: Callable[[Mapping[str, WantedSettings], CollectContext], Iterable[tuple[str, Fact] | Gap]]
    """Yields the facts for settings by repository. A gap is `unconfigured` if a recording lacks the request."""


class Search(Struct, frozen=True):
    """The result of a search in one repository, for something that at least one of several repositories must contain."""

    key: str
    """What was searched for."""
    gaps: list[Gap]
    """The gaps if no repository contains it. Empty if this repository does."""


def gaps_of_searches(searches: Sequence[Search]) -> list[Gap]:
    """Return the gaps for everything that no repository contains."""
    found = {search.key for search in searches if not search.gaps}
    return [gap for search in searches if search.key not in found for gap in search.gaps]


Output = Assumed | HostedRepository | RenamedRepository | ReleaseTags | Archive | Search | SettingsReader
