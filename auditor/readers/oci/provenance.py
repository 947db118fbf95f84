"""Read SLSA provenance: the builder, the source repository and its commits.

The specification leaves it to each build system in which field it names the source repository.
"""

import re
from collections.abc import Iterator
from typing import Any

from msgspec import Struct

from auditor.readers.git.remotes import remote_name
from auditor.readers.oci.models import PredicateContent
from auditor.readers.oci.strict_json import InvalidContent, decode_base64, get_list, get_text, get_value, parse_json

_TYPE = re.compile(r"https://slsa\.dev/provenance/v(?:(1)(?:\.\d+)?|0\.2)")
"""Predicate type. Group 1 is empty for version 0.2."""
_SOURCE_PARAMETERS = (
    ("source",),  # GitLab
    ("source", "uri"),  # generators for GitHub
    ("sourceToBuild", "repository"),  # Google Cloud Build, if it differs from `buildConfigSource`
    ("target", "repository"),  # Jenkins, if it differs from `workflow`
    ("workflow", "repository"),  # GitHub, Jenkins
    ("buildConfigSource", "repository"),  # Google Cloud Build
    ("configSource", "uri"),  # BuildKit
    ("repository",),  # the example in the specification
    ("repository", "uri"),
)
"""Paths of the source repository in the build parameters, the most specific first."""
_SOURCE_CODE = "inputs/result"
"""The name of dependencies with source code in provenance of Tekton Chains. The others are definitions of pipelines."""
_URL = re.compile(r"([a-z][a-z0-9+.-]*://[^/]*/|[^/:]+:(?!\d+/)|[^/]+/)(.*)", re.IGNORECASE | re.DOTALL)
"""The part of a repository URL before its path, and the path: `https://HOST/`, `USER@HOST:` or `HOST/`."""
_PACKAGE_URL = re.compile(r"pkg:(github|gitlab|bitbucket)/(.+)")
_HOSTS = {"github": "github.com", "gitlab": "gitlab.com", "bitbucket": "bitbucket.org"}
"""Type of a package URL -> host of its repositories."""
_SHORT_COMMIT, _LONG_COMMIT = re.compile(r"[0-9a-f]{40}"), re.compile(r"[0-9a-f]{64}")


def is_provenance(predicate_type: str) -> bool:
    """Return whether this is the type of SLSA provenance in a supported version."""
    return _TYPE.fullmatch(predicate_type) is not None


def read_provenance(predicate_type: str, predicate: Any) -> PredicateContent:
    """Read SLSA provenance of version 1 or 0.2."""
    match = _TYPE.fullmatch(predicate_type)
    content = _read_version_1(_to_camel_case(predicate)) if match and match[1] else _read_version_0(predicate)
    missing = {
        "the builder (builder.id)": content.builder,
        "the build type (buildType)": content.build_type,
        "the source repository": content.source,
        "the commit (resolvedDependencies or materials)": content.commits,
    }
    content.problems += [f"it does not specify {field}" for field, value in missing.items() if not value]
    return content


def _to_camel_case(predicate: Any) -> Any:
    """Rename the fields that Witness writes in the spelling of Protocol Buffers (`build_definition`)."""
    if not isinstance(predicate, dict) or "build_definition" not in predicate:
        return predicate
    details = get_value(predicate, "run_details")
    return {
        "buildDefinition": _rename_keys(predicate["build_definition"]),
        "runDetails": _rename_keys(details) | {"metadata": _rename_keys(get_value(details, "metadata"))},
    }


def _rename_keys(value: Any) -> dict[str, Any]:
    if not isinstance(value, dict):
        return {}
    return {re.sub(r"_(\w)", lambda match: match[1].upper(), key): item for key, item in value.items()}


def _read_version_1(predicate: Any) -> PredicateContent:
    definition, details = get_value(predicate, "buildDefinition"), get_value(predicate, "runDetails")
    parameters = get_value(definition, "externalParameters")
    dependencies = _read_dependencies(get_list(definition, "resolvedDependencies"))
    if get_value(parameters, "runSpec") is not None:
        dependencies = _select_source_code(dependencies, _list_run_values(parameters, details))
        source = _find_repository(dependencies)
    else:
        repositories = (normalize_repository(get_text(parameters, *path)) for path in _SOURCE_PARAMETERS)
        source = next(filter(None, repositories), "")
        if get_value(parameters, "configSource") is None:  # without a URL there, BuildKit built a local folder
            source = source or _find_repository(dependencies)
    metadata = get_value(details, "metadata")
    return PredicateContent(
        "provenance",
        builder=get_text(details, "builder", "id"),
        build_type=get_text(definition, "buildType"),
        source=source,
        commits=_list_commits(dependencies, source),
        other_commits=_list_other_commits(dependencies, source),
        invocation=get_text(metadata, "invocationId") or get_text(metadata, "invocationID"),
    )


