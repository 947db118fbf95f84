"""Hints that add an optional package in the way in which `auditor` was installed.

No hint installs `auditor` by its name, because a package index can contain another project with this name. Each hint
keeps the installed extras. A command can contain local paths, so evidence and reports contain only `stored_hint`.
"""

import os
import shlex
import sys
from collections.abc import Iterable, Iterator
from importlib.util import find_spec
from pathlib import Path

EXTRAS = {
    "dask": ("distributed", "distributed>=2025.1"),
    "helm": ("helm_python", "helm-python-sdk==0.2.2"),
    "keyless": ("sigstore", "sigstore>=4.5"),
    "kubernetes": ("kubernetes", "kubernetes>=37.0.3"),
    "store": ("obstore", "obstore>=0.12"),
}
"""The module and the requirement of each extra in pyproject.toml."""
MARKER = "auditor-installation"
"""File in the virtual environment of the GitHub Action or the container image. It contains `action` or `image`."""
HELM_PROGRAM = "Install the official `helm` program (https://helm.sh/docs/intro/install/)"


def is_installed(extra: str) -> bool:
    """Return whether the package of an extra is installed."""
    try:
        return find_spec(EXTRAS[extra][0]) is not None
    except ImportError, ValueError:
        return False


def stored_hint(extra: str) -> str:
    """Return the hint for a gap, which is the same for every installation."""
    start = f"{HELM_PROGRAM}, or" if extra == "helm" else "Install"
    return f"{start} the extra `{extra}`. `auditor doctor` prints the command."


def local_hints(hints: Iterable[str]) -> Iterator[str]:
    """Yield `extra_hint` for each extra that is missing here and that the hints of gaps name."""
    distinct = set(hints)
    for extra in EXTRAS:
        if any(stored_hint(extra) in hint for hint in distinct) and not is_installed(extra):
            yield extra_hint(extra)


def extra_hint(extra: str) -> str:
    """Return how to add an extra to this installation."""
    extras = [name for name in EXTRAS if name == extra or is_installed(name)]
    if (marker := _read(MARKER)) == "action":
        step = f"add `{extra}` to the input `extras` of the action"
    elif marker == "image":
        options = " ".join(f"--extra={name}" for name in extras)
        step = f"build the image with `--build-arg EXTRAS={shlex.quote(options)}`"
    elif command := _uv_tool_command(extras):
        step = f"run `{command}`"
    else:
        step = _add_package(EXTRAS[extra][1])
    if extra == "helm":
        return f"{HELM_PROGRAM} to evaluate charts. To use the extra `helm` instead, {step}."
    return f"To install the extra `{extra}`, {step}."


def package_hint(requirement: str, *, reinstall: bool = False) -> str:
    """Return how to install a package that is in no extra. The hint has no full stop."""
    if _read(MARKER):
        return f"Install `auditor` and `{requirement}` with `uv tool` or `pipx`, instead of using the action or image"
    step = f"run `{_pip_command('--force-reinstall', requirement)}`" if reinstall else _add_package(requirement)
    return step[0].upper() + step[1:]


def _add_package(requirement: str) -> str:
    """Return the instruction that adds one package and changes nothing else."""
    prefix = Path(sys.prefix)
    if any((folder / "CACHEDIR.TAG").is_file() for folder in prefix.parents[:2]):  # an environment in a cache
        return f"add `--with {shlex.quote(requirement)}` after `uvx` or `pipx run`"
    if not _read("pipx_metadata.json"):
        return f"run `{_pip_command(requirement)}`"
    home = prefix.parents[1]
    is_global = home == Path(os.environ.get("PIPX_GLOBAL_HOME", "/opt/pipx")) != Path(os.environ.get("PIPX_HOME", ""))
    return f"run `{shlex.join(['pipx', 'inject', *['--global'] * is_global, prefix.name, requirement])}`"


def _pip_command(*arguments: str) -> str:
    """Return the command that installs packages for this interpreter. Environments of uv do not contain pip."""
    if "\nuv = " in _read("pyvenv.cfg") and find_spec("pip") is None:
        return shlex.join(["uv", "pip", "install", "--python", sys.executable, *arguments])
    return shlex.join([sys.executable, "-m", "pip", "install", *arguments])


def _uv_tool_command(extras: list[str]) -> str:
    """Return the `uv tool install` command with these extras, so that an upgrade keeps them. Return "" if `auditor` is
    no tool of uv, or if the command would lose a part of the installation, such as another package or an index."""
    import json
    import tomllib
    from importlib import metadata
    from urllib.parse import unquote, urlsplit

    try:
        tool = tomllib.loads(_read("uv-receipt.toml"))["tool"]
        origin = json.loads(metadata.distribution("auditor").read_text("direct_url.json") or "")
        source, url = origin["url"], urlsplit(origin["url"])
        if "vcs_info" in origin:  # the same commit: a hint must not upgrade `auditor`
            source = f"git+{source}@{origin['vcs_info']['commit_id']}"
        is_plain = len(tool["requirements"]) == 1 and tool.keys() <= {"requirements", "entrypoints", "python"}
    except ImportError, KeyError, TypeError, ValueError:
        return ""
    may_have_secret = url.query or url.netloc.rpartition("@")[0] not in {"", "git"}
    is_gone = url.scheme == "file" and not Path(unquote(url.path)).exists()
    if not is_plain or may_have_secret or is_gone or "subdirectory" in origin:
        return ""
    options = ["--python", tool["python"]] if "python" in tool else []
    options += ["--editable"] * bool(origin.get("dir_info", {}).get("editable"))
    return shlex.join(["uv", "tool", "install", *options, f"auditor[{','.join(extras)}] @ {source}"])


def _read(name: str) -> str:
    """Return the text of a file in the virtual environment, or ""."""
    try:
        return Path(sys.prefix, name).read_text(encoding="utf-8").strip()
    except OSError, ValueError:
        return ""
