"""Git as tests use it, whatever the machine has configured."""

import subprocess
from pathlib import Path

_SETTINGS = ("user.name=a", "user.email=a@example.com", "commit.gpgsign=false")


def git(folder: Path, *arguments: str) -> str:
    """What it prints; an error fails the test."""
    settings = [word for setting in _SETTINGS for word in ("-c", setting)]
    return subprocess.run(["git", *settings, *arguments], cwd=folder, check=True, capture_output=True, text=True).stdout