def _read_version_0(predicate: Any) -> PredicateContent:
    invocation, build_type = get_value(predicate, "invocation"), get_text(predicate, "buildType")
    definition = get_value(invocation, "configSource")
    source = normalize_repository(get_text(definition, "uri"))
    dependencies = _read_dependencies([*get_list(predicate, "materials"), definition])
    if "tekton.dev/" in build_type:  # the source of the configuration is that of the pipeline
        others = [dependency for dependency in dependencies if dependency.repository != source]
        source = _find_repository(others) or source
    elif "buildkit" not in build_type:
        source = source or _find_repository(dependencies)
    return PredicateContent(
        "provenance",
        builder=get_text(predicate, "builder", "id"),
        build_type=build_type,
        source=source,
        commits=_list_commits(dependencies, source),
        other_commits=_list_other_commits(dependencies, source),
        invocation=get_text(predicate, "metadata", "buildInvocationId")
        or get_text(predicate, "metadata", "buildInvocationID"),
    )


def _read_dependencies(items: list[Any]) -> list[Dependency]:
    return [dependency for item in items if (dependency := read_dependency(item)) is not None]


def _find_repository(dependencies: list[Dependency]) -> str:
    """Return the repository of the first dependency that names one. Dependencies that can be files come last."""
    ordered = sorted(dependencies, key=lambda dependency: not dependency.is_git)
    return next((dependency.repository for dependency in ordered if dependency.repository), "")


def _list_commits(dependencies: list[Dependency], source: str) -> list[str]:
    """Return the commits of the source repository. References to branches are ignored, because they can be moved."""
    return sorted(
        {
            dependency.commit
            for dependency in dependencies
            if not dependency.repository or f"{dependency.repository}/".startswith(f"{source}/")
        }
    )


def _list_other_commits(dependencies: list[Dependency], source: str) -> list[str]:
    """Return the commits that count for the source repository only because they name no other one."""
    own = {dependency.commit for dependency in dependencies if dependency.repository == source}
    return [commit for commit in _list_commits(dependencies, source) if own and commit not in own]


def _select_source_code(dependencies: list[Dependency], values: set[str]) -> list[Dependency]:
    """Return the dependencies with source code in provenance of Tekton Chains.

    If the pipeline is defined in the same commit, Tekton Chains lists only the definition. It then counts if its
    repository is also one of the `values` of the run.
    """
    source_code = [dependency for dependency in dependencies if dependency.name == _SOURCE_CODE]
    return source_code or [dependency for dependency in dependencies if dependency.repository in values]


def _list_run_values(parameters: Any, details: Any) -> set[str]:
    """Return the repositories in the parameters and results of a run of Tekton."""
    values = [get_text(parameter, "value") for parameter in get_list(parameters, "runSpec", "params")]
    return {normalize_repository(value) for value in (*values, *_list_results(details))} - {""}


def _list_results(details: Any) -> Iterator[str]:
    """Yield the texts among the results of a run. They are encoded as JSON in base64."""
    for result in get_list(details, "byproducts"):
        try:
            yield get_text(parse_json(decode_base64(get_value(result, "content"))))
        except InvalidContent:
            continue


class Dependency(Struct, frozen=True):
    """A commit that was an input of a build."""

    commit: str
    repository: str
    """The repository as HOST/OWNER/NAME, or "" if the provenance does not name it."""
    name: str = ""
    """The role of the dependency, if the build system sets one."""
    is_git: bool = True
    """Whether this certainly is a commit. Otherwise, it can be the SHA-1 hash of a file."""


def normalize_repository(uri: str) -> str:
    """Convert the URL of a repository to HOST/OWNER/NAME in lower case, without its branch or commit."""
    uri = uri.strip().removeprefix("git+")
    if package := _PACKAGE_URL.fullmatch(uri):
        uri = f"https://{_HOSTS[package[1]]}/{package[2]}"
    match = _URL.fullmatch(uri)
    if match is None or uri.startswith("pkg:"):
        return ""
    start, path = match[1], re.split("[@#?]", match[2])[0].rstrip("/")
    if name := remote_name(start + path):
        return name.lower()
    host = start.rpartition("://")[2].rpartition("@")[2].rstrip("/:")
    return f"{host}/{path.removesuffix('.git')}".lower().rstrip("/") if host else ""


def read_dependency(item: Any) -> Dependency | None:
    """Read an entry of `resolvedDependencies` or `materials`. Return None if it is no commit."""
    uri, name = get_text(item, "uri"), get_text(item, "name")
    if not uri and ("://" in name or re.match(r"[^/:]+@[^/:]+:", name)):
        uri = name  # as Witness names it
    is_git_url = uri.startswith(("git+", "git:", "git@", "ssh:")) or ".git" in uri
    commits = {key: get_text(item, "digest", key) for key in ("gitCommit", "sha1", "sha256")}
    for key, commit in commits.items():
        is_long = _LONG_COMMIT.fullmatch(commit) and (key == "gitCommit" or (key == "sha256" and is_git_url))
        # GitLab also stores SHA-1 commits as `sha256`
        if is_long or _SHORT_COMMIT.fullmatch(commit):
            is_git = is_git_url or key != "sha1"
            return Dependency(commit, normalize_repository(uri), name, is_git)
    return None
