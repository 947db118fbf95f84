"""Read the root, the remote and the default branch of a repository from the files in `.git`, without running git.

Programs and included files that the configuration names are ignored.
"""

import re
from pathlib import Path
from typing import TYPE_CHECKING

from msgspec import Struct

from auditor.readers.git.remotes import has_unknown_alias, remote_name
from auditor.readers.text import files
from auditor.readers.text.files import Unreadable, git_root
from auditor.readers.text.text_cache import cache_by_text

if TYPE_CHECKING:
    from auditor.readers.git.references import References

__all__ = ["GitInfo", "find_common_folder", "find_git_folder", "git_info", "git_root", "parse_config", "read_text"]

_MAX_SMALL_FILE, _MAX_CONFIG = 4096, 1024 * 1024
_SPACE = re.compile(r"[ \t\n]*")
_SECTION = re.compile(r'\[([A-Za-z0-9.-]+)(?:[ \t]+"((?:[^"\\\n]|\\[^\n])*)")?\]')
_KEY = re.compile(r"([A-Za-z][A-Za-z0-9-]*)[ \t]*(?:(=)|(?=\n|\Z))")
_PLAIN_VALUE = re.compile(r'[^\\"#;\n]*+(?=\n|\Z)')
_ESCAPE = re.compile(r"\\(.)")
_ESCAPES = {"n": "\n", "t": "\t", "b": "\b", '"': '"', "\\": "\\", "\n": ""}


UNKNOWN_HINT = "To accept the unknown results, use `allow_unknown` in auditor.yaml."
REFTABLE = "the repository uses the reftable format, which is not supported"
REFTABLE_HINT = "Run `git refs migrate --ref-format=files` in this clone (git 2.46 or later)."


def read_settings(common: Path) -> list[tuple[str, str, str]]:
    """Return the configuration of a repository. Raises Unreadable, also if its storage format is not supported."""
    settings = parse_config(read_text(common / "config", _MAX_CONFIG)) if (common / "config").is_file() else []
    for section, key, value in settings:
        if section == "extensions" and key == "refstorage" and value != "files":
            raise Unreadable(REFTABLE, REFTABLE_HINT)
        if section == "extensions" and key == "objectformat" and value != "sha1":
            reason = f"the repository uses the object format {value}, which is not supported"
            raise Unreadable(reason, UNKNOWN_HINT, "declaration")
    return settings


class GitInfo(Struct, frozen=True):
    """Remote and default branch of a repository."""

    remote: str | None
    """`host/owner/name`. "" if there is no remote, None if it could not be read."""
    branch: str | None
    """The default branch. "" if it is unknown, None if it could not be read."""
    reasons: dict[str, str]
    """Field -> why it could not be read."""
    hint: str = ""
    """What to do if the files are readable, but their format is not supported."""
    has_alias: bool = False
    """Whether the host in `remote` is an SSH alias whose server is unknown."""

    @property
    def error(self) -> str:
        """All reasons as one text, or ""."""
        return "; ".join(dict.fromkeys(self.reasons.values()))


def git_info(root: Path) -> GitInfo:
    """Return the remote and default branch of the work tree `root`, which `git_root` returned. Never raises."""
    try:
        shared_folder = find_common_folder(find_git_folder(root))
    except Unreadable as error:
        return GitInfo(None, None, {"remote": error.reason, "default_branch": error.reason})
    reasons: dict[str, str] = {}
    settings: list[tuple[str, str, str]] = []
    try:
        settings = parse_config(read_text(shared_folder / "config", _MAX_CONFIG))
    except Unreadable as error:
        reasons["remote"] = f".git/config: {error.reason}"
    url = _find_url(settings)
    remote = None if reasons else remote_name(url, is_own=True)
    if any("\ufffd" in value or "\ufffd" in section for section, key, value in settings if key in {"url", "insteadof"}):
        remote = None
        reasons["remote"] = ".git/config: the remote is not UTF-8 text"
    branch: str | None = None
    hint = ""
    try:
        branch = _find_default_branch(open_references(root), settings)
    except Unreadable as error:
        reasons["default_branch"], hint = error.reason, error.hint
    return GitInfo(remote, branch, reasons, hint, has_unknown_alias(url))


def read_text(path: Path | str, limit: int) -> str:
    return files.read(path, limit=limit).decode("utf-8", errors="replace")


def find_git_folder(root: Path) -> Path:
    """Return `.git`, or the folder that the `.git` file of a worktree or submodule refers to (gitrepository-layout,
    "gitfile")."""
    git = root / ".git"
    if git.is_dir():
        return git
    text = read_text(git, _MAX_SMALL_FILE).strip()
    if not text.startswith("gitdir:") or "\n" in text or "\0" in text:
        raise Unreadable(".git is neither a folder nor a reference to one")
    folder = root / text.removeprefix("gitdir:").strip()
    if not (folder / "HEAD").is_file():
        raise Unreadable("the folder that .git refers to does not exist")
    return folder


