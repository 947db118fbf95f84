"""Actions that upload and download artifacts. The files keep the origins of the digests in their names and contents."""

import itertools
from collections.abc import Iterator

from msgspec.structs import replace

from auditor.analysis.steps.context import Actions, JobContext, remove_marks
from auditor.analysis.steps.effects import sboms
from auditor.analysis.steps.files.path_patterns import find_references, matches, matches_path, split_path
from auditor.analysis.steps.files.storage import Artifact, ArtifactFile, JobFile, Parts, full_path
from auditor.analysis.steps.images.digest_origin import UNKNOWN, find_origin, writes_unknown_files
from auditor.analysis.steps.scripts import origins
from auditor.analysis.steps.scripts.scripts import list_builds
from auditor.collectors.github_actions.known_actions.step import ActionStep
from auditor.collectors.github_actions.values.references import UPSTREAM_RUN, step_key
from auditor.model.facts.actions import Trace

MAX_FILES = 200
MAX_REFERENCES = 100
_THIS_RUN = frozenset({"", "${{ github.run_id }}"})


def upload(step: ActionStep) -> None:
    """Record `actions/upload-artifact`. Paths in the artifact start at the common folder of all patterns."""
    context, actions = step.context, step.context.actions
    lines = [line.strip() for line in step.value("path").splitlines() if line.strip() and line.strip()[0] != "#"]
    patterns = [full_path("", line) for line in lines if not line.startswith("!")]
    excluded = [full_path("", line[1:]) for line in lines if line.startswith("!")]
    files = _list_files(context)
    root = _common_folder(patterns, is_file=len(patterns) == 1 and patterns[0] in files)
    has_hidden = step.is_enabled("include-hidden-files") or (step.version or 4) < 4
    uploaded = []
    for path, file in list(files.items())[:MAX_FILES]:
        parts = split_path(path)[len(root) :]
        if (
            any(matches_path(pattern, path, below=True) for pattern in patterns)
            and not any(matches_path(pattern, path, below=True) for pattern in excluded)
            and (has_hidden or not any(part.startswith(".") for part in parts))
        ):
            text = _detach(file.text, context) if file.text is not None else None
            stored = replace(file, job=file.job or context.identity)
            uploaded.append(ArtifactFile(_detach("/".join(parts), context), text, stored, actions.sboms.get(file.name)))
    artifact = Artifact(
        name=step.value("name", "artifact"),
        job=context.identity,
        files=uploaded,
        precedes_pushes=not (actions.publishes or actions.possible_pushes),
        archives={step.value("path").rpartition("/")[2]: dict(step.context.actions.storage.saved_builds)},
        is_complete=all(pattern in files for pattern in patterns) or not writes_unknown_files(actions),
        has_unknown_legs=any("matrix." in f"{build.image} {build.tags} {build.platforms}" for build in actions.builds),
    )
    actions.storage.artifacts.append(artifact)
    for origin in (origin for file in uploaded for origin in _list_origins(file)):
        for index in list_builds(origin, context):
            actions.builds[index] = replace(actions.builds[index], digest_artifact=remove_marks(artifact.name))


def upload_sbom(step: ActionStep, command: list[str]) -> None:
    """Record the artifact of `anchore/sbom-action`: one file with the name of the artifact and the output of Syft."""
    context, name = step.context, step.value("artifact-name", "${name}.json")
    created = sboms.find_created_sboms(command, context, context.actions.files)
    file = ArtifactFile((name,), None, JobFile(job=context.identity), created[1] if created is not None else None)
    context.actions.storage.artifacts.append(Artifact(name=name, job=context.identity, files=[file], is_complete=True))


def _list_files(context: JobContext) -> dict[str, JobFile]:
    """Return the files that scripts and actions wrote or edited, by their full paths."""
    actions = context.actions
    names = {file.name for file in actions.storage.by_path.values()}
    files = {full_path("", name): JobFile(name=name) for name in actions.sboms if name not in names}
    files |= actions.storage.by_path
    return files | {full_path("", path): JobFile(text=text) for path, text in actions.edited_texts.items()}


def _common_folder(patterns: list[str], *, is_file: bool) -> list[str]:
    """Return the parts of the folder that contains all patterns."""
    starts = []
    for parts in map(split_path, patterns):
        wildcard = next((index for index, part in enumerate(parts) if "*" in part or "?" in part), len(parts))
        starts.append([part for part in parts[: wildcard - is_file] if part != "."])
    return [parts[0] for parts in itertools.takewhile(lambda parts: len(set(parts)) == 1, zip(*starts, strict=False))]


def _detach(text: str, context: JobContext) -> Parts:
    """Return a text whose references have the same origins in other jobs."""
    parts, position = list[str | tuple[str, Trace]](), 0
    for start, end in find_references(text)[:MAX_REFERENCES]:
        reference = text[start:end]
        origin = find_origin(reference, context, context.actions.files)
        is_output = reference.startswith("${{ steps.")
        if is_output or (reference.startswith("$(") and origin.kind not in {"other", "input", "none"}):
            name = reference[:-2].partition(".outputs.")[2].strip().partition(".")[0] if is_output else ""
            parts += [text[position:start], (name or "value", origin)]
            position = end
    return (*parts, text[position:])


def _attach(parts: Parts, context: JobContext) -> str:
    """Return a text with references that this job can resolve. They are the outputs of an additional step."""
    step, texts, outputs = f"artifact-{len(context.earlier_jobs)}", list[str](), dict[str, Trace]()
    for part in parts:
        if isinstance(part, str):
            texts.append(part)
        else:
            name = f"{part[0]}-{len(outputs)}"
            outputs[name] = part[1]
            texts.append(f"${{{{ steps.{step}.outputs.{name} }}}}")
    if outputs:
        context.earlier_jobs = {**context.earlier_jobs, step_key(context.identity, step): Actions(outputs=outputs)}
    return "".join(texts)


