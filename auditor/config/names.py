"""Expand the globs in `auditor.yaml`, and reject the names that nothing can have. Such a name would silently leave a
part of production out."""

import re
from collections.abc import Callable, Iterable, Iterator
from itertools import islice

from auditor.readers.text.decode import Mismatch
from auditor.readers.text.images import split
from auditor.readers.text.yaml import Node

_WILDCARDS = re.compile(r"\[[^\]]+\]|[*?]")
_MAX_NAMESPACE = 63
MAX_ALTERNATIVES = 100
_BRACES = re.compile(r"\{([^{}]*)\}")


def _correct_namespace(name: str) -> str:
    return re.sub(r"[^a-z0-9-]+", "-", name.lower()).strip("-")[:_MAX_NAMESPACE]


def _correct_image(name: str) -> str:
    """Only the tag of an image can have capital letters."""
    reference = re.sub(r"^\w+://|\s", "", name)
    path = split(reference)[0]
    return re.sub(r"/+", "/", path.lower()).strip("/") + reference.removeprefix(path)


def _correct_secret(name: str) -> str:
    return re.sub(r"\W+", "_", name.strip("${} ").removeprefix("secrets."), flags=re.ASCII)


def _correct_repository(name: str) -> str:
    return re.sub(r"^(?:\w+://[^/]+/|git@[^:]+:|github\.com/)", "", name.strip()).strip("/").removesuffix(".git")


def _correct_branch(name: str) -> str:
    return re.sub(r"[\s:~^\\]+", "-", name.strip().removeprefix("refs/heads/"))


def _correct_account(name: str) -> str:
    return name.strip().removeprefix("@")


_KINDS: dict[str, tuple[str, Callable[[str], str]]] = {
    "branches": ("a branch", _correct_branch),
    "clusters": ("a cluster", str.strip),
    "environments": ("an environment", str.strip),
    "images": ("an image", _correct_image),
    "machine_accounts": ("an account", _correct_account),
    "namespaces": ("a namespace", _correct_namespace),
    "repositories": ("a repository", _correct_repository),
    "secrets": ("a secret", _correct_secret),
}
"""Key of a list -> what it names, and a function that returns the closest valid name. It keeps each valid name."""


def check_scope_names(document: Node) -> None:
    """Raise Mismatch for the first entry below `scope` that can match nothing."""
    for path in (("scope",), ("scope", "production"), ("scope", "stage")):
        for key in _KINDS:
            for item in document.children(*path, key):
                for pattern in expand_globs([item.text], key, item):
                    check_name(pattern, key, ".".join([*path, key]), item)


def check_name(pattern: str, key: str, setting: str, node: Node) -> None:
    """Raise Mismatch if a name or glob in the list `key` can match nothing. `setting`: its place, for the message."""
    noun, correct = _KINDS[key]
    example = _WILDCARDS.sub("a", pattern)  # a wildcard stands for a valid character
    is_list = "," in example and key != "environments"  # the name of an environment can have a comma
    if example and not is_list and correct(example) == example:
        return
    closest = ", ".join(correct_names([pattern], key))
    hint = f"Did you mean `{closest}`?" if closest else "Write a name, or remove the entry."
    if is_list:
        hint = f"Write each name as an entry of its own: `[{closest}]`."
    raise Mismatch(f"{setting}: `{pattern}` cannot be the name of {noun}", node, hint)


def correct_names(patterns: Iterable[str], key: str) -> list[str]:
    """Return the closest valid names or globs for the list `key`."""
    parts = (part for pattern in patterns for part in pattern.split(","))
    return list(dict.fromkeys(filter(None, (_correct_glob(part, _KINDS[key][1]) for part in parts))))


def _correct_glob(pattern: str, correct: Callable[[str], str]) -> str:
    """Return the closest valid glob. A word that no correction changes protects each wildcard."""
    wildcards = iter(_WILDCARDS.findall(pattern))
    return re.sub("0w0", lambda _: next(wildcards, ""), correct(_WILDCARDS.sub("0w0", pattern)))


def expand_globs(patterns: Iterable[str], key: str, node: Node) -> list[str]:
    """Return two globs for `prod-{eu,us}`, because some comparisons do not support alternatives. Raises Mismatch at
    `node` if a pattern has too many."""
    alternatives = [list(islice(_expand_braces(pattern), MAX_ALTERNATIVES + 1)) for pattern in patterns]
    if any(len(names) > MAX_ALTERNATIVES for names in alternatives):
        message = f"a pattern in `{key}` has more than {MAX_ALTERNATIVES} alternatives"
        raise Mismatch(message, node, "Use `*` instead of `{...}`.")
    return list(dict.fromkeys(name for names in alternatives for name in names))


def _expand_braces(pattern: str) -> Iterator[str]:
    braces = _BRACES.search(pattern)
    if braces is None:
        yield pattern
        return
    for choice in braces[1].split(","):
        yield from _expand_braces(pattern[: braces.start()] + choice + pattern[braces.end() :])
