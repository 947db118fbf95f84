"""Record published packages and charts, and the build cache that a job shares. Published images are recorded
elsewhere."""

import re
from typing import Literal

from msgspec import UNSET

from auditor.analysis.steps.context import JobContext, remove_marks
from auditor.analysis.steps.inputs.packages import list_own_packages
from auditor.model.facts.actions import Upload
from auditor.model.place import At
from auditor.readers.shell.state import Command
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "uploading.yaml")

_GOALS = {
    **dict.fromkeys(("mvn", "mvnw"), re.compile(r"deploy|.*:(?:deploy|deploy-file|perform|publish)")),
    **dict.fromkeys(
        ("gradle", "gradlew"),
        re.compile(r"(?:.*:)?(?:publish(?!.*ToMavenLocal).*|uploadArchives|artifactoryPublish)"),
    ),
    "fastlane": re.compile(r"beta|deliver|internal|pilot|supply|\w*(?:store|testflight)"),
    "sbt": re.compile(r"(?:.*/)?publish(?:Signed)?"),
}
_PACKAGES, _CHARTS = _LISTS.words("package_commands"), _LISTS.words("chart_commands")
_PROGRAMS = frozenset({*_GOALS, *(phrase.partition(" ")[0] for phrase in _PACKAGES | _CHARTS)})
_DRY_RUNS = _LISTS.words("dry_run_options")
_OPTION = re.compile(r"([a-z_]+)=([^,]*)")
_STATEMENT = re.compile(r"(?m)(?:^|[;{])[ \t&]*([A-Za-z][^;{}\n]*)")
_STORES = frozenset({"registry", "s3", "azblob", "gcs"})


def record_upload(
    context: JobContext, kind: Literal["package", "chart", "layers"], tool: str, name: str, at: At
) -> None:
    """Record an upload once."""
    packages = list(list_own_packages(context)) if kind == "package" else []
    upload = Upload(what=kind, tool=tool, name=remove_marks(name)[:200], packages=packages or UNSET, at=at)
    if upload not in context.actions.uploads:
        context.actions.uploads.append(upload)


def record_package_upload(command: Command, context: JobContext, arguments: list[str] | None = None) -> None:
    """Record a command that publishes a package or a chart. Other commands are ignored. `arguments`: its arguments
    without the options that precede the subcommand."""
    if command.name in {"release-it", "semantic-release"} and _DRY_RUNS.isdisjoint(command.words):
        record_release_upload(command.name, command.at, context)
    if command.name not in _PROGRAMS or not _DRY_RUNS.isdisjoint(command.words[1:]):
        return
    plain = [word for word in arguments or command.words[1:] if not word.startswith("-")]
    goal = _GOALS.get(command.name)
    if _starts_with_any([command.name, *plain], _PACKAGES) or (goal is not None and any(map(goal.fullmatch, plain))):
        record_upload(context, "package", command.name, "", command.at)
    elif _starts_with_any([command.name, *plain], _CHARTS):
        record_upload(context, "chart", command.name, "", command.at)


def record_powershell_uploads(script: str, at: At, context: JobContext) -> None:
    """Record the lines of a PowerShell script that publish a package."""
    for name, *words in (line.split() for line in _STATEMENT.findall(script)):
        name = name.lower().removesuffix(".exe")  # noqa: PLW2901
        is_upload = _starts_with_any([name, *words], _PACKAGES) or name in {"publish-module", "publish-psresource"}
        if is_upload and not _DRY_RUNS & set(words):
            record_upload(context, "package", name, "", at)


def record_release_upload(tool: str, at: At, context: JobContext) -> None:
    """Record the package of a release tool that publishes to npm by default, if it receives a token for npm."""
    if {"NODE_AUTH_TOKEN", "NPM_TOKEN"} & context.variables.keys():
        record_upload(context, "package", tool, "", at)


def _starts_with_any(words: list[str], phrases: frozenset[str]) -> bool:
    return any(words[: phrase.count(" ") + 1] == phrase.split() for phrase in phrases)


def record_cache_export(context: JobContext, target: str, tool: str, at: At) -> None:
    """Record the registry or bucket in `--cache-to TARGET`, such as `type=registry,ref=NAME`. A local cache, or one
    in the image, is not an upload. Neither is the cache of GitHub Actions, in which each pull request has its own scope."""
    options = dict(_OPTION.findall(target))
    kind = options.get("type", "" if options else "registry")
    if target and kind in _STORES:
        record_upload(
            context, "layers", tool, options.get("ref") or options.get("bucket") or (target if not options else ""), at
        )
