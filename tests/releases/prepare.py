"""Prepare a release: `make release VERSION=1.3.0`.

The command sets the version, records the hashes of the policies and the layout of the pages, and writes the samples of the stored formats. Until
the release is published, you can run it again.
"""

import re
import subprocess
import sys
from collections.abc import Iterator, Mapping
from pathlib import Path

from auditor import releases
from auditor.model.formats import FORMAT
from auditor.policy import library
from tests.auditing import ROOT
from tests.releases import layouts, samples

NUMBER = re.compile(r"(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)")
"""The version of a release."""
DEVELOPMENT = ".dev0"
"""The suffix of the version between two releases."""


def list_versions(root: Path) -> list[str]:
    """Return the versions that have hashes, samples or a section of the changelog, from the first to the latest."""
    names = {path.stem for path in root.glob("auditor/releases/*.json")} | _list_sections(root)
    names |= {path.name for path in root.glob("fixtures/formats/*")}
    return sorted(filter(NUMBER.fullmatch, names), key=_parse)


def find_missing(root: Path, version: str, policies: Mapping[str, str]) -> Iterator[str]:
    """Yield what the releases of a checkout lack. `version` and `policies` are those of the checkout."""
    number = version.removesuffix(DEVELOPMENT)
    versions = {*list_versions(root), number} - {number if number != version else ""}
    if number != version and (root / _hashes_file(number)).exists():
        yield f"Version {version} precedes the release {number}. Set a later version."
    for name in sorted(versions, key=_parse):
        paths = (
            _hashes_file(name),
            f"auditor/releases/pages/{name}/layout.json",
            *(f"fixtures/formats/{name}/{file}" for file in samples.list_files(name)),
        )
        if missing := [path for path in paths if not (root / path).is_file()]:
            yield f"Release {name} lacks {', '.join(missing)}. Run `make release VERSION={name}`."
        if name not in _list_sections(root):
            yield f"CHANGELOG.md lacks the section `## {name}`."
        if _parse(name) > _parse(number):
            yield f"Version {version} is lower than the release {name}. Set a later version."
    recorded = root / _hashes_file(version)
    if recorded.is_file() and recorded.read_bytes() != releases.render_file(version, version, FORMAT, policies):
        major, minor, _ = _parse(version)
        yield (
            f"The policies differ from those of release {version}. If it is published, set `__version__` to "
            f"{major}.{minor + 1}.0{DEVELOPMENT}. Otherwise, run `make release VERSION={version}`."
        )


def find_obstacle(root: Path, version: str) -> str:
    """Return why a version cannot be prepared, or ""."""
    if not NUMBER.fullmatch(version):
        return f"`{version}` is not a version. Run a command such as `make release VERSION=1.3.0`."
    if later := [name for name in list_versions(root) if _parse(name) > _parse(version)]:
        return f"Release {later[-1]} is later than {version}. Choose a later version."
    tags = subprocess.run(["git", "tag", "--list", f"v{version}"], cwd=root, capture_output=True, check=True).stdout
    if tags:
        return f"Release {version} is published, so its hashes and samples must not change. Choose a later version."
    if version not in _list_sections(root):
        return f"CHANGELOG.md lacks the section `## {version}`. Write it first."
    return ""


def prepare(root: Path, version: str, policies: Mapping[str, str]) -> None:
    """Write the version, the hashes, the layout and the samples. The samples come last, because their runs contain the others."""
    module = root / "auditor/__init__.py"
    text = re.sub(r"(?m)^__version__ = .*", f'__version__ = "{version}"', module.read_text(encoding="utf-8"))
    module.write_text(text, encoding="utf-8")
    (root / _hashes_file(version)).write_bytes(releases.render_file(version, version, FORMAT, policies))
    layouts.record_release(version, root)
    samples.write_samples(root / "fixtures/formats" / version)


def _hashes_file(version: str) -> str:
    return f"auditor/releases/{version}.json"


def _list_sections(root: Path) -> set[str]:
    return set(re.findall(r"(?m)^## (\S+)$", (root / "CHANGELOG.md").read_text(encoding="utf-8")))


def _parse(version: str) -> tuple[int, ...]:
    return tuple(map(int, version.split(".")))


if __name__ == "__main__":
    requested = " ".join(sys.argv[1:])
    if obstacle := find_obstacle(ROOT, requested):
        sys.exit(obstacle)
    prepare(ROOT, requested, library.load().modules)
