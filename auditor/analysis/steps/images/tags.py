"""Determine the values that an image tag can have, and its type, such as a release, a commit or a mutable tag."""

import re
from collections.abc import Iterable, Mapping

from auditor.analysis.steps.context import UNRESOLVED, JobContext, Reference, TagKind
from auditor.analysis.vocabulary.stages import STAGE_WORDS
from auditor.readers.text.images import split
from auditor.readers.text.references import is_reference, mask_references, split_words

_MOVING = re.compile(
    r"(?i)(?:.*[-_.])?(?:latest|stable|edge|nightly|snapshot|current|lts)|main|master|trunk|next|release|v?\d+(?:\.\d+)?"
)
_VERSION = re.compile(r"v?\d+\.\d+\.\d+(?:\.\d+)?(?:\+[0-9A-Za-z.]+)?")
_PRERELEASE = re.compile(r"(?:[a-z]+[-_.])?v?\d+\.\d+\.\d+(?:[-_.].+)?", re.IGNORECASE)
_COMMIT = re.compile(r"(?:.*[-_.])?(?=[0-9a-f]*\d)[0-9a-f]{7,40}")
_PULL_REQUEST = re.compile(r"(?:pr|pull|mr)[-_.]?\d+.*", re.IGNORECASE)
_TEMPLATE = re.compile(r"(?<!\$)\{\{(\w+)\}\}")
# Names in the templates of tools that create tags, such as `{{major}}.{{minor}}` -> type of the tag.
_TEMPLATES: dict[str, TagKind] = {
    "number": "pull_request",
    "sha": "commit",
    **dict.fromkeys(("version", "raw", "tag", "patch", "match"), "release"),
    **dict.fromkeys(("major", "minor", "branch", "base_ref"), "moving"),
}
_RELEASES = re.compile(r"TAG|VERSION|RELEASE|SEMVER|^NEXT$", re.IGNORECASE)
_COMMITS = re.compile(r"SHA\b|SHA$|COMMIT(?!.*(?:BRANCH|TAG|MESSAGE|AUTHOR|REF))|REVISION|GIT_HASH", re.IGNORECASE)
_COMMIT_TAG = re.compile(r"(?:^|[-_.])SHA[-_]?TAG$|TAG[-_]?SHA$", re.IGNORECASE)
_PRINTS_COMMIT = re.compile(
    r"rev-parse|git log|git show [^|)]{0,80}%[Hh]|git rev-list (?:-1|-n ?1|--max-count=1) HEAD"
    r"|(?:github\.|head[._]|commit_)sha|head_commit\.id|GITHUB_SHA"
)
_COMMAND = re.compile(r"\$\([^()]*\)")
_FILTERED = re.compile(r"\$\(echo (\$\{\{[^{}]*\}\}|\$\{\w+\}) \| (?:cut|sed|tr) [^$]*\)")
_COUNTER = re.compile(r"(?i)\$\(date |run_(?:id|number)")
_TAGGED_IMAGE = re.compile(r"\w[\w.-]*(?:(?::\d+)?/[\w./-]+)?:[\w.-]+")
_OUTPUT_OWNER = re.compile(r"\b(?:jobs|needs|steps)\.[\w/ -]{1,200}\.outputs\.")
"""The ID of a step or job, such as `get-version`, does not show what its outputs contain."""
_BRANCHES = re.compile(r"BRANCH|REF_NAME|REF_SLUG|_REF$", re.IGNORECASE)
_MAX_DEPTH = 4
_DEFAULT = re.compile(r"\$\{(\w+):?[-=]([\w.-]+)\}")
_OF_RUN = re.compile(
    r"(?i)branch|commit|uuid|random|timestamp|(?<![a-z])(?:date(?:time)?|hash|id|now|num|number|ref|sha|slug|time)(?![a-z])"
)
"""Words for values that describe a run. They are neither `latest` nor a version."""


