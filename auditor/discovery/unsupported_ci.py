"""Find pipelines of CI systems that this version cannot read, so that reports can list them as not evaluated."""

import re
from collections.abc import Collection, Iterable, Iterator
from contextlib import suppress
from pathlib import Path

from auditor.discovery.unsupported_deployments import is_in_use
from auditor.readers.folders import walk_names
from auditor.readers.text import files
from auditor.readers.text.globs import matches_pieces
from auditor.readers.text.unchanged_folder import ListedFile
from auditor.readers.text.yaml import Node, TextError, parse

_CLOUD_BUILD = "Google Cloud Build"
PRODUCTS = {
    "GitHub Actions": (".github/workflows/*.yml", ".github/workflows/*.yaml"),
    "GitLab CI": (".gitlab-ci.yml", ".gitlab-ci.yaml"),
    "Jenkins": ("Jenkinsfile", "Jenkinsfile.*", "*.Jenkinsfile"),
    "CircleCI": (".circleci/config.yml", ".circleci/config.yaml"),
    "Azure Pipelines": ("azure-pipelines*.yml", "azure-pipelines*.yaml", ".azure-pipelines/*.yml"),
    "Bitbucket Pipelines": ("bitbucket-pipelines.yml",),
    "Buildkite": (".buildkite/*.yml", ".buildkite/*.yaml"),
    _CLOUD_BUILD: ("cloudbuild*.yaml", "cloudbuild*.yml"),
    "AWS CodeBuild": ("buildspec*.yml", "buildspec*.yaml"),
    "Tekton": (".tekton/*.yaml", ".tekton/*.yml"),
    "Travis CI": (".travis.yml",),
    "Drone": (".drone.yml",),
    "Woodpecker": (".woodpecker.yml", ".woodpecker.yaml", ".woodpecker/*.yml", ".woodpecker/*.yaml"),
}
"""Product -> paths of its files, relative to the root of a repository. Those of Cloud Build can be in any folder."""
_PATTERNS = {
    product: [(folder + slash, name.split("*")) for path in paths for folder, slash, name in [path.rpartition("/")]]
    for product, paths in PRODUCTS.items()
}
"""Product -> the folder of each path, and the texts between the wildcards of its name."""
_WORKFLOWS = ".github/workflows"
_SUBMIT = re.compile(r"(?m)^[ \t]*(?:\w+=\"?\$\()?gcloud [^#\n]{0,200}?builds submit\b(.*)")
_CONFIG = re.compile(r"""--config[= ]+["']?([^\s"');]+)""")
_WITHOUT_CONFIG = re.compile(r" (?:--pack|--tag|-t)\b")
_CHANGES_FOLDER = re.compile(r"(?<![\w-])(?:cd|pushd) ")
_SETTINGS = frozenset({"on", "env", "with", "inputs", "variables", "services", "docker"})
"""Keys below which `environment` has another meaning."""


def find(
    root: Path,
    prefix: str = "",
    unread: dict[str, str] | None = None,
    read: Collection[str] = (),
    *,
    paths: Iterable[str] | None = None,
) -> dict[str, list[str]]:
    """Return the files of unsupported products: product -> paths. `read` lists products to skip, because they are
    configured.

    `prefix` is added to each path. Folders that cannot be listed are added to `unread`, with the reason. `paths`: all
    files below `root`, if the caller has listed them.
    """
    files = {}
    unread = {} if unread is None else unread
    listed, present = _list_root(root)
    for product, patterns in _PATTERNS.items():
        if product in read:
            continue
        names: set[str] = set()
        for folder, pieces in patterns:
            if folder not in listed:
                may_exist = present is None or folder.partition("/")[0].lower() in present
                listed[folder] = _list_files(root, folder, unread) if may_exist else []
            for name in listed[folder]:
                if pieces[-1] in name and matches_pieces(pieces, name):
                    names.add(folder + name)
        if product == _CLOUD_BUILD:
            names.update(_list_builds_in_folders(root, paths))
        if names and product == _CLOUD_BUILD and "GitHub Actions" in read:
            names.difference_update(_list_submitted_builds(root))
        if names:
            files[product] = [f"{prefix}{name}" for name in sorted(names)]
    return files


