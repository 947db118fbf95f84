"""Serve the public actions that the workflows of a team use."""

import re

from tests.journeys.clone import Clone
from tests.servers.github import history
from tests.servers.github.world import Commit, World

_ACTION = b"name: x\ndescription: x\nruns: {using: node20, main: dist/index.js}\n"


def publish(world: World, name: str, ref: str) -> str:
    """Serve a public JavaScript action at a tag or commit, and return the commit of its tags."""
    repository = world.repositories.get(name) or history.repository(world, name, {"action.yml": _ACTION}, private=False)
    head = repository.branches["main"]
    if re.fullmatch("[0-9a-f]{40}", ref):
        repository.commits.setdefault(ref, Commit(ref, (), repository.commits[head].files, "x", world.now, None))
    else:
        repository.tags[ref] = head
    return head


def publish_used(clone: Clone) -> None:
    """Serve each action of another owner that the workflows of a clone use."""
    for path in clone.folder.glob(".github/workflows/*.yml"):
        for name, ref in re.findall(r"uses: ([\w-]+/[\w.-]+)@(\S+)", path.read_text()):
            if not name.startswith(f"{clone.remote.owner}/"):
                publish(clone.world, name, ref)
