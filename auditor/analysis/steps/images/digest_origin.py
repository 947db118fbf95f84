"""Determine the origin of a digest or image reference, such as a build, a registry or another job."""

import re
from collections.abc import Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.context import UNRESOLVED, Actions, JobContext, Reference, remove_marks
from auditor.analysis.steps.files.path_patterns import matches, split_path
from auditor.analysis.steps.files.storage import JobFile, full_path
from auditor.analysis.steps.images import registry_lookups
from auditor.analysis.steps.images.registry_lookups import program_name, reads_registry
from auditor.analysis.steps.scripts import json_values, origins
from auditor.analysis.steps.scripts.origins import SOUND, Origin
from auditor.model.facts.actions import Publish, Trace
from auditor.model.place import At
from auditor.readers.shell.printed import AGAIN
from auditor.readers.shell.state import Command
from auditor.readers.text.images import is_digest, split
from auditor.readers.text.references import is_reference, mask_references, split_words

Files = Mapping[str, str]
NOTHING = Trace(kind="none")
UNKNOWN = Trace(kind="unknown")
NO_FILES: Files = {}
ANY_OUTPUT = "${output}"
"""Key in `Actions.outputs` for all outputs that an unknown program may set."""
UNNAMED_PUSH = "unnamed push"
"""Key in `Actions.current` after a command has pushed images that the files do not name."""
MAX_DEPTH = 6
MAX_FILES = 32
MAX_VALUES = 5000
_BARE = re.compile(r"[0-9a-f]{64}")
_PIPE = re.compile(r" \|\|? ")
_LINE = re.compile(r"(?:export )?([\w-]+)(?:=|: )(.*)")
_RUN_VARIABLE = re.compile(r"\$\{GITHUB_(\w+)\}")
_CONSTANT = re.compile(r"\$\{\{ ((?:github|inputs|vars)\.[\w.-]+) \}\}|\$\{(CI_\w+)\}")  # the same in all steps
_ARCHIVES = ("docker-archive:", "docker-daemon:", "oci:", "oci-archive:", "dir:")
_READERS = frozenset({"cat", "head", "tail", "jq", "yq", "grep", "cut", "awk", "sed", "tr", "sort", "xargs"})


def image_origin(text: str, context: JobContext, files: Files = NO_FILES) -> Trace:
    """Return the origin of an image reference: that of its digest if it has one."""
    name, tag, digest = split(text)
    if digest:
        return _with_text(find_origin(digest, context, files), text)
    is_pushed = not {text, f"{text}:latest"}.isdisjoint(context.actions.pushed_references)
    if context.actions.local_images.get(text) == "(built)" and not is_pushed:
        return _trace("build", text, context.identity)
    if tag or not is_reference(name):
        return _trace("tag", text)
    origin = find_origin(name, context, files)
    # The target of a push cannot contain a digest.
    return _trace("tag", text) if is_pushed and origin.kind == "other" else _with_text(origin, text)


def digest_origin(text: str, context: JobContext, files: Files = NO_FILES) -> Trace:
    """Return the origin of a digest, or of a variable that contains a reference."""
    return _with_text(find_origin(text, context, files), text) if text.strip().strip("'\"") else NOTHING


def output_origin(text: str, context: JobContext, files: Files = NO_FILES) -> Trace:
    """Return the origin of a value for later steps and jobs. Unlike `digest_origin`, it keeps the details of `Origin`."""
    return replace(find_origin(text, context, files), text=remove_marks(text)[:300])


