"""Convert the addresses and versions of repositories, charts and images to inputs."""

import re
from collections.abc import Callable

from msgspec import Struct

from auditor.analysis.kubernetes.values import is_open
from auditor.analysis.vocabulary.unknown_inputs import explain_input
from auditor.evidence.context import CollectContext
from auditor.model.facts.inputs import InputType
from auditor.model.facts.kubernetes import DeployedInput
from auditor.model.place import At
from auditor.readers.git.remotes import remote_name
from auditor.readers.git.revisions import ANY_TAG, parse_revision
from auditor.readers.text.images import split

_EXACT = re.compile(r"=?\s*v?\d+\.\d+\.\d+[\w.+-]*")
_COMMIT_TAG = re.compile(r"(?:^|[-_.+g])(?:[0-9a-f]{7}|[0-9a-f]{40}|(?=\d*[a-f])[0-9a-f]{8,39})(?:$|[-_.])")
_LOGIN = re.compile(r"//[^/@]*@")
_REFERENCE = re.compile(r"[?&](?:ref|version)=([^&]*)")
_RAW = re.compile(
    r"https://(?:raw\.githubusercontent\.com/([^/]+/[^/]+)|github\.com/([^/]+/[^/]+)/raw)/((?:refs/\w+/)?[^/]+)/.*"
)
_RELEASE = re.compile(r"https://github\.com/([^/]+/[^/]+)/releases/(?:latest/download|download/([^/]+))/.*")
_REPOSITORY = re.compile(r"(?:git::)?((?:[\w+]+://)?[^/:]+(?::\d+)?[:/](?:.+?(?:\.git\b|(?=//))|[^/]+/[^/]+)).*")
_FILE = re.compile(r"https?://(?!.*(?:\.git/|//)).*\.(?:ya?ml|json)")


class Origin(Struct, frozen=True):
    """An input, with what decides whether it concerns production."""

    input: DeployedInput
    is_own: bool = True
    """Whether the organization publishes it."""
    is_exact: bool = False
    """Whether its version is meant to stay the same."""

    @property
    def branch(self) -> tuple[str, str] | None:
        """Return repository and ref if each push to them is deployed."""
        item = self.input
        is_moving = not item.ref or item.ref == ANY_TAG or item.ref.startswith("branch ")
        return (item.repository, item.ref) if item.origin == "ref" and is_moving else None


def unknown(name: str, reason: str, at: At, input_type: InputType = "manifests") -> Origin:
    """Return an input whose origin is not determined."""
    return Origin(DeployedInput(type=input_type, name=_LOGIN.sub("//", name), origin="unknown", source=reason, at=at))


def image_input(image: str, at: At) -> DeployedInput:
    """Return the input for a first-party image. A tag that contains a commit counts as pinned."""
    name, tag, digest = split(image)
    if is_open(digest or tag):
        return unknown(image, explain_input("variable-version"), at, "image").input
    if digest or _COMMIT_TAG.search(tag):
        return DeployedInput(type="image", name=image, origin="pinned", at=at)
    return DeployedInput(type="image", name=image, origin="registry", source=name, at=at)


class Origins:
    """The inputs for addresses in the files of an audit. `is_own_image`: whether a name is that of a first-party image."""

    def __init__(self, context: CollectContext, is_own_image: Callable[[str], bool]) -> None:
        self.context, self.is_own_image = context, is_own_image

    def repository_of(self, at: At) -> str:
        """Return the ID of the repository that contains a location."""
        return self.context.place_of(self.context.root / self.context.sources[at.source].uri).name

    def git(self, url: str, ref: str | None, at: At) -> Origin:
        """Return a ref of a repository, or a commit for None. Without an address, the repository is that of the file."""
        own = self.context.place_of(self.context.root / self.context.sources[at.source].uri)
        name = remote_name(url).partition("/")[2]
        known = (own.remote or own.name).lower()  # without a remote, the owner of a folder is unknown
        if known == name.lower() or (not own.remote and known.rpartition("/")[2] == name.lower().rpartition("/")[2]):
            name = own.name
        name = own.name if not url or is_open(url) else name
        if not name:
            return unknown(url, explain_input("no-repository"), at)
        label = f"{name}@{ref.rpartition(' ')[2] or 'HEAD'}" if ref is not None else name
        origin = "pinned" if ref is None else "ref"
        item = DeployedInput(type="manifests", name=label, origin=origin, repository=name, ref=ref or "", at=at)  # type: ignore[arg-type]
        is_exact = ref is None or (ref.startswith("tag ") and ref != ANY_TAG)
        return Origin(item, self._is_own_repository(name, at), is_exact)

    def artifact(self, address: str, version: str, at: At) -> Origin:
        """Return a chart or an OCI artifact. Its publisher can replace each version, but not a digest."""
        address = _LOGIN.sub("//", address).removeprefix("oci://")
        name = f"{address}:{version}" if version else address
        is_pinned = "sha256:" in name and not is_open(version)
        origin = "pinned" if is_pinned else "registry"
        item = DeployedInput(type="manifests", name=name, origin=origin, source="" if is_pinned else address, at=at)  # type: ignore[arg-type]
        is_exact = is_pinned or is_open(version) or bool(_EXACT.fullmatch(version))
        return Origin(item, is_open(address) or self.is_own_image(address.rpartition("://")[2].lower()), is_exact)

    # upstream: kubernetes-sigs/kustomize api/internal/git/repospec.go, since 5.0
    def remote(self, address: str, at: At) -> Origin:
        """Return a remote base or file."""
        path, reference = address.partition("?")[0], _REFERENCE.search(address)
        name = _LOGIN.sub("//", path)
        if release := _RELEASE.fullmatch(name):
            ref = f"tag {release[2]}" if release[2] else ""
            item = DeployedInput(type="file", name=name, origin="release", repository=release[1], ref=ref, at=at)
            return Origin(item, self._is_own_repository(release[1], at), bool(ref))
        if raw := _RAW.fullmatch(name):
            return self.git(f"https://github.com/{raw[1] or raw[2]}", parse_revision(raw[3]), at)
        repository = _REPOSITORY.fullmatch(path)
        if repository is None or (reference is None and _FILE.fullmatch(path)):
            item = DeployedInput(type="file", name=name, origin="download", at=at)
            return Origin(item, self.is_own_image(name.rpartition("://")[2].lower()), bool(_EXACT.search(name)))
        url = repository[1] if ":" in repository[1] else f"https://{repository[1]}"
        return self.git(url, parse_revision(reference[1] if reference else ""), at)

    def _is_own_repository(self, name: str, at: At) -> bool:
        owners = {self.context.scope.organization.lower(), self.repository_of(at).partition("/")[0].lower()}
        return name.partition("/")[0].lower() in owners or name in self.context.by_name
