"""Search a repository for files that may deploy a chart in a way that is not understood."""

import os
import re
from collections import Counter
from collections.abc import Collection, Mapping
from pathlib import Path

from auditor import config
from auditor.config import baseline
from auditor.discovery.references import reference_pattern, search_references
from auditor.readers.folders import is_below

_TOOLS = (
    b"argoproj.io/",
    b"fluxcd.io/",
    b"cattle.io/",
    b"repoURL",
    b"helm_release",
    b"argocd_application",
    b"@pulumi/",
    b"pulumi_kubernetes",
    b"pulumi-kubernetes",
    b"chart_ref",
    b"chartPath",
    b"helmChart",
    b"HelmChart",
    b"argocd app create",
)
"""Texts in files that declare deployments."""
_INSTALLS = re.compile(rb"install|upgrade|apply|helm (?:package|push)|chart-releaser|helm-gh-pages")
_IGNORED = re.compile(rb"\n[ \t]*(?:#[^\n]*|- path:[^\n]*\s+exclude: true)")
"""Matches comments, and folders that an ApplicationSet excludes."""
_OTHER_SEARCH = re.compile(rb"""find \S{1,200} -name ["']?[\w*-]+\.(?!ya?ml|tgz|lock)\w+(?![\w*]|.{0,200} -o )""")
"""Matches a search for files that are neither charts nor manifests."""
_ANY_CHART = re.compile(rb"""chart(?:: *["']?(?:\$|\{\{)| *= *(?:var\.|each\.|local\.|"\$\{(?!path\.)))""")
"""Matches a variable in place of a chart."""
_OTHER_HELM_CALL = re.compile(
    rb"""helm(?:["'], *\[?["'](?:upgrade|install)| template (?:\\\n|[^\n]){0,1000}?\|[\s\\]*(?:kubectl|oc) )"""
)
"""Matches a deployment with Helm whose chart is not determined: in a program, or through `kubectl`."""
_OWN_FILES = frozenset({*config.NAMES, baseline.NAME})
"""These files name a chart in a waiver or a confirmation, but deploy nothing."""
_SETTINGS = frozenset(
    {
        ".yaml",
        ".yml",
        ".json",
        ".toml",
        ".txt",
        ".tf",
        ".tfvars",
        ".hcl",
        ".jsonnet",
        ".libsonnet",
        ".cue",
        ".env",
        ".sh",
        "",
    }
)


class ChartReferences:
    """The references to the charts of a repository.

    `names`: folder -> name of each chart. `understood`: files whose variables and globs are resolved.
    """

    def __init__(self, root: Path, names: Mapping[Path, str], understood: Collection[Path]) -> None:
        self._root, self._names, self._understood = root, names, understood
        self._folder_names = Counter(chart.name for chart in names)

    def find_unreferenced(
        self, paths: Collection[Path], parts: Collection[Path], listings: Collection[Path]
    ) -> set[Path]:
        """Return the charts and manifests that no file except `listings` may deploy. For `parts`, which are evaluated
        in their umbrella charts, only declarations of deployments count."""
        patterns = {path: self._build_patterns(path) for path in paths if path != self._root}
        names = {
            path: (path.name.encode(errors="replace"), self._names.get(path, path.parent.name).encode(errors="replace"))
            for path in patterns
        }

        def find_referenced(file: Path, data: bytes, among: Collection[Path]) -> set[Path]:
            if file.name == "fleet.yaml" and file.parent in among:
                return {file.parent}
            if file.name in _OWN_FILES or b"lockfileVersion" in data[:1000]:  # the latter lists packages of npm
                return set()
            data = _OTHER_SEARCH.sub(b"", _IGNORED.sub(b"", b"\n" + data))
            declares = any(mark in data for mark in _TOOLS)
            has_variable_chart = declares and file.parent.name != "templates" and _ANY_CHART.search(data)
            if has_variable_chart or _OTHER_HELM_CALL.search(data):
                return set(among)
            is_object = b"\napiVersion:" in data and b"\nmetadata:" in data and b"helm " not in data
            deploys = declares or (not is_object and _INSTALLS.search(data) is not None)
            may_list = deploys or (file.suffix in _SETTINGS and not is_object)
            found = set()
            for path in among:
                is_inside = is_below(file, path)
                if not declares and (is_inside or path in parts or (path not in self._names and not deploys)):
                    continue
                by_path, by_name, by_glob = patterns[path]
                is_distinct = self._folder_names[path.name] == 1 or (deploys and file.parent == path.parent)
                is_open = not is_inside and file not in self._understood
                has_path = any(name in data for name in names[path]) and by_path.search(data)
                has_name = is_open and may_list and is_distinct and by_name.search(data)
                if has_path or has_name or (is_open and deploys and by_glob.search(data)):
                    found.add(path)
            return found

        return search_references(patterns, self._root, find_referenced, listings)

    def find_named(self, texts: Collection[bytes]) -> set[Path]:
        """Return the charts whose paths are in one of the texts."""
        charts = [
            chart
            for chart in self._names
            if chart != self._root and any(os.fsencode(chart.name) in text for text in texts)
        ]
        return {chart for chart in charts if any(map(self._build_patterns(chart)[0].search, texts))}

    def _build_patterns(self, path: Path) -> tuple[re.Pattern[bytes], ...]:
        """Return the patterns for the path or package of a chart, for the name of its folder, and for globs. A manifest
        can also be applied with its folder."""
        parts = path.relative_to(self._root).parts
        ends = [parts[-2:]] if path in self._names else [parts[-3:], parts[-3:-1]]
        exact = [rf"{re.escape('/'.join(end))}(?![\w-]{'' if path in self._names else '|/[a-z]'})" for end in ends]
        if name := re.escape(self._names.get(path, "")):
            exact.append(
                rf"""(?:chart["']?[ \t]*[:=][ \t]*["']?(?:[\w./-]{{1,200}}/)?|oci://\S{{1,200}}/){name}(?![\w/-])"""
            )
        texts = ("|".join(exact), rf"{re.escape(path.name)}(?<![\w-]{re.escape(path.name)})(?![\w-])")
        return (
            *(re.compile(text.encode(errors="surrogateescape")) for text in texts),
            reference_pattern(parts, by_name=False),
        )