def find_origin(text: str, context: JobContext, files: Files = NO_FILES, depth: int = 0) -> Trace:
    """Return the origin of a value, with the text of its source."""
    value = text.strip().strip("'\"")
    if not value or depth > MAX_DEPTH:
        return NOTHING if not value else _trace("other", text)
    if UNRESOLVED in value:
        return _trace("unresolved", text)
    if is_digest(value) or _BARE.fullmatch(value):
        return _trace("literal", text)
    if (origin := _collection_origin(value, context, files, depth)) is not None:
        return origin
    if value.startswith(("sha256:$", "sha512:$")):
        value = value.partition(":")[2]
    if value.startswith("$(") and value.endswith(")"):
        return _pipe_origin(value[2:-1], context, files, depth)
    if not is_reference(value):
        name, tag, digest = split(value)
        if digest:
            return find_origin(digest, context, files, depth + 1)
        return _trace("tag", text) if tag and "/" in name else _trace("other", text)
    references = context.references(value)
    return _reference_origin(references[0], context, depth) if references else _trace("other", text)


def _trace(kind: str, text: str, job: str = "") -> Trace:
    return Trace(kind=kind, job=job, text=remove_marks(text)[:300])  # type: ignore[arg-type]


def _with_text(trace: Trace, text: str) -> Trace:
    return replace(_trace(trace.kind, text, trace.job), digest_of=trace.digest_of)


def is_withheld(text: str, context: JobContext) -> bool:
    """Return whether a value is a job output that GitHub withholds."""
    origin = find_origin(text, context) if is_reference(text) else NOTHING
    return isinstance(origin, Origin) and origin.is_withheld


def list_built_names(at: At, context: JobContext) -> tuple[str, ...]:
    """Return the image names of the build at a location. One build has the same digest under all of its names."""
    return tuple(dict.fromkeys(build.image for build in context.actions.builds if build.at == at))


def _list_published_names(publish: Publish, context: JobContext) -> tuple[str, ...]:
    """Return the names that have the digest of a published image, none if they are unknown."""
    actions = context.actions
    names = [each.image for each in actions.publishes if each.at == publish.at]
    if publish.by == "promotion":
        sources = [] if publish.joined else publish.source.digest_of or [split(publish.source.text)[0]]
        return tuple(dict.fromkeys([*names, *sources]))
    places = [build.at for build in actions.builds if build.image == publish.image]
    built = [name for at in places for name in list_built_names(at, context)]
    return tuple(dict.fromkeys([*names, *built])) if built else ()  # `docker tag` can rename any local image


def written_origin(kind: str, command: Command, context: JobContext) -> Trace:
    """Return the origin of the digest that a command has just written to a file. `kind`: `build` or `promotion`."""
    actions = context.actions
    if kind == "promotion" and actions.publishes:
        return _published_origin(actions.publishes[-1], context, is_local=True)
    build = next((build for build in reversed(actions.builds) if build.at == command.at), None)
    if build is not None and not build.pushes and "--metadata-file" in " ".join(command.words):
        return _trace("other", build.image)  # a later push creates another manifest
    names = list_built_names(command.at, context) or UNSET
    return Origin(kind="build", job=context.identity, image=build.image if build is not None else "", digest_of=names)


def _collection_origin(value: str, context: JobContext, files: Files, depth: int) -> Trace | None:
    """Return the origin of a JSON document, of several lines, or of file names. Returns None for a single value."""
    if value == "sha256:*":
        return _names_origin("*", context, depth)
    values = json_values.read_values(value)
    if values is None and "\n" in mask_references(value) and not value.startswith("$("):
        lines = [(_LINE.fullmatch(line.strip()), line) for line in value.splitlines()[: json_values.MAX_VALUES]]
        values = dict(
            (match[1], match[2]) if match else (str(number), line) for number, (match, line) in enumerate(lines)
        )
    if not values:
        return None
    if _is_exhausted(len(values), context):
        return UNKNOWN
    return origins.document({path: find_origin(item, context, files, depth + 2) for path, item in values.items()})


def _is_exhausted(count: int, context: JobContext) -> bool:
    """Count values that are evaluated, and return whether the job has too many."""
    context.actions.storage.evaluated_values += count
    return context.actions.storage.evaluated_values > MAX_VALUES


