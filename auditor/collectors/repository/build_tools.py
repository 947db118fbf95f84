"""Find the package manager of a repository, so that fixes can contain its commands."""

from collections.abc import Iterable

_TOOLS = {
    "Gemfile": "bundler",
    "composer.json": "composer",
    "go.mod": "go",
    "Cargo.toml": "cargo",
    "mvnw": "mvnw",
    "pom.xml": "maven",
    "gradlew": "gradle",
    ".sln": "dotnet",
    ".slnx": "dotnet",
    ".csproj": "dotnet",
    "uv.lock": "uv",
    "poetry.lock": "poetry",
    "requirements.txt": "pip",
    "pyproject.toml": "python",
    "pnpm-lock.yaml": "pnpm",
    "yarn.lock": "yarn",
    "bun.lock": "bun",
    "bun.lockb": "bun",
    "package-lock.json": "npm",
    ".tf": "terraform",
    "Dockerfile": "docker",
}
"""File name or suffix -> tool. JavaScript follows the other languages, whose applications often use it for assets."""
_RANKS = {name: rank for rank, name in enumerate(_TOOLS)}


def find_build_tools(files: Iterable[str]) -> dict[str, str]:
    """Return the main tool with its folder, and `docker` if there is a Dockerfile. Only the root folder and the folders
    directly in it count."""
    found = []
    for path in files:
        folder, _, name = path.rpartition("/")
        key = name if name in _TOOLS else name[name.rfind(".") :]
        if key in _TOOLS and "/" not in folder and folder.replace("-", "_").isidentifier() == bool(folder):
            found.append((key == ".tf", bool(folder), _RANKS[key], _TOOLS[key], folder or "."))
    tools: dict[bool, tuple[str, str]] = {}
    for *_, tool, folder in sorted(found):
        tools.setdefault(tool == "docker", (tool, folder))
    return dict(tools.values())
