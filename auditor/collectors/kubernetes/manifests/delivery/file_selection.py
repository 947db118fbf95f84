"""Determines which files Argo CD applies from a folder with plain manifests."""

from functools import cached_property
from pathlib import Path

from msgspec import Struct

from auditor.analysis.kubernetes.applied.sources import TRUE_WORDS, AppliedSource
from auditor.analysis.kubernetes.generators import EXPRESSION, fill
from auditor.analysis.kubernetes.installation import CHART
from auditor.analysis.kubernetes.names import KUSTOMIZATIONS, nodes
from auditor.collectors.kubernetes.patterns import globs
from auditor.collectors.kubernetes.patterns.automata import Patterns, TooComplex
from auditor.readers.text import files

type _Glob = tuple[Patterns, int]
_SKIP = "+argocd:skip-file-rendering"
_FALSE = frozenset({"", "false", "no", "off", "n"})


class Omission(Struct, frozen=True):
    """Why a source does not apply a file in its folder."""

    cause: str
    is_certain: bool = True


class FileSelection(Struct, frozen=True, dict=True):
    """The options in `directory` of a source. Texts keep the expressions whose values are unknown."""

    repository: Path
    folder: Path
    recurse: str
    include: str
    exclude: str
    general_omission: Omission | None
    """Applies to all files, whatever the options are."""

    # upstream: argoproj/argo-cd reposerver/repository/repository.go, since 2.0
    def find_omission(self, file: Path) -> Omission | None:
        """Return why a file below the folder may not be applied, None if it is applied."""
        if self.general_omission is not None:
            return self.general_omission
        name = "/".join(file.parts[len(self.folder.parts) :])
        is_recursive = True if self.recurse in TRUE_WORDS else False if self.recurse in _FALSE else None
        is_excluded = bool(self.exclude) and _matches(self._globs[self.exclude], name)
        checks = (
            ("recurse", "is not `true`", "/" not in name or is_recursive),
            ("exclude", "matches the file", None if is_excluded is None else not is_excluded),
            ("include", "does not match the file", not self.include or _matches(self._globs[self.include], name)),
        )
        for key, cause, is_selected in checks:
            if is_selected is False:
                return Omission(f"`directory.{key}` {cause}")
        if self._is_skipped(file):
            return Omission(f"the file contains `{_SKIP}`")
        unknown = [key for key, _, is_selected in checks if is_selected is None]
        return Omission(f"`directory.{unknown[0]}` could not be evaluated", is_certain=False) if unknown else None

    @property
    def may_recurse(self) -> bool:
        """Return whether files in subfolders may be applied."""
        return self.recurse not in _FALSE or self.general_omission is not None

    def may_select(self, file: Path) -> bool:
        """Return whether a file below the folder may be applied."""
        omission = self.find_omission(file)
        return omission is None or not omission.is_certain

    @cached_property
    def _globs(self) -> dict[str, _Glob | None]:
        return {glob: _compile(glob) for glob in (self.include, self.exclude)}

    def _is_skipped(self, file: Path) -> bool:
        files.add_opened({_has_skip_comment})
        try:
            return _has_skip_comment(file, files.read(file, root=self.repository, is_tracked=False))
        except files.Unreadable:  # reported when the file is parsed
            return False


# upstream: argoproj/argo-cd util/app/discovery/discovery.go, since 2.0
def read_selection(source: AppliedSource) -> FileSelection | None:
    """Return how a source selects files, None if Flux, Helm, kustomize or a plugin does.

    An option in `directory` turns off the detection of charts and kustomizations, unless it has its default value.
    """
    if source.by.group != "argoproj.io" or source.plugin is not None:
        return None
    node, omission = source.node, _find_general_omission(source)
    recurse, include, exclude = (
        fill(node.text_at("directory", key), source.parameters) for key in ("recurse", "include", "exclude")
    )
    is_explicit = recurse.lower() not in _FALSE or include or exclude
    if not is_explicit and any((source.folder / name).is_file() for name in (CHART, *KUSTOMIZATIONS)):
        return None
    return FileSelection(source.repository, source.folder, recurse.lower(), include, exclude, omission)


def _find_general_omission(source: AppliedSource) -> Omission | None:
    """Return why the options of a source do not show what its Application applies."""
    obj = source.by.node
    if source.unread_override is not None:
        return Omission(f"`{source.unread_override.name}` could not be read", is_certain=False)
    patch = obj.text_at("spec", "templatePatch")
    if "directory" in patch or "sources" in patch.replace("resources", ""):
        return Omission("`templatePatch` can change `directory`", is_certain=False)
    for node in (node for generator in obj.children("spec", "generators") for node in nodes(generator)):
        if node.get("template", "spec", "source", "directory") or node.get("template", "spec", "sources"):
            return Omission("the `template` of a generator can change `directory`", is_certain=False)
    return None


def _has_skip_comment(_: Path, data: bytes) -> bool:
    """See `files.Summary`."""
    return _SKIP.encode() in data


# upstream: argoproj/argo-cd util/glob/glob.go, since 2.0
def _matches(glob: _Glob | None, name: str) -> bool | None:
    """Return whether a glob matches a relative path, None if the glob is unknown."""
    if glob is None:
        return None
    patterns, final = glob
    return bool(patterns.read(patterns.start(), name) & final)


def _compile(glob: str) -> _Glob | None:
    """Return the automaton of a glob and its final states, None if it has a variable, is invalid or is too complex."""
    if "$" in glob or EXPRESSION.search(glob):
        return None
    patterns = Patterns()
    try:
        return patterns, sum(map(patterns.add, globs.expand(glob)))
    except TooComplex, ValueError:
        return None
