"""Determine which parts of a repository can name tables and columns."""

import re

from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "usage.yaml")
_SUFFIXES = _LISTS.words("code_suffixes")
EXCLUDED_FOLDERS = frozenset({"node_modules", "vendor", "third_party", "dist", "build", ".git"})
_SETTINGS = re.compile(
    "|".join(re.escape(name).replace(r"\*", "[^/]*") for name in sorted(_LISTS.words("settings_files")))
)
_TRANSLATION_FOLDERS = _LISTS.words("translation_folders")
_DATA = frozenset({"json", "yml", "yaml", "properties", "xml", "ini", "toml"})
_LANGUAGE = re.compile(r"(?:[\w-]+\.)?(?!(?:db|go|io|js|py|rb|ui)\Z)[a-z]{2}(?:[_-][A-Za-z]{2,4}){0,2}")
_TRANSLATION = re.compile(
    r"(?:.*/)?(?:messages?|strings|translations?)(?:[_-][A-Za-z_-]+)?\.(?:properties|json|xml|ya?ml)"
)
_RESOURCE = re.compile(r"apiVersion:.*^kind:|^kind:.*^apiVersion:", re.MULTILINE | re.DOTALL)
_SQL = re.compile(
    r"\b(?:SELECT\b[^;]{1,2000}?\bFROM|INSERT\s+INTO|UPDATE\s+\S+\s+SET|DELETE\s+FROM|MERGE\s+INTO|COPY\s+\S+)\b[^;]{0,2000}",
    re.IGNORECASE,
)
_COMMENTS = {
    **dict.fromkeys(("bash", "ex", "exs", "pl", "py", "rake", "rb", "sh", "toml", "yaml", "yml"), "#(?![{$])"),
    **dict.fromkeys(("cs", "go", "java", "js", "jsx", "kt", "php", "rs", "scala", "ts", "tsx"), "//"),
    "sql": "--",
}
"""Suffix -> the beginning of a comment. `#{` inserts a value into a text."""


def is_code(path: str) -> bool:
    """Return whether a file can use the database, by its path."""
    *folders, name = path.split("/")
    if any(folder.startswith(".") for folder in folders) or not EXCLUDED_FOLDERS.isdisjoint(folders):
        return False  # settings of tools, such as .github and .gocdnext, and code of other projects
    return name.rpartition(".")[2].lower() in _SUFFIXES and not is_translation(path)


def is_translation(path: str) -> bool:
    """Return whether a file contains texts of the user interface in one language."""
    *folders, name = path.split("/")
    stem, _, suffix = name.rpartition(".")
    if _TRANSLATION.fullmatch(path) is not None:
        return True
    if _TRANSLATION_FOLDERS.isdisjoint(folder.lower() for folder in folders):
        return False
    return suffix in _DATA or _LANGUAGE.fullmatch(stem) is not None or _LANGUAGE.fullmatch(folders[-1]) is not None


def code_in(path: str, text: str) -> str:
    """Return the part of a file that can use the database. For settings and Kubernetes resources, these are only SQL
    statements. Lines that contain only a comment are left out."""
    name = path.rpartition("/")[2]
    resource = name.endswith((".yaml", ".yml")) and _RESOURCE.search(text, 0, 64 * 1024) is not None
    if resource or _SETTINGS.fullmatch(name) is not None:
        return "\n".join(_SQL.findall(text))
    comment = _COMMENTS.get(name.rpartition(".")[2].lower())
    return re.sub(rf"(?m)^[ \t]*{comment}.*", "", text) if comment else text