def _reference_origin(reference: Reference, context: JobContext, depth: int) -> Trace:
    if reference.form == "output" and reference.resolved and reference.job in context.earlier_jobs:
        return _earlier_output(reference, context)
    if reference.form == "other" and reference.resolved:
        return _expression_origin(reference.name, context, depth)
    if reference.form != "variable":
        return _trace("unresolved", reference.text)
    if reference.name in context.secrets:
        return _trace("other", reference.text)
    if reference.name not in context.variables and context.actions.sourced_origin is not None:
        return context.actions.sourced_origin
    if reference.text.startswith("${{ env.") and (values := context.variables.get(reference.name)):  # from GITHUB_ENV
        return origins.weakest(find_origin(value, context, context.actions.files, depth + 2) for value in values)
    is_computed = reference.name.startswith("matrix.") or reference.name == "stdin"  # `stdin`: the input of `xargs`
    return UNKNOWN if is_computed else _trace("input", reference.text)


def _earlier_output(reference: Reference, context: JobContext) -> Trace:
    """Return the origin of an output of another job or step. A path in a JSON document can follow its name."""
    earlier = context.earlier_jobs[reference.job]
    name, _, path = reference.name.lower().partition(".")
    outputs = {key.lower(): origin for key, origin in earlier.outputs.items()}
    if name in outputs:
        return origins.select_path(earlier.outputs.get(reference.name, outputs[name]), path)
    matching = [origin for key, origin in outputs.items() if key != ANY_OUTPUT and matches(name, key)]
    if not matching:
        return UNKNOWN if earlier.has_unknown_outputs or ANY_OUTPUT in outputs else _trace("unresolved", reference.text)
    origin = origins.any_of(origins.select_path(origin, path) for origin in matching)
    return replace(origin, by_leg=True) if isinstance(origin, Origin) else origin


def _expression_origin(body: str, context: JobContext, depth: int) -> Trace:
    """Return the origin of an expression that selects one of several values: `A || B`."""
    if ".outputs" not in body and "fromjson" not in body.lower():
        return _trace("input", body)
    if re.search(r"[(&=\[]", body) or " || " not in body:
        return UNKNOWN
    return origins.weakest(
        find_origin(item if item.startswith("'") else f"${{{{ {item} }}}}", context, NO_FILES, depth + 1)
        for item in body.split(" || ")
    )


def _pipe_origin(inner: str, context: JobContext, files: Files, depth: int) -> Trace:
    """Return the origin of the output of a command."""
    for segment in _PIPE.split(inner):
        words = split_words(segment)
        name = program_name(words)
        if name in {"echo", "printf"}:
            arguments = [word for word in words[1:] if word.startswith("$") or "@" in word]
            text = " ".join(words[1:]) if "".join(words[1:2]).startswith(("{", "[")) else "".join(arguments[-1:])
            if text:
                origin = find_origin(text, context, files, depth + 1)
                return origins.select_mentioned(origin, inner.replace(segment, "", 1))
        if reads_registry(words) or registry_lookups.is_push(words):
            is_id = registry_lookups.selects_image_id(inner)
            return _trace("other", inner) if is_id else _registry_origin(words, context, files, depth)
        creates_index = words[1:3] in (["index", "append"], ["push", "from-args"])
        if (creates_index or words[1:4] == ["buildx", "imagetools", "create"]) and context.actions.publishes:
            return _published_origin(context.actions.publishes[-1], context, is_local=True)
        if name in {"ko", "kaniko", "executor", "buildah"} or words[:2] == ["docker", "build"]:
            return _trace("build", inner, context.identity)
        if name in {"ls", "find", "basename"}:
            path = next((word for word in words[1:] if not word.startswith("-")), ".")
            return _names_origin(path if "*" in path else f"{path}/**", context, depth)
        for word in words[1:] if name in _READERS else ():
            content = file_origin(word.strip("'\"<"), context, files, depth)
            if content is not None:
                return origins.select_mentioned(content, inner.replace(word, "", 1))
    return UNKNOWN if _is_unknown_pipe(inner, context) else _trace("other", inner)