def tag_kind(tag: str, context: JobContext) -> TagKind:
    """Return the type of a tag in which known variables are already replaced."""
    tag = tag.strip().strip("'\"")
    if "{{" in tag and (kind := _template_kind(tag)):
        return kind
    if "$" not in tag:
        return literal_kind(tag)
    if "PR_NUMBER" in tag or any(
        name in tag for name, variable_kind in context.tag_variables.items() if variable_kind == "pull_request"
    ):
        return "pull_request"
    kinds = _reference_kinds(tag, context)
    if kinds == {"other"} and _VERSION.fullmatch(_fill_with_zeros(tag)):  # such as `1.4.${{ github.run_number }}`
        return "release"
    if kinds == {"other"} and tag.startswith("v$") and ".outputs." in tag and is_reference(tag[1:]):
        return "release"
    for reference_kind in ("commit", "other", "moving"):
        if reference_kind in kinds:
            return reference_kind
    if "release" not in kinds:
        return "other"
    literal = "" if is_reference(tag) else _text_around_references(tag)
    return "release" if literal in {"", "v", "V"} else "candidate"


def list_tag_kinds(outputs: Mapping[str, str], context: JobContext) -> dict[str, TagKind]:
    """Return the types of the tags in the outputs of a job, workflow or action that have no alternative value."""
    return {name: tag_kind(text, context) for name, text in outputs.items() if "||" not in text}


def find_common_kind(values: Iterable[str], context: JobContext) -> TagKind:
    """Return the type that all possible values of a tag have, otherwise `other`."""
    kinds = {"other" if value.isdigit() else tag_kind(value, context) for value in values}  # a part of a version
    return kinds.pop() if len(kinds) == 1 else "other"


def is_image_list(text: str, context: JobContext) -> bool:
    """Return whether a text consists of images without digests, whose tags show their types."""
    if ":" not in text or "digest" in text.lower() or not ("/" in text or text.startswith("$")):
        return False
    images = split_words(text.replace(",", " "))
    computed = (tag for _, tag, _ in map(split, images) if is_reference(tag) and not has_counter(tag))
    is_tagged = all(_TAGGED_IMAGE.fullmatch(mask_references(image)) for image in images)
    return is_tagged and all(tag_kind(tag, context) != "other" for tag in computed)


def has_counter(tag: str) -> bool:
    """Return whether a tag contains the time or the number of the run."""
    return _COUNTER.search(tag) is not None


def _template_kind(tag: str) -> TagKind | None:
    """Return the type of a tag that contains templates such as `{{version}}`, None for other tags."""
    kinds = {_TEMPLATES[name] for name in _TEMPLATE.findall(tag) if name in _TEMPLATES}
    for kind in ("pull_request", "commit", "release", "moving"):
        if kind in kinds:
            is_exact = kind != "release" or _TEMPLATE.sub("", tag).strip(".") in {"", "v", "V"}
            return kind if is_exact else "candidate"
    return None


def literal_kind(tag: str) -> TagKind:
    """Return the type of a tag without variables."""
    if _VERSION.fullmatch(tag):
        return "release"
    if _MOVING.fullmatch(tag) or tag.lower() in STAGE_WORDS:
        return "moving"
    if _PULL_REQUEST.fullmatch(tag):
        return "pull_request"
    if _PRERELEASE.fullmatch(tag):
        return "candidate"
    return "commit" if _COMMIT.fullmatch(tag) else "other"


def _fill_with_zeros(tag: str) -> str:
    """Return a tag with `0` in place of each variable reference."""
    mask = mask_references(tag)
    text = "".join(char if char == masked else "$" for char, masked in zip(tag, mask, strict=True))
    return re.sub(r"\$+\w*", "0", text)


def _text_around_references(tag: str) -> str:
    """Return a tag without its variable references."""
    mask = mask_references(tag)
    return "".join(char for char, masked in zip(tag, mask, strict=True) if char == masked and char != "x")


