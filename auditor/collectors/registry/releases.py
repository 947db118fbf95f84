"""Find the commit of a release, to compare it with the commit that the image was built from.

This requires that the repository was read and has a git tag with the version of the image.

Tags with fewer than three numbers, such as `v1`, are not compared, because they move with each release. The parent
of the tagged commit is accepted too, because a release may commit its version number. Without a checkout, only the
newest 40 tags on GitHub are compared.
"""

import re
from collections.abc import Iterable, Iterator, Mapping
from fnmatch import fnmatchcase
from pathlib import Path

import msgspec

from auditor.analysis.vocabulary.stages import names_other_environment
from auditor.evidence.context import CollectContext
from auditor.model.facts.images import Image, ImageAttestation
from auditor.model.gap import Gap, gap_at
from auditor.model.record import Fact
from auditor.readers.git.commits import Commits
from auditor.readers.git.tags import list_tags
from auditor.readers.text.files import Unreadable
from auditor.words import sentence

_RELEASE = re.compile(r"(?<!\d)\d+(?:[._]\d+){2}")
"""A version of a single release. Tags with fewer numbers, such as `v1`, move to the next release."""
_PRERELEASE = re.compile(
    r"(?:^|[^a-z])(?:pre|rc|alpha|beta|candidate|snapshot|nightly|canary)(?:$|[^a-z])", re.IGNORECASE
)
"""Words in tags of release candidates."""


def is_release(tag: str) -> bool:
    """Return whether a tag belongs to a single release."""
    return _RELEASE.search(tag) is not None


class Releases:
    """The git tags of the repositories that were read."""

    def __init__(self, context: CollectContext) -> None:
        self._context = context
        self._clones: dict[Path, dict[str, str]] = {}

    def add_release_commits(
        self, image: Image, items: Iterable[tuple[str, Fact] | Gap]
    ) -> Iterator[tuple[str, Fact] | Gap]:
        """Yield the attachments of an image, and add the commit of the release to its provenance."""
        for item in items:
            attestation = None if isinstance(item, Gap) else item[1]
            if (
                not isinstance(attestation, ImageAttestation)
                or not (attestation.verified and attestation.commits)
                or not is_release(image.tag)
            ):
                yield item
                continue
            identity = item[0]  # type: ignore[index]
            released: str | None = None
            try:
                released = self._find_release_commit(image.tag, attestation)
            except Unreadable as error:
                yield gap_at(
                    attestation.at,
                    "image_attestation.released",
                    identity,
                    f"The commit of tag {image.tag} in {attestation.source} is unknown. {sentence(error.reason)}",
                    "registry.unknown-release",
                    values=(image.tag, attestation.source),
                    hint=error.hint,
                    hint_type=error.hint_type,
                    origin="live",
                )
            yield identity, msgspec.structs.replace(attestation, released=released)

    def _find_release_commit(self, tag: str, attestation: ImageAttestation) -> str:
        """Return the commit of a tag, or "" if no repository has the tag. Raises Unreadable.

        If the image was built from the commit before it, return that one, because some releases commit their version
        during the build.
        """
        commits = self._read_hosted_tags(tag, attestation.source) or self._read_cloned_tags(tag, attestation)
        if tag not in commits:
            return ""
        candidates = [commit for name in (tag, *_find_component_tags(tag, commits)) for commit in commits[name]]
        return next((commit for commit in candidates if commit in attestation.commits), commits[tag][0])

    def _read_hosted_tags(self, tag: str, source: str) -> Mapping[str, list[str]]:
        """Return the tags from the server that hosts the repository. Empty if the server does not list this tag."""
        tags_by_repository = self._context.tags
        matching = (glob for glob in tags_by_repository if fnmatchcase(source, glob))
        repository = source if source in tags_by_repository else next(matching, "")
        commits = tags_by_repository.get(repository, {})
        if isinstance(commits, Unreadable):
            raise commits
        return commits if tag in commits else {}

    def _read_cloned_tags(self, tag: str, attestation: ImageAttestation) -> Mapping[str, list[str]]:
        """Return the tags from a clone.

        Raises Unreadable if tags can be missing in the clone, unless the existing tag already refers to a commit of the
        build.
        """
        repositories = self._context.places
        root = next((item.codeowners_root for item in repositories if item.remote.lower() == attestation.source), None)
        if root is None:
            nameless = next((item.nameless for item in repositories if item.nameless), "")
            if nameless:
                raise Unreadable(f"the name of a repository is unknown: {nameless}")
            return {}
        commits = Commits(root)
        try:
            candidates = _build_commits(commits, tag)
            if built := [item for item in candidates if item in attestation.commits]:
                return {tag: built}
            if root not in self._clones:
                self._clones[root] = list_tags(root)[1]
            all_tags = self._clones[root]
            matching_tags = [item for item in (tag, *_find_component_tags(tag, all_tags)) if item in all_tags]
            commits_by_tag = {item: [*_build_commits(commits, item), all_tags[item]] for item in matching_tags}
            return {name: ids for name, ids in commits_by_tag.items() if len(ids) > 1}
        finally:
            commits.close()


def _build_commits(commits: Commits, tag: str) -> list[str]:
    """Return the commits from which a release with this tag can be built: its commit and the one before. Empty if there
    is no such tag."""
    return [commit for commit in (commits.resolve(f"refs/tags/{tag}"), commits.resolve(f"refs/tags/{tag}~1")) if commit]


def _find_component_tags(tag: str, names: Iterable[str]) -> list[str]:
    """Return other tags of the same version in repositories with several components (`my-app-v1.4.0`).

    The image can belong to one of them. Tags of release candidates and of other environments are excluded.
    """
    match = _RELEASE.search(tag)
    version = tag[match.start() :] if match is not None else tag
    return [
        name
        for name in names
        if name != tag
        and name.endswith(version)
        and not (prefix := name.removesuffix(version))[-1:].isdigit()
        and not prefix.endswith(".")
        and not _PRERELEASE.search(prefix)
        and not names_other_environment(prefix)
    ]
