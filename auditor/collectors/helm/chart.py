"""Read a chart folder completely and within limits, so that the files that are hashed are the files that are
rendered."""

import contextlib
import io
import json
import os
import stat
import zlib
from collections.abc import Iterator, Sequence
from pathlib import Path, PurePosixPath
from typing import Any

from msgspec import Struct

from auditor.readers.text import files
from auditor.readers.text.files import PRUNED, Unreadable
from auditor.readers.text.yaml import Node, TextError, parse
from auditor.words import clip

MAX_FILES = 5_000
MAX_TOTAL_SIZE = 32 * 1024 * 1024
MAX_FILE_SIZE = 5 * 1024 * 1024
"""Helm's own limit for one file of a chart."""
MAX_LEVELS = 24


class ChartFiles(Struct):
    """The files of a chart."""

    folder: Path
    files: dict[str, bytes] = {}
    """Path in the chart, with `/` -> content."""
    vendored: dict[str, bytes] = {}
    """The files in packed subcharts, as `charts/NAME.tgz!PATH` -> content."""
    name: str = ""
    version: str = ""
    metadata: Node | None = None
    dependency_folders: dict[str, Path] = {}
    """For dependencies from other folders: the beginning of their paths in `files` -> the original folder."""

    def locate(self, file: str) -> tuple[Path, Path]:
        """Return the original path of a file, and the folder of the chart that contains it."""
        prefix = max((path for path in self.dependency_folders if file.startswith(path)), key=len, default="")
        folder = self.dependency_folders[prefix] if prefix else self.folder
        return folder / file.removeprefix(prefix), folder

    @property
    def is_library(self) -> bool:
        """Return whether this is a library chart, which only contains templates for other charts. Helm does not install
        it."""
        kind = self.metadata.get("type") if self.metadata is not None else None
        return kind is not None and kind.text.lower() == "library"

    def all_files(self) -> Iterator[tuple[str, bytes]]:
        """Yield path and content of all files, including those in packed subcharts."""
        yield from self.files.items()
        yield from self.vendored.items()


def load(folder: Path) -> ChartFiles:
    """Read a chart. Raises Unreadable if the folder is not a chart, has too many or too large files, or links to a
    folder or out of the chart."""
    chart = ChartFiles(folder)
    remaining = MAX_TOTAL_SIZE
    for path in _list_files(folder):
        inner = Path(os.path.relpath(path, folder)).as_posix()
        try:
            data = files.read(path, root=folder, limit=MAX_FILE_SIZE)
        except Unreadable as error:
            raise Unreadable(f"{inner}: {error.reason}") from None
        remaining -= len(data)
        if remaining < 0 or len(chart.files) >= MAX_FILES:
            raise Unreadable(f"it has more than {MAX_FILES} files or {MAX_TOTAL_SIZE // 1024 // 1024} MiB")
        chart.files[inner] = data
    if "Chart.yaml" not in chart.files:
        raise Unreadable("it contains no Chart.yaml")
    chart.metadata = parse_mapping("Chart.yaml", chart.files["Chart.yaml"])
    chart.name = chart.metadata.raw_text_at("name")
    chart.version = chart.metadata.raw_text_at("version")
    for archive in [inner for inner in chart.files if inner.startswith("charts/") and inner.endswith(".tgz")]:
        _unpack(chart, archive)
    return chart


def _list_files(folder: Path) -> Iterator[Path]:
    """Yield all files. Folders of tools, such as `node_modules`, are skipped, except below `templates`, where Helm
    renders every file."""
    pending = [(folder, 0)]
    while pending:
        current, level = pending.pop()
        try:
            with os.scandir(current) as entries:
                listed = sorted(entries, key=lambda entry: entry.name)
        except OSError as error:
            raise Unreadable((error.strerror or "it cannot be listed").lower()) from None
        for entry in listed:
            is_template = "templates" in Path(os.path.relpath(entry.path, folder)).parts
            if entry.is_dir(follow_symlinks=False):
                if entry.name in PRUNED and not is_template:
                    continue
                if level >= MAX_LEVELS:
                    raise Unreadable(f"it has more than {MAX_LEVELS} levels of folders")
                pending.append((Path(entry.path), level + 1))
            elif entry.is_symlink() and not Path(entry.path).resolve().is_relative_to(folder.resolve()):
                raise Unreadable(f"{entry.name} is a link that leads out of the chart")
            elif entry.is_symlink() and Path(entry.path).is_dir():
                raise Unreadable(f"{entry.name} is a link to a folder")
            else:
                yield Path(entry.path)


def parse_mapping(name: str, data: bytes) -> Node:
    """Parse a YAML file that contains one mapping. Raises Unreadable."""
    try:
        documents = parse(data, documents=1)
    except TextError as error:
        raise Unreadable(f"{name} is not valid YAML in line {error.line}: {error.message}") from None
    if not documents or documents[0].entries is None:
        raise Unreadable(f"{name} is not a mapping")
    return documents[0]


def _unpack(chart: ChartFiles, path: str) -> None:
    """Read the files of a packed subchart. Nothing is written to disk. Links are skipped, as by Helm."""
    import tarfile

    remaining, count = MAX_TOTAL_SIZE, 0
    try:
        with tarfile.open(fileobj=io.BytesIO(chart.files[path]), mode="r:gz") as archive:
            for member in archive:
                count += 1
                remaining -= member.size
                if remaining < 0 or count > MAX_FILES:
                    raise Unreadable(
                        f"{path} contains more than {MAX_FILES} files or {MAX_TOTAL_SIZE // 1024 // 1024} MiB"
                    )
                content = archive.extractfile(member) if member.isreg() else None
                if content is not None:
                    chart.vendored[f"{path}!{member.name}"] = content.read(MAX_FILE_SIZE)
    except (tarfile.TarError, OSError, EOFError, zlib.error, ValueError) as error:
        raise Unreadable(f"{path} is not a chart archive ({type(error).__name__})") from None