def _is_unknown_pipe(inner: str, context: JobContext) -> bool:
    """Return whether a pipe runs an unknown program, or reads a file that is unknown."""
    actions = context.actions
    words = split_words(_PIPE.split(inner)[0])
    if words and any(effect.command.startswith(" ".join(words)[:60]) for effect in actions.unread_code):
        return True
    if program_name(words) == "jq" and ".outputs." in inner:
        return True
    if program_name(words) not in _READERS or len(words) < 2:
        return False
    path = locate_file(words[-1], context)
    may_be_written = writes_unknown_files(actions) or actions.storage.may_be_downloaded(path)
    return may_be_written and context.workspace.path(path) is None


def writes_unknown_files(actions: Actions) -> bool:
    """Return whether a job ran programs that can write any file: unknown ones, or build tools such as Gradle."""
    return bool(actions.unread_code) or UNNAMED_PUSH in actions.current or len(actions.checks) > len(actions.builds)


def _registry_origin(words: list[str], context: JobContext, files: Files, depth: int) -> Trace:
    """Return the origin of a digest that a command reads from a registry. If the job pushes the tag again afterwards,
    the digest is that of another image."""
    reference = registry_lookups.requested_image(words)
    if not reference:
        return _trace("other", " ".join(words))
    name, tag, digest = split(reference)
    if digest:
        return find_origin(digest, context, files, depth + 1)
    repetition = len(words[-1]) if set(words[-1]) == {AGAIN} else 0
    push_counts = context.actions.lookups.get(" ".join(words[:-1] if repetition else words), [])
    if (
        repetition < len(push_counts)
        and f"{name}:{tag}" in context.actions.pushed_references[push_counts[repetition] :]
    ):
        return _trace("other", f"{name}:{tag}, before it was pushed again")
    publish = _find_publication(name, tag, context)
    if publish is not None:
        return _published_origin(publish, context, is_local=registry_lookups.is_local(words))
    if is_reference(reference) and (origin := find_origin(name, context, files, depth + 1)).kind in SOUND:
        return origin
    return UNKNOWN if _may_be_published(reference, context) else _trace("tag", reference)


def _may_be_published(reference: str, context: JobContext) -> bool:
    """Return whether the job may have published a tag under a name that its scripts compute."""

    def with_wildcards(text: str) -> str:
        return _CONSTANT.sub(r"\1\2", _normalize(text))

    return any(
        matches(with_wildcards(reference), with_wildcards(f"{item.image}:{item.tag}" if item.tag else item.image))
        for item in context.actions.publishes
        if item.tag_kind != "moving"
    )


def _find_publication(name: str, tag: str, context: JobContext) -> Publish | None:
    """Return the last image that the job published under a tag."""
    name, tag = _normalize(name), _normalize(tag)
    for publish in reversed(context.actions.publishes):
        image = _normalize(publish.image)
        is_named = image == name or (name.startswith("*/") and image.endswith(name[1:]))
        if is_named and _normalize(publish.tag) in {tag or "latest", ""}:
            return publish
    return None


def _normalize(text: str) -> str:
    """Return a text in which a value of the run has the same spelling as a variable and as an expression."""
    return _RUN_VARIABLE.sub(lambda match: f"${{{{ github.{match[1].lower()} }}}}", remove_marks(text))


def _published_origin(publish: Publish, context: JobContext, *, is_local: bool) -> Trace:
    """Return the origin of the digest of a tag that the job published. It is only as reliable as the tag: other runs
    also move a mutable tag, and a copy is the image that its source referred to."""
    if publish.tag_kind == "moving" and not is_local:
        return _trace("tag", f"{publish.image}:{publish.tag}")
    source = publish.source
    is_copy = not (publish.joined or source.text.startswith(_ARCHIVES) or context.actions.storage.has_loaded_images)
    if source.text and (source.kind == "none" or (source.kind not in SOUND and is_copy)):
        return source
    text, names = f"{publish.image}:{publish.tag}", _list_published_names(publish, context) or UNSET
    return Origin(kind=publish.by, job=context.identity, text=text, image=publish.image, digest_of=names)