def _reference_kinds(tag: str, context: JobContext) -> set[str]:
    """Return the types that the references in a tag suggest."""
    if "$(" in tag:
        inner = tag[tag.index("$(") :]
        if _PRINTS_COMMIT.search(inner) or "commit" in _reference_kinds(
            _COMMAND.sub("", tag).partition("$(")[0], context
        ):
            return {"commit"}
        if (filtered := _FILTERED.fullmatch(tag)) and (kind := context.tag_variables.get(filtered[1].strip("${} "))):
            return {"release" if "refs/tags" in tag.replace("\\", "") else kind}
        return (
            {"release"}
            if "git describe" in inner or "semver" in inner or "VERSION" in inner or "version" in inner
            else {"other"}
        )
    kinds = set[str]()
    for reference in context.references(tag.replace(UNRESOLVED, "")):
        if _COMMIT_TAG.search(reference.name):
            kinds.add("commit")
        elif reference.form == "output":
            kinds.add(_output_kind(reference, context))
        elif _contains_commit(reference.name, context):
            kinds.add("commit")
        elif reference.name in context.tag_variables:
            kinds.add(context.tag_variables[reference.name])
        elif _COMMITS.search(reference.name) and "TAG" not in reference.name:
            kinds.add("commit")
        elif _BRANCHES.search(reference.name):
            kinds.add("moving")
        elif _RELEASES.search(_OUTPUT_OWNER.sub("", reference.name)):
            kinds.add("release")
        else:  # values with further variables could refer to each other
            values = context.variables.get(reference.name, ())
            is_final = all(context.variables.keys().isdisjoint(context.names_in(value)) for value in values)
            kinds.add(find_common_kind(values, context) if is_final else "other")
    return kinds


def _contains_commit(name: str, context: JobContext) -> bool:
    """Return whether each value of a variable contains the commit, whatever the name of the variable suggests."""
    values = context.variables.get(name, ())
    return bool(values) and all(_is_commit(value, context) for value in values)


def _is_commit(value: str, context: JobContext) -> bool:
    outputs = (reference for reference in context.references(value) if reference.form == "output")
    is_printed = _PRINTS_COMMIT.search(value) is not None and "describe" not in value
    return is_printed or any(_output_kind(output, context) == "commit" for output in outputs)


def _output_kind(output: Reference, context: JobContext) -> TagKind:
    """Return the type of a tag in an output of a step or job. Its name counts unless its value shows the type."""
    actions = context.earlier_jobs.get(output.job)
    origin = actions.outputs.get(output.name) if actions is not None else None
    if origin is not None and _PRINTS_COMMIT.search(origin.text) and "git describe" not in origin.text:
        return "commit"
    kind = actions.tag_kinds.get(output.name, "other") if actions is not None else "other"
    if kind in {"commit", "release"} or (kind == "moving" and "version" not in output.name.lower()):
        return kind
    if actions is not None and output.name in actions.stage_tags:
        return kind
    is_version = actions is not None and output.name in actions.versions
    return "release" if is_version or _RELEASES.search(output.name) else "other"


def list_tag_values(tag: str, context: JobContext, depth: int = 0) -> tuple[str, ...]:
    """Return the texts that a tag can have. A reference remains if the files do not show its values."""
    if depth > _MAX_DEPTH or not is_reference(tag):
        return (tag,)
    values = [value for value in _list_direct_values(tag, context) if value]
    if not values or values == [tag]:
        return (tag,)
    found = (list_tag_values(value, context, depth + 1) if value != tag else (tag,) for value in values[:8])
    return tuple(dict.fromkeys(value for each in found for value in each))


def _list_direct_values(tag: str, context: JobContext) -> tuple[str, ...]:
    if default := _DEFAULT.fullmatch(tag):
        return context.variables.get(default[1]) or (default[2],)
    references = context.references(tag)
    if len(references) != 1 or references[0].text != tag:
        return ()
    reference = references[0]
    if reference.form == "output":
        job = context.earlier_jobs.get(reference.job)
        return job.tag_values.get(reference.name, ()) if job is not None else ()
    return context.variables.get(reference.name, ()) if reference.form == "variable" else context.list_results(tag)


def is_unresolved(value: str, context: JobContext) -> bool:
    """Return whether a value of a tag can be `latest` or a version. A tag with a literal part is neither."""
    kind = tag_kind(value, context)
    return kind == "release" or (kind == "other" and is_reference(value) and not _OF_RUN.search(value))