def write(chart: ChartFiles, folder: Path) -> None:
    """Write the files into a new folder."""
    for path, data in chart.files.items():
        target = folder / path
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(data)
        target.chmod(stat.S_IRUSR | stat.S_IWUSR)


def find_external_schema(chart: ChartFiles) -> str:
    """Return why a values.schema.json cannot be used, or "". A schema that refers to other files could make Helm
    download them, or read them from this machine."""
    for path, data in chart.all_files():
        if PurePosixPath(path).name != "values.schema.json":
            continue
        try:
            url = _find_external_reference(data)
        except ValueError, RecursionError:
            return f"{path} is not valid JSON"
        if url is not None:
            return f"{path} refers to {clip(url)}, which is not downloaded"
    return ""


def remove_external_schemas(chart: ChartFiles) -> None:
    """Remove each values.schema.json that refers to other files, except from packed subcharts. A schema only rejects
    values, so the chart renders the same objects without it."""
    for path in [path for path in chart.files if PurePosixPath(path).name == "values.schema.json"]:
        with contextlib.suppress(ValueError, RecursionError):
            if _find_external_reference(chart.files[path]) is not None:
                del chart.files[path]


def _find_external_reference(schema: bytes) -> str | None:
    """Return the first address of another file in a JSON Schema. Raises ValueError or RecursionError."""
    pending: list[Any] = [json.loads(schema)]
    while pending:
        node = pending.pop()
        pending.extend(node.values() if isinstance(node, dict) else node if isinstance(node, list) else ())
        for key in ("$ref", "$dynamicRef", "$recursiveRef", "$schema") if isinstance(node, dict) else ():
            url = node.get(key)
            if isinstance(url, str) and not url.startswith(("#", *_ALLOWED_URLS[key == "$schema"])):
                return url
    return None


_ALLOWED_URLS: dict[bool, tuple[str, ...]] = {True: ("http://json-schema.org/", "https://json-schema.org/"), False: ()}


def template_file(chart: ChartFiles, rendered: str) -> str:
    """Return the file of the chart that belongs to a rendered template, which Helm calls
    CHART/[charts/ALIAS/]...templates/NAME. For a packed subchart, return its archive. Return "" if there is no such
    file."""
    parts = rendered.split("/")[1:]
    base = ""
    while parts[:1] == ["charts"] and len(parts) > 2:
        for directory, name in list_subchart_paths(chart, base):
            if parts[1] in list_aliases(chart, base, name):
                base = directory
                break
        else:
            return ""
        if base.endswith(".tgz"):
            return base
        parts = parts[2:]
    path = base + "/".join(parts)
    return path if path in chart.files else ""


def list_subchart_paths(chart: ChartFiles, base: str) -> Iterator[tuple[str, str]]:
    """Yield folder (with `/`) or archive, and name, of the direct subcharts of the chart at `base`."""
    charts_folder = f"{base}charts/"
    for path, data in chart.all_files():
        rest = path.removeprefix(charts_folder) if path.startswith(charts_folder) else ""
        folder, separator, inner = rest.partition("!")
        is_direct = (inner.count("/") == 1 and "/" not in folder) if separator else rest.count("/") == 1
        if is_direct and rest.endswith("/Chart.yaml"):
            yield (
                (charts_folder + folder if separator else charts_folder + rest.removesuffix("Chart.yaml")),
                (parse_mapping(path, data).raw_text_at("name")),
            )


def list_aliases(chart: ChartFiles, base: str, name: str) -> list[str]:
    """Return the names under which the chart at `base` renders its dependency `name`."""
    data = chart.files.get(f"{base}Chart.yaml", b"")
    declared = parse_mapping("Chart.yaml", data).children("dependencies") if data else ()
    aliases = [item.raw_text_at("alias") or name for item in declared if item.raw_text_at("name") == name]
    return aliases or [name]


def find_subchart(chart: ChartFiles, path: str) -> tuple[str, ...]:
    """Return the beginnings of the names under which Helm renders the direct subchart that contains a file. Return () if
    the file belongs to the chart itself."""
    for folder, name in list_subchart_paths(chart, ""):
        if path.startswith(folder if folder.endswith("/") else folder + "!"):
            return tuple(f"{chart.name}/charts/{alias}/" for alias in list_aliases(chart, "", name))
    return ()


def flatten_values(node: Node, prefix: str, depth: int) -> Iterator[tuple[str, Node]]:
    """Yield all scalars of the values, with their names for `--set`."""
    for key, value in node.pairs() if depth < 6 else ():
        name = f"{prefix}.{key}" if prefix else key
        if "." in key or "," in key or "=" in key:
            continue
        if value.entries is not None:
            yield from flatten_values(value, name, depth + 1)
        elif value.items is None:
            yield name, value


def flatten_texts(texts: Sequence[str | bytes]) -> dict[str, str]:
    """Return the scalars of values files by name. Later files have priority."""
    values: dict[str, str] = {}
    for text in texts:
        with contextlib.suppress(TextError):
            for document in parse(text)[:1]:
                values.update((name, node.text) for name, node in flatten_values(document, "", 0))
    return values