def note_lookup(command: Command, context: JobContext) -> None:
    """Record how many images the job had pushed when a command reads a registry."""
    if reads_registry(command.words):
        context.actions.lookups.setdefault(" ".join(command.words), []).append(len(context.actions.pushed_references))


def find_built_image(name: str, tag: str, context: JobContext) -> Trace | None:
    """Return the origin if this job built or copied the image with this tag, otherwise None."""
    image, tag = remove_marks(name), remove_marks(tag)
    for build in context.actions.builds:
        if build.image == image and (tag in build.tags or not tag):
            return _trace("build", f"{name}:{tag}", context.identity)
    for publish in context.actions.publishes:
        if publish.image == image and publish.tag in {tag, ""}:
            return _trace(publish.by if publish.by == "promotion" else "build", f"{name}:{tag}", context.identity)
    return None


def exports_digest(actions: Actions) -> bool:
    """Return whether a job can pass a digest to later jobs, as an output or in an artifact."""
    if any(origin.kind in SOUND for origin in actions.outputs.values()):
        return True
    if actions.builds:
        return any(build.digest_output or build.digest_artifact for build in actions.builds)
    has_unknown_output = actions.has_unknown_outputs or any(each.kind == "unknown" for each in actions.outputs.values())
    return bool(actions.possible_pushes) and (has_unknown_output or bool(actions.storage.artifacts))


def locate_file(name: str, context: JobContext) -> str:
    """Return the full path of a file that a command names in the current folder."""
    actions = context.actions
    return full_path(actions.storage.outside_folder or actions.current.get("folder", ""), name)


def _names_origin(pattern: str, context: JobContext, depth: int) -> Trace:
    """Return the origin of the digests in the names of files."""
    files, path = context.actions.storage, locate_file(pattern, context)
    stored_files = files.find(path) or (files.by_path if pattern == "*" else {})  # `${file##*/}` removes the folder
    names = [name for file in stored_files if "$" in (name := split_path(file)[-1])][:MAX_FILES]
    named = [origin for name in names if (origin := find_origin(name, context, NO_FILES, depth + 2)).kind != "input"]
    if named:
        return origins.weakest(named)
    return UNKNOWN if files.may_be_downloaded(path) else _trace("other" if files.find(path) else "none", pattern)


def file_origin(path: str, context: JobContext, files: Files, depth: int = 0) -> Trace | None:
    """Return the origin of the content of a file, None if the file is unknown."""
    if not path.startswith("-"):
        stored_files = context.actions.storage.find(locate_file(path, context))
        with_content = [file for file in stored_files.values() if file.text != ""][:MAX_FILES]
        if with_content:
            return origins.weakest(_content_origin(file, context, files, depth) for file in with_content)
    digest_source = context.actions.digest_files.get(path)
    if digest_source is not None:
        return _trace(digest_source, path, context.identity)
    content = files.get(path)
    if content is not None:
        line = next((line for line in content.splitlines() if "$" in line or "sha256:" in line), content)
        return find_origin(
            line.partition("=")[2] if "=" in line and not line.startswith("$") else line, context, files, depth + 1
        )
    for artifacts in context.artifacts:
        if any(covers(pattern, path) for pattern in artifacts.paths):
            return _trace("artifact", path, artifacts.job)
    return None


def _content_origin(file: JobFile, context: JobContext, files: Files, depth: int) -> Trace:
    if file.origin is not None:
        return file.origin
    if _is_exhausted(1, context):
        return UNKNOWN
    text = (file.text if file.text is not None else files.get(file.name)) or ""
    assignment = _LINE.fullmatch(text.strip())
    return find_origin(assignment[2] if assignment else text, context, files, depth + 2)


def covers(pattern: str, path: str) -> bool:
    """Return whether a path pattern of an artifact contains a file. A folder contains all files below it."""
    pattern, path = pattern.strip().removeprefix("./").rstrip("/"), path.removeprefix("./")
    head = pattern.split("*", 1)[0]
    return path == pattern or path.startswith(pattern + "/") or ("*" in pattern and path.startswith(head))