def _list_builds_in_folders(root: Path, paths: Iterable[str] | None) -> Iterator[str]:
    """Yield the files of Cloud Build below the root folder. A trigger can name a file in any folder."""
    if paths is None:
        paths = (file.name for file in walk_names(root) if isinstance(file, ListedFile))
    for path in (path for path in paths if "/cloudbuild" in path):
        name = path.rpartition("/")[2]
        if any(matches_pieces(pieces, name) for _, pieces in _PATTERNS[_CLOUD_BUILD]) and is_in_use(root, path):
            yield path


def _list_submitted_builds(root: Path) -> Iterator[str]:
    """Yield the files that workflows pass to `gcloud builds submit` in the root folder. They are part of these jobs."""
    for name in _list_files(root, _WORKFLOWS, {}):
        try:
            data = files.read(root / _WORKFLOWS / name, root=root) if name.endswith((".yml", ".yaml")) else b""
            workflows = parse(data) if b"builds submit" in data else []
        except files.Unreadable, TextError:
            continue
        for script in (script for workflow in workflows for script in _list_root_scripts(workflow)):
            for command in _SUBMIT.findall(_CHANGES_FOLDER.split(script.replace("\\\n", " "))[0]):
                if config := _CONFIG.search(command):
                    yield config[1].removeprefix("./")
                elif not _WITHOUT_CONFIG.search(command):
                    yield "cloudbuild.yaml"


def _list_root_scripts(workflow: Node) -> Iterator[str]:
    """Yield the scripts of a workflow that start in the root folder."""
    for _, job in workflow.pairs("jobs"):
        defaults = [run for owner in (job, workflow) for _, run in owner.pairs("defaults")]
        for step in job.children("steps"):
            folders = (node.text_at("working-directory") for node in (step, *defaults))
            if next(filter(None, folders), ".") in {".", "./"}:
                yield step.text_at("run")


def texts(root: Path, read: Collection[str] = ()) -> Iterator[tuple[str, str | None]]:
    """Yield the path and text of each file. The text is None if the file cannot be read."""
    for names in find(root, read=read).values():
        for name in names:
            try:
                yield name, files.read(root / name, root=root).decode("utf-8", "replace")
            except files.Unreadable:
                yield name, None


def environments(root: Path, read: Collection[str] = ()) -> set[str]:
    """Return the deployment environments that these files name, without those that contain an expression."""
    environment_names: set[str] = set()
    for name, text in texts(root, read):
        if text is None or "environment" not in text or not name.endswith((".yml", ".yaml")):
            continue
        try:
            trees = parse(text)
        except TextError:
            continue
        environment_names.update(name for tree in trees for name in _environments(tree) if name and "$" not in name)
    return environment_names


def _environments(node: Node) -> Iterator[str]:
    """Yield the value of each `environment`, or its `name`, except for settings of steps."""
    for child in node.children():
        yield from _environments(child)
    for key, value in node.pairs():
        if key == "environment" and value.kind != "list":
            named = value.get("name") if value.kind == "map" else value
            yield named.text.strip() if named is not None and named.kind == "scalar" else ""
        elif key not in _SETTINGS:
            yield from _environments(value)


def _list_root(root: Path) -> tuple[dict[str, list[str]], set[str] | None]:
    """Return the files in a folder under the key "", and all of its names in lower case, None if they are unknown."""
    listed: dict[str, list[str]] = {}
    present = None
    with suppress(OSError):  # `_list_files` reports the error
        entries = files.list_folder(root)
        present = {"", *(entry.name.lower() for entry in entries)}
        listed[""] = [entry.name for entry in entries if not entry.is_dir()]
    return listed, present


def _list_files(root: Path, folder: str, unread: dict[str, str]) -> list[str]:
    """Return the files in a folder, or an empty list if it does not exist."""
    try:
        return [entry.name for entry in files.list_folder(root / folder) if not entry.is_dir()]
    except FileNotFoundError, NotADirectoryError:
        return []
    except OSError as error:
        unread[folder] = (error.strerror or "cannot be listed").lower()
        return []
