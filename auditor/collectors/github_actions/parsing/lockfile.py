"""Read `.github/workflows/actions.lock`, which pins the actions of workflows to commits.

It covers only the workflows that it lists. It does not pin called workflows.
"""

from collections.abc import Mapping

from msgspec import Struct

from auditor.readers.text.document import Document
from auditor.readers.text.files import Unreadable
from auditor.readers.text.yaml import TextError, parse

NAME = "actions.lock"


class Lockfile(Struct, frozen=True):
    """The content of a lockfile."""

    workflows: dict[str, list[str]]
    """Path of a workflow -> the references of its actions."""
    commits: dict[str, str]
    """Reference of an action -> its full commit SHA."""

    def locked_actions(self, path: str) -> Mapping[str, str]:
        """Return the commits of the actions of a workflow by `lock_key`. It is empty for a workflow that is not listed."""
        return {lock_key(uses): self.commits[uses] for uses in self.workflows.get(path, []) if uses in self.commits}


def parse_lockfile(document: Document) -> Lockfile:
    """Parse a lockfile. Raises Unreadable if it is not valid YAML."""
    try:
        root = next(iter(parse(document.data)), None)
    except TextError as error:
        raise Unreadable(f"not valid YAML (line {error.line}): {error.message}") from None
    if root is None:
        return Lockfile({}, {})
    workflows = {path: [uses.text for uses in node.children()] for path, node in root.pairs("workflows")}
    commits = {uses: node.raw_text_at("commit") for uses, node in root.pairs("dependencies")}
    return Lockfile(workflows, {uses: commit.rpartition("-")[2] for uses, commit in commits.items() if commit})


def lock_key(uses: str) -> str:
    """Return the reference to an action as the lockfile contains it: in lowercase and without folders.
    `GitHub/codeql-action/init@v4` has the commit of `github/codeql-action@v4`."""
    name, _, reference = uses.partition("@")
    return f"{'/'.join(name.split('/')[:2]).lower()}@{reference}"
