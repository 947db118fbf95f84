"""What a situation leaves behind in Git and in its clusters, as a file in fixtures/deliveries."""

import json
import subprocess
from pathlib import Path
from typing import Any, NamedTuple

from tests import auditing
from tests.helpers.repositories import git

FOLDER = auditing.FIXTURES / "deliveries"
HOST = "http://git.invalid"
"""The controllers reach this host through their proxy, so that no port is part of a recording."""
REMOTE = f"{HOST}/my-org/shop"


class Recording(NamedTuple):
    """`history`: the output of `git fast-export`. `clusters`: context -> its objects."""

    time: str
    history: str
    clusters: dict[str, list[dict[str, Any]]]

    @property
    def options(self) -> list[str]:
        return [f"--context={name}" for name in self.clusters]

    def check_out(self, folder: Path) -> Path:
        """Return a new clone in `folder`, with the recorded commit hashes."""
        origin, clone = folder / "origin.git", folder / "shop"
        git(folder, "init", "-q", "--bare", "-b", "main", str(origin))
        subprocess.run(["git", "fast-import", "--quiet"], cwd=origin, input=self.history.encode(), check=True)
        git(folder, "clone", "-q", str(origin), str(clone))
        git(clone, "remote", "set-url", "origin", REMOTE)
        return clone

    def save(self, name: str) -> None:
        """Write one line for the time and the history, and one for each object."""
        lines = [{"time": self.time, "history": self.history}]
        lines += [{"context": context, "object": each} for context, found in self.clusters.items() for each in found]
        text = "".join(json.dumps(line, separators=(",", ":")) + "\n" for line in lines)
        (FOLDER / f"{name}.jsonl").write_text(text, encoding="utf-8")


def load(name: str) -> Recording:
    first, *lines = map(json.loads, (FOLDER / f"{name}.jsonl").read_text(encoding="utf-8").splitlines())
    clusters: dict[str, list[dict[str, Any]]] = {}
    for line in lines:
        clusters.setdefault(line["context"], []).append(line["object"])
    return Recording(first["time"], first["history"], clusters)
