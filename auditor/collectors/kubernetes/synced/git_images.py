"""Compares the image of a running container with the one in Git."""

import re
from collections.abc import Iterable, Iterator
from functools import cache, cached_property
from pathlib import Path

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.production_branches import ProductionBranches
from auditor.analysis.readiness.footprint import name_image
from auditor.collectors.kubernetes.synced.image_history import ImageHistory, Word
from auditor.collectors.kubernetes.synced.pod_sources import Pods
from auditor.collectors.kubernetes.synced.releases import Releases, list_names
from auditor.collectors.kubernetes.synced.running import Running
from auditor.collectors.kubernetes.synced.written import Expected
from auditor.evidence.context import CollectContext
from auditor.model.facts.containers import RunningContainer, SourceCommit
from auditor.readers.text.files import Unreadable
from auditor.readers.text.images import split

_TAG_KEY = r"""(?:(?i:tag|appVersion)["']?\s*:|&[\w-]+\s)\s*["']?"""
"""Matches what precedes a tag that has its own line. `appVersion` is the usual default, and an alias can use an anchor."""


class GitImages:
    """The images in the checkouts of an audit, and in their merged commits."""

    def __init__(self, histories: ProductionBranches, releases: Releases, context: CollectContext) -> None:
        self._branches, self._releases, self._context = histories, releases, context
        self._locate = cache(histories.locate)
        self._histories: dict[Path, ImageHistory] = {}

    def close(self) -> None:
        for history in self._histories.values():
            history.close()

    def compare(
        self, container: RunningContainer, expected: Expected, pods: Pods, delivery: Running | None, files: set[str]
    ) -> RunningContainer:
        """Return a container with the result of the comparison. `files`: those that its delivery applies."""
        uri = self._context.sources[expected.at.source].uri
        container = replace(container, git_at=expected.at)
        if container.source == "edited":
            return container
        if same := next((each for each in expected.images if pods.is_same(each.name, container.image)), None):
            uri, container = self._context.sources[same.at.source].uri, replace(container, git_at=same.at)
            found, is_complete = self._search(container, [uri], _list_forms(same.name, same.name)[:1], delivery)
            # The files can have unmerged changes, so they count only if no merged commit can be read.
            return found or (replace(container, in_git="name") if is_complete is None else container)
        is_updated = expected.allows_any_version and container.source != "manual"
        if is_updated and name_image(container.image) == name_image(expected.image):
            return replace(container, in_git="name")
        other = replace(container, in_git="other", expected=expected.image)
        uris, forms = [uri, *sorted(files)], _list_forms(container.image, expected.image)
        found, is_complete = self._search(container, uris, forms, delivery)
        # A chart can change the tag in its values. It does not if a revision had this tag, or the values the running one.
        if expected.is_in_values and not (found or expected.image in pods.list_images(container.name)):
            return container
        if delivery is None:  # the job that applies the file may not have run yet
            return found or other
        releases = self._releases
        applied = releases.find_applied(delivery)
        # Otherwise, the image can be from a commit that the checkout lacks.
        has_applied = applied is not None and all(self._is_merged(*each) for each in applied)
        if container.source != "template":
            return found or (other if has_applied and is_complete else container)
        is_parent_behind = releases.is_behind(delivery.parent, [uri])
        if releases.is_behind(delivery, [uri, *files]) or is_parent_behind:
            above = releases.find_applied(delivery.parent) if delivery.parent and is_parent_behind else []
            if found and applied and above is not None:  # a template is never older than what was applied
                found = self._search(container, uris, forms, delivery, [*applied, *above])[0]
            is_certain = applied and has_applied and uri in files and is_complete is not None
            return found or (other if is_certain else container)
        return other

    def _search(
        self,
        container: RunningContainer,
        uris: list[str],
        forms: list[list[Word]],
        delivery: Running | None,
        since: Iterable[tuple[Path, str]] = (),
    ) -> tuple[RunningContainer | None, bool | None]:
        """Return the container with a merged commit in which these files have one of the forms, None if there is none.
        Also return whether the whole history was read, None if no merged commit was. `since`: the checkouts and commits
        before which nothing counts."""
        place = self._context.place_of(self._context.root / uris[0])
        root, is_complete = place.codeowners_root, None
        paths = list_names(root, ((self._context.root / uri).absolute() for uri in uris))
        oldest = [commit for checkout, commit in since if checkout == root]
        try:
            history = self._histories[root] = self._histories.get(root) or ImageHistory(root)
            for start in self._list_starts(root, delivery):
                is_complete = history.is_complete(start)
                for words in forms:
                    if (commit := history.find(start, paths, words, oldest)) is not None:
                        branch = self._locate(place.remote, start).branch or ""
                        source = SourceCommit(repository=place.name, commit=commit, branch=branch) if commit else UNSET
                        is_pinned = words[0].text == split(container.image)[2]
                        return replace(container, in_git="digest" if is_pinned else "name", commit=source), is_complete
        except Unreadable:
            return None, None
        return None, is_complete

    def _list_starts(self, root: Path, delivery: Running | None) -> Iterator[str]:
        """Yield the last merged commit of a checkout, and the applied ones, which are newer if it is out of date."""
        if root not in self._last_commits:
            self._last_commits[root] = self._histories[root].resolve("HEAD")
        applied = (self._releases.find_applied(delivery) or ()) if delivery else ()
        for place, commit in ((root, self._last_commits[root]), *applied):
            if place == root and commit and self._is_merged(root, commit):
                yield commit

    def _is_merged(self, root: Path, commit: str) -> bool:
        return bool(self._locate(self._context.place_of(root).remote, commit).branch)

    @cached_property
    def _last_commits(self) -> dict[Path, str]:
        return dict(self._branches.list_unmerged_checkouts())


def _list_forms(image: str, expected: str) -> list[list[Word]]:
    """Return the ways in which files can show an image, each as the words that it needs. `expected`: the image that
    these files have now. A version alone fits any repository, so another repository must be in the files too."""
    name, tag, digest = split(image)
    is_expected = name_image(image) == name_image(expected)
    repository = Word(name_image(image).partition("/")[2].removeprefix("library/") or name, after=r"(?![\w./-])")
    forms = [[Word(digest)] if is_expected else [Word(digest), repository]] if digest else []
    if tag and is_expected:
        forms.append([Word(tag, rf"(?:(?<![\w.-]){re.escape(name.rpartition('/')[2])}:|{_TAG_KEY})")])
    elif tag:
        forms.append([Word(f"{name}:{tag}")])
    return forms or [[Word(name)]]