def _list_origins(file: ArtifactFile) -> Iterator[Trace]:
    """Yield the origins of the digests in the name and the content of a file."""
    references = [part[1] for part in (*file.path, *(file.text or ())) if not isinstance(part, str)]
    for origin in [*references, *([file.content.origin] if file.content.origin is not None else [])]:
        yield from (leaf for leaf in origins.leaves(origin) if leaf.kind in origins.SOUND)


def _find_artifacts(pattern: str, context: JobContext, *, upstream: bool = False) -> tuple[list[Artifact], bool]:
    """Return the matching artifacts that exist for certain, and whether there can be others. `upstream`: those of the
    run that started this one."""
    jobs = [actions for key, actions in context.earlier_jobs.items() if (key == UPSTREAM_RUN) == upstream]
    sources = [actions.storage for actions in (jobs if upstream else [*jobs, context.actions])]
    artifacts = [artifact for files in sources for artifact in files.artifacts if matches(pattern, artifact.name)]
    return artifacts, not sources or any(files.has_unknown_artifacts for files in sources)


def download(step: ActionStep) -> None:
    """Record `actions/download-artifact`. Without a token, it ignores `run-id`."""
    run = step.value("run-id") if step.value("github-token") else ""
    _download(step, "other" if step.value("artifact-ids") else run)


def download_from_run(step: ActionStep) -> None:
    """Record `dawidd6/action-download-artifact`, which searches for a run unless `run_id` is set."""
    _download(step, "other" if step.is_enabled("name_is_regexp") else step.value("run_id", "other"))


def _download(step: ActionStep, run: str) -> None:
    context, folder, name = step.context, full_path("", step.value("path", ".")), step.value("name")
    if run not in _THIS_RUN:  # the download can replace them
        context.actions.storage.archives.clear()
    if run not in {*_THIS_RUN, UPSTREAM_RUN}:
        context.actions.storage.unknown_folders.append(folder)
        return
    artifacts, has_others = _find_artifacts(name or step.value("pattern", "*"), context, upstream=run == UPSTREAM_RUN)
    if (has_others and not (name and artifacts)) or not all(artifact.is_complete for artifact in artifacts):
        context.actions.storage.unknown_folders.append(folder)
    is_merged = bool(name) or step.is_enabled("merge-multiple") or step.is_enabled("merge_multiple")
    # upstream: actions/download-artifact src/download-artifact.ts, since 5.0.0
    is_single = len(artifacts) == 1 and (step.version or 5) >= 5
    targets: dict[str, list[tuple[Artifact, ArtifactFile]]] = {}
    for artifact in artifacts:
        folders = [folder] if is_merged else [full_path(folder, artifact.name), *([folder] if is_single else [])]
        if run in _THIS_RUN:
            archives = {full_path(folders[-1], file): images for file, images in artifact.archives.items()}
            context.actions.storage.archives |= archives
        for file in artifact.files[: MAX_FILES - min(len(targets), MAX_FILES)]:
            path = _attach(file.path, context)
            for target in folders:
                targets.setdefault(full_path(target, path), []).append((artifact, file))
    for path, candidates in targets.items():
        _add_file(path, candidates, context, by_name=bool(name))


def _add_file(
    path: str, candidates: list[tuple[Artifact, ArtifactFile]], context: JobContext, *, by_name: bool
) -> None:
    """Add a downloaded file. If several artifacts contain it with different digests, it can have any of them."""
    actions = context.actions
    _, file = min(candidates, key=lambda candidate: any(_list_origins(candidate[1])))
    content = replace(file.content, name=path, text=_attach(file.text, context) if file.text is not None else None)
    if _is_overwritten(path, candidates, by_name=by_name):
        content = JobFile(name=path, origin=Trace(kind="other"), job=content.job)
    elif content.text is None and content.origin is None:
        content = replace(content, origin=UNKNOWN)
    actions.storage.by_path[path] = content
    actions.edited_texts.pop(path, None)
    actions.files = {name: text for name, text in actions.files.items() if full_path("", name) != path}
    if content.text is not None:
        actions.files = {**actions.files, path: content.text}
    if file.sbom is not None:
        actions.sboms[path], actions.sbom_file_texts[path] = file.sbom, content.text or ""


def _is_overwritten(path: str, candidates: list[tuple[Artifact, ArtifactFile]], *, by_name: bool) -> bool:
    """Return whether several jobs of a run write the digests of their own images to the same file."""
    own = [
        artifact for artifact, file in candidates if any(origin.job == artifact.job for origin in _list_origins(file))
    ]
    if any(item.has_unknown_legs and "$" not in (f"{item.name} {path}" if by_name else path) for item in own):
        return True
    return len({artifact.name for artifact in own}) > 1 or len({artifact.leg for artifact in own}) > 1


def merge(step: ActionStep) -> None:
    """Record `actions/upload-artifact/merge`, which combines artifacts in a new one."""
    artifacts, has_others = _find_artifacts(step.value("pattern", "*"), step.context)
    name, is_separate = step.value("name", "merged-artifacts"), step.is_enabled("separate-directories")
    for artifact in artifacts:
        prefix = (f"{artifact.name}/",) if is_separate else ()
        files = [replace(file, path=(*prefix, *file.path)) for file in artifact.files]
        merged = replace(artifact, name=name, files=files, is_complete=artifact.is_complete and not has_others)
        step.context.actions.storage.artifacts.append(replace(merged, leg=artifact.name))
    step.context.actions.storage.has_unknown_artifacts |= has_others
