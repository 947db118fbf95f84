"""Install `auditor` for action.yml. Uses only the standard library, and runs with Python 3.9 or later.

    plan       select the extras, and write them and the cache key to the outputs of the step
    install    install the wheels in the cache folder, after downloading them if they are missing or invalid

The audited files only select among the extras of uv.lock. The cache is not trusted, because other jobs of a pull request
can write it. It contains only wheels, and each is compared with its hash in uv.lock or uv.txt before it is installed.
"""

from __future__ import annotations

import contextlib
import hashlib
import os
import platform
import re
import shutil
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
EXTRAS = ("dask", "helm", "keyless", "kubernetes", "store")
CONFIGURATIONS = ("auditor.yaml", "auditor.yml")
BUCKET = r"\b(s3|gs|az)://"
SETTINGS = {
    "helm": r"\b(helm|files)\b",  # `sources.github.files` reads the charts of other repositories
    "kubernetes": r"\b(context|in_cluster)\b",
    "store": BUCKET,
}
"""Words in auditor.yaml that can require an extra. A needless extra costs only time."""


def git(folder: Path, *arguments: str) -> bytes:
    """Return the output of Git. Raises OSError and CalledProcessError."""
    return subprocess.run(["git", "-C", str(folder), *arguments], capture_output=True, check=True).stdout


def find_commit(folder: Path, reference: str) -> str:
    """Return the commit of a reference. Raises OSError and CalledProcessError."""
    return git(folder, "rev-parse", "--verify", "--end-of-options", reference + "^{commit}").decode().strip()


def needed_by(name: str, content: bytes) -> set[str]:
    """Return the extras that a file can require. Only a configuration needs its content."""
    if name not in CONFIGURATIONS:
        return {"helm"} if name == "Chart.yaml" or name.endswith(".tgz") else set()
    text = re.sub(r"(?m)^\s*#.*", "", content.replace(b"\0", b"").decode(errors="replace"))
    return {extra for extra, pattern in SETTINGS.items() if re.search(pattern, text)}


def needed_by_files(folder: Path) -> Iterator[str]:
    """Yield the extras for the current files, including those of submodules and other checkouts."""
    for parent, folders, names in os.walk(folder):
        folders[:] = [name for name in folders if name != ".git"]
        for name in names:
            path = Path(parent, name)
            yield from needed_by(name, read_configuration(path) if name in CONFIGURATIONS else b"")


def read_configuration(path: Path) -> bytes:
    """Return the start of a regular file, or nothing for a broken link or a device."""
    if not path.is_file():
        return b""
    with path.open("rb") as file:
        return file.read(2**24)


def needed_by_history(folder: Path) -> Iterator[str]:
    """Yield the extras for the other side of a check: each possible target branch and its merge bases."""
    head = find_commit(folder, os.environ.get("AUDITOR_HEAD") or "HEAD")
    names = [os.environ.get(variable) for variable in ("AUDITOR_BASE", "GITHUB_BASE_REF")]
    names.append(os.environ.get("QUEUE_BASE", "").removeprefix("refs/heads/"))
    names = [name for name in names if name] or [os.environ.get("DEFAULT_BRANCH") or "HEAD", "HEAD", "main", "master"]
    targets = set()
    for reference in (prefix + name for name in names for prefix in ("", "origin/", "refs/heads/")):
        with contextlib.suppress(subprocess.CalledProcessError):
            targets.add(find_commit(folder, reference))
    if not targets:  # the other side is unknown
        yield from SETTINGS
    commits = {head, *targets}
    for target in targets:
        commits.update(git(folder, "merge-base", "--all", target, head).decode().split())
    for commit in commits:
        for entry in git(folder, "ls-tree", "-rz", "--full-tree", commit).split(b"\0")[:-1]:
            mode, kind, blob, path = entry.decode(errors="replace").split(None, 3)
            name = path.rpartition("/")[2]
            if name not in CONFIGURATIONS or kind != "blob":
                yield from needed_by(name, b"")
            elif mode == "120000":  # a link to a file of any name
                yield from SETTINGS
            else:
                yield from needed_by(name, git(folder, "cat-file", "blob", blob))


