"""Record programs that build images without the `docker` command."""

from __future__ import annotations

from msgspec.structs import replace

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.images import UNNAMED_IMAGE, record_builds
from auditor.analysis.tools.hooks.docker import images
from auditor.readers.shell.state import Command
from auditor.words import clip

_BUILDERS = frozenset({"chartpress", "devcontainer", "earthly", "jupyter-repo2docker", "repo2docker"})


def build_like_docker(command: Command, context: JobContext) -> None:
    """Record `depot build` and `buildctl build`, which name and push images with the options of `docker buildx`."""
    verb = next((word for word in command.words[1:] if word in {"bake", "build"}), "")
    if verb:
        words = ["docker", "buildx", *command.words[command.words.index(verb) :]]
        images.docker(replace(command, words=words), context)
    else:
        context.add_unknown_command(clip(" ".join(command.words)), command.at)


def record_unknown_push(command: Command, context: JobContext) -> None:
    """Record the image of a builder with `--push` after a login at a registry. Other programs may push to Git instead."""
    if command.name == "docker-compose" and not {"push", "--push"}.isdisjoint(command.words):
        images.docker(replace(command, words=["docker", "compose", *command.words[1:]]), context)
        return
    has_login = any(login.target == "registry" for login in context.actions.logins)
    if has_login and "--push" in command.words and "--dry-run" not in command.words and not context.actions.builds:
        if command.name not in _BUILDERS:
            context.actions.possible_pushes.append(command.at)
            return
        has_commit = command.name == "chartpress" and not any(word.startswith("--tag") for word in command.words)
        record_builds(command, [UNNAMED_IMAGE + ":{{sha}}"] if has_commit else [], context, pushes=True)