def find_common_folder(git_folder: Path) -> Path:
    """Return the folder with the configuration and branches, which a worktree shares with its main repository."""
    if not (git_folder / "commondir").is_file():
        return git_folder
    text = read_text(git_folder / "commondir", _MAX_SMALL_FILE).strip()
    if not text or "\n" in text or "\0" in text:
        raise Unreadable("`commondir` does not refer to a folder")
    return git_folder / text


def open_references(root: Path) -> References:
    """Return the references of the work tree `root`. Raises Unreadable."""
    from auditor.readers.git.references import References

    git_folder = find_git_folder(root)
    return References(find_common_folder(git_folder), git_folder)


def parse_config(text: str) -> list[tuple[str, str, str]]:
    """Return (section, key, value) for each setting of a git configuration file, with sections such as `remote.origin`.

    Includes are ignored. Raises Unreadable with the line for invalid syntax (git-config, "Syntax"), as git does,
    because all settings are uncertain then. dulwich's parser differs from git: it accepts some invalid lines, and loses
    the line after a comment that follows a value and ends with a backslash.
    """
    return list(_parse_config(text))


@cache_by_text
def _parse_config(text: str) -> list[tuple[str, str, str]]:
    settings: list[tuple[str, str, str]] = []
    text = text.removeprefix("\ufeff").replace("\r\n", "\n")
    section, position = "", 0
    while (start := _SPACE.match(text, position)) and start.end() < len(text):
        position = start.end()
        if text[position] in "#;":
            position = _find_line_end(text, position)
        elif head := _SECTION.match(text, position):
            section = head[1].lower() + ("." + _ESCAPE.sub(r"\1", head[2]) if head[2] is not None else "")
            position = head.end()
        elif key := _KEY.match(text, position):
            value, position = _parse_value(text, key.end()) if key[2] else ("true", key.end())
            settings.append((section, key[1].lower(), value))
        else:
            raise _syntax_error(text, position)
    return settings


def _syntax_error(text: str, position: int) -> Unreadable:
    return Unreadable(f"line {text.count(chr(10), 0, position) + 1} is invalid")


def _find_line_end(text: str, position: int) -> int:
    """Return the end of the current line."""
    end = text.find("\n", position)
    return len(text) if end < 0 else end


def _parse_value(text: str, position: int) -> tuple[str, int]:
    """Return a value without quotes and comments, and the position after it. Raises Unreadable."""
    if plain := _PLAIN_VALUE.match(text, position):
        return plain[0].strip(), plain.end()
    out: list[str] = []
    quoted, start = False, position
    while position < len(text) and text[position] != "\n":
        character = text[position]
        if character == "\\":
            position += 1
            escaped = _ESCAPES.get(text[position : position + 1])
            if escaped is None:
                raise _syntax_error(text, start)
            out.append(escaped)
        elif character == '"':
            quoted = not quoted
        elif character in "#;" and not quoted:
            position = _find_line_end(text, position)
            break
        else:
            out.append(character)
        position += 1
    if quoted:
        raise _syntax_error(text, start)
    return "".join(out).strip(), position


def _find_url(settings: list[tuple[str, str, str]]) -> str:
    """Return the URL of the remote `origin`, or of the only remote."""
    urls: dict[str, str] = {}
    rewrites: list[tuple[str, str]] = []
    for section, key, value in settings:
        if section.startswith("remote.") and key == "url":
            urls.setdefault(section.removeprefix("remote."), value)
        elif section.startswith("url.") and key == "insteadof" and value:
            rewrites.append((value, section.removeprefix("url.")))
    url = urls.get("origin", next(iter(urls.values())) if len(urls) == 1 else "")
    matches = [(short, base) for short, base in rewrites if url.startswith(short)]
    if matches:
        short, base = max(matches, key=lambda pair: len(pair[0]))
        url = base + url.removeprefix(short)
    return url


def _find_default_branch(references: References, settings: list[tuple[str, str, str]]) -> str:
    """Return the branch that HEAD of the remote refers to, or "" if it is unknown.

    If the clone does not contain it: `main` or `master`, if exactly one of them exists; then `init.defaultBranch`; and
    without a remote, the current branch.
    """
    remote_head = references.read_target("refs/remotes/origin/HEAD").removeprefix("refs/remotes/origin/")
    if remote_head:
        return remote_head
    if any(section == "extensions" and key == "refstorage" and value != "files" for section, key, value in settings):
        raise Unreadable(REFTABLE, REFTABLE_HINT)
    configured = [value for section, key, value in settings if section == "init" and key == "defaultbranch"][-1:]
    branches = references.list_branches()
    common_names = [name for name in ("main", "master") if name in branches]
    if len(common_names) == 1:
        return common_names[0]
    if configured and configured[0] in branches:
        return configured[0]
    current = references.read_target("HEAD").removeprefix("refs/heads/")
    if remote_name(_find_url(settings)) or current not in branches:
        return ""  # CI runners check out a single branch; and before the first commit, there is no branch
    return current