def select_extras() -> list[str]:
    """Return the extras of the input `extras`, and those that the repository can require."""
    requested = set(os.environ.get("EXTRAS", "").replace(",", " ").split())
    if not requested <= {*EXTRAS, "all"}:
        print(f"::error title=auditor::The input extras can contain {', '.join(EXTRAS)} and all.")
        sys.exit(2)
    folder = Path(os.environ.get("CHECKED") or ".").resolve()
    top = next((path for path in (folder, *folder.parents) if (path / ".git").exists()), folder)
    needed = set(needed_by_files(top))
    if os.environ.get("COMMAND") == "check":
        try:
            needed.update(needed_by_history(top))
        except (OSError, subprocess.CalledProcessError):
            needed.update(SETTINGS)
        needed.discard("store")  # a check stores no run
    elif re.match(BUCKET, os.environ.get("AUDITOR_STORE", "")):
        needed.add("store")
    if configuration := os.environ.get("AUDITOR_CONFIG"):
        needed |= needed_by(CONFIGURATIONS[0], read_configuration(Path(configuration)))
    if os.environ.get("AUDITOR_DASK"):
        needed.update(EXTRAS)  # the packages must be those of the workers' image
    elif shutil.which("helm"):
        needed.discard("helm")
    return [extra for extra in EXTRAS if extra in needed | requested or "all" in requested]


def plan() -> None:
    """Write the outputs `extras` and `key`. Without GNU tar, which restricts the restore, the key is empty."""
    extras = select_extras()
    locks = hashlib.sha256((ROOT / "uv.lock").read_bytes() + (ROOT / ".ci/action/uv.txt").read_bytes()).hexdigest()
    key = "-".join(["auditor", platform.machine(), platform.python_version(), *extras, locks[:32]])
    tar = shutil.which("tar") if sys.platform == "linux" else None
    if not tar or b"GNU tar" not in subprocess.run([tar, "--version"], capture_output=True, check=False).stdout:
        key = ""
    print(f"Extras: {', '.join(extras) or 'none'}")
    shutil.rmtree(home() / "wheels", ignore_errors=True)
    (home() / "wheels").mkdir(parents=True)
    with Path(os.environ["GITHUB_OUTPUT"]).open("a", encoding="utf-8") as file:
        file.write(f"extras={' '.join(extras)}\nkey={key}\n")


def home() -> Path:
    """Return the folder with the environments and the wheels."""
    return Path(os.environ["RUNNER_TEMP"], "auditor")


def run(*command: str | Path) -> None:
    """Run a command away from the files of the pull request, which could configure it. Raises CalledProcessError."""
    subprocess.run([str(part) for part in command], cwd=ROOT, check=True)


def install_verified(installer: list[str | Path], requirements: Path, python: Path) -> None:
    """Install the wheels whose hashes are in `requirements`. If that fails, download them for `python` first."""
    wheels = home() / "wheels"
    options: list[str | Path] = ["--quiet", "--no-deps", "--require-hashes", "--only-binary=:all:", "-r", requirements]
    command = [str(part) for part in (*installer, *options, "--no-index", "--find-links", wheels)]
    if subprocess.run(command, cwd=ROOT, capture_output=True, check=False).returncode == 0:
        return
    print(f"Downloading the packages of {requirements.name}.", flush=True)
    downloads = home() / "downloads"
    if requirements.name == "uv.txt":
        shutil.rmtree(wheels)
    else:  # the interpreter that uv selected can be another one
        python = home() / "pip/bin/python"
        run(home() / "env/bin/python", "-I", "-m", "venv", "--clear", python.parents[1])
    run(python, "-I", "-m", "pip", "download", "--disable-pip-version-check", *options, "--dest", downloads)
    run(*installer, *options, "--no-index", "--find-links", downloads)
    shutil.copytree(downloads, wheels, dirs_exist_ok=True)


def install() -> None:
    """Create the environment `env` with the locked packages. It imports `auditor` from this checkout."""
    tools, environment, locked = home() / "uv", home() / "env", home() / "locked.txt"
    for path in (home() / "wheels").iterdir():
        if path.suffix != ".whl":  # an HTML file could contain links
            path.unlink()
    run(sys.executable, "-I", "-m", "venv", "--clear", tools)
    pip: list[str | Path] = [tools / "bin/python", "-I", "-m", "pip", "install", "--disable-pip-version-check"]
    install_verified(pip, ROOT / ".ci/action/uv.txt", tools / "bin/python")
    uv: list[str | Path] = [tools / "bin/uv", "--no-cache"]
    extras = [f"--extra={extra}" for extra in os.environ["EXTRAS"].split()]
    run(*uv, "export", "--quiet", "--frozen", "--no-emit-project", *extras, "--output-file", locked)
    run(*uv, "venv", "--quiet", "--clear", environment)
    install_verified([*uv, "pip", "install", "--python", environment], locked, environment / "bin/python")
    (packages,) = environment.glob("lib/*/site-packages")
    (packages / "auditor.pth").write_text(f"{ROOT}\n", encoding="utf-8")
    (environment / "auditor-installation").write_text("action\n", encoding="utf-8")


if __name__ == "__main__":
    {"plan": plan, "install": install}[sys.argv[1]]()
