"""The configuration files of Apps, which a confirmation about an App covers. Only their hashes are compared."""

from auditor.model.facts.repository import AppFile, Repository

PATHS = {
    "claude": (".claude/approvals.yml",),
    "coderabbitai": (".coderabbit.yaml", ".coderabbit.yml"),
    "cubic-dev-ai": ("cubic.yaml",),
    "greptile-apps": ("greptile.json", ".greptile/config.json"),
    "kodiakhq": (".kodiak.toml", ".github/.kodiak.toml"),
    "mergify": (".mergify.yml", ".mergify/config.yml", ".github/mergify.yml"),
}
"""App -> the files that configure what it approves or merges. They are not in the catalog of tools, because every audit
looks for them."""


def select_files(repository: Repository | None, slug: str) -> list[AppFile]:
    """Return the configuration files of an App in a repository."""
    files = repository.app_files if repository is not None else ()
    return [file for file in files or () if file.path in PATHS.get(slug, ())]


def list_unread_files(repository: Repository | None, slug: str) -> list[str]:
    """Return the paths of an App's files that cannot be read. No confirmation could lapse with their edits."""
    return [file.path for file in select_files(repository, slug) if not file.sha256]


def describe_files(repository: Repository | None, slug: str) -> str:
    """Return the part of a fingerprint for the files of an App. It is empty only if `PATHS` lacks the App, so that
    a first file ends a confirmation too."""
    hashes = " ".join(f"{file.path}={file.sha256}" for file in select_files(repository, slug))
    return f" files: {hashes}" if slug in PATHS else ""
