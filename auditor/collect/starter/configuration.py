"""Declare the signers and builders of the starter in auditor.yaml."""

import os
from collections.abc import Mapping, Sequence
from fnmatch import fnmatchcase
from pathlib import Path

from auditor.analysis.scope.declared import matches_images
from auditor.collect.starter.files import TextFile
from auditor.collect.starter.signers import ISSUER, KEY_FILE, Signer
from auditor.collect.starter.step import Step
from auditor.collect.starter.team import Team
from auditor.config import NAME, NAMES
from auditor.readers.text.flow_style import flow_style
from auditor.readers.text.yaml import Node
from auditor.words import join_quoted

_DETECTED = "# Your sources are detected. If you add `sources`, copy the whole key from `auditor init --stdout`."


def declare_signers(step: Step, team: Team, signers: Sequence[Signer], folders: Mapping[Signer, Path]) -> None:
    """Add or edit the auditor.yaml of the audited folder, and that of each repository which the step changes. The pull
    request check of a repository reads only its own file. `folders`: those of the policies."""
    by_folder: dict[Path, list[Signer]] = {team.root: list(signers)}
    for signer in signers:
        policies = [team.find_clone(folders[signer])] if signer in folders else []
        for clone in {team.find_folder(signer.repository), *policies} - {team.root}:
            by_folder.setdefault(clone, []).append(signer)
    for folder, own in sorted(by_folder.items()):
        entries = [_describe_signer(step, team, signer, folder) for signer in own]
        path = next((folder / name for name in NAMES if (folder / name).exists()), None)
        if path is None:
            step.files[folder / NAME] = "\n".join([_DETECTED, *_format_scope(own, entries)]) + "\n"
            continue
        file = team.read(path)
        _edit_scope(step, team, file, own, entries)
        for policies_folder in {folders[each] for each in own if each in folders}:
            _add_manifests(step, file, policies_folder)


def _describe_signer(step: Step, team: Team, signer: Signer, folder: Path) -> dict[str, str]:
    """Return the entry of `scope.signers` for the auditor.yaml in a folder. A key outside of the folder is copied."""
    if signer.key_file is None:
        return {"name": signer.name, "issuer": ISSUER, "identity": signer.identity}
    path = signer.key_file
    if not path.is_relative_to(folder):
        clone = team.find_folder(signer.repository)
        path = (clone if clone.is_relative_to(folder) else folder) / KEY_FILE
        step.files[path] = signer.key + "\n"
    return {"name": signer.name, "public_key": path.relative_to(folder).as_posix()}


def _list_images(signers: Sequence[Signer]) -> list[str]:
    return sorted({image for signer in signers for image in signer.images})


def _list_builders(signers: Sequence[Signer]) -> list[str]:
    return sorted({builder for signer in signers for builder in signer.builders})


def _format_scope(signers: Sequence[Signer], entries: Sequence[dict[str, str]]) -> list[str]:
    return [
        "scope:",
        "  production:",
        f"    images: {flow_style(_list_images(signers))}",
        "  signers:",
        *(f"    - {flow_style(entry)}" for entry in entries),
        f"  builders: {flow_style(_list_builders(signers))}",
    ]


def _edit_scope(
    step: Step, team: Team, file: TextFile, signers: Sequence[Signer], entries: Sequence[dict[str, str]]
) -> None:
    root = file.find()
    scope = root.get("scope") if root else None
    if root is None or scope is None or scope.entries is None:
        text, lines = "Declare your images, and who signs and builds them.", _format_scope(signers, entries)
        step.edit(file.set_entry(root, text, lines, next(iter(root.keys))) if root else file.describe(0, text, lines))
        return
    declared = {each.text_at(key) for each in scope.children("signers") for key in ("identity", "public_key")}
    missing = [entry for entry in entries if declared.isdisjoint(set(entry.values()) - {entry["name"], ISSUER})]
    step.edit(
        file.add_items(scope, "signers", "Trust the signer.", missing),
        file.add_items(scope, "builders", "Trust the builder.", _list_builders(signers)),
    )
    _edit_images(step, team, file, scope, _list_images(signers))


def _edit_images(step: Step, team: Team, file: TextFile, scope: Node, images: Sequence[str]) -> None:
    """List the images by name. No policy could cover a pattern, because each policy has the images of one signer."""
    production = scope.get("production")
    if production is None or production.entries is None:
        step.edit(file.set_entry(scope, "List your images.", ["production:", f"  images: {flow_style(list(images))}"]))
        return
    declared = production.texts_at("images")
    patterns = [each for each in declared if each not in images and any(matches_images([each], it) for it in images)]
    if not patterns:
        step.edit(file.add_items(production, "images", "List your images.", images))
        return
    running = (image for runner in team.runners for image in runner.images if matches_images(patterns, image))
    names = sorted({*images, *running, *declared} - set(patterns))
    text = f"List your images instead of {join_quoted(patterns)}, because each image trusts only its own signer."
    step.edit(file.set_entry(production, text, [f"images: {flow_style(names)}"]))


def _add_manifests(step: Step, file: TextFile, policies: Path) -> None:
    """Add the folder of the policies to `sources`, unless the sources are detected or already include it."""
    root = file.find()
    sources = root.get("sources") if root else None
    if sources is None or sources.entries is None or not policies.is_relative_to(file.path.parent):
        return
    name, text = Path(os.path.relpath(policies, file.path.parent)), "Let `auditor` read the policies."
    node = sources.get("kubernetes")
    entries = [] if node is None else node.items or [node]
    paths = [path for entry in entries for path in entry.texts_at("manifests")]
    if any(name.is_relative_to(path) or fnmatchcase(f"{name.as_posix()}/a.yaml", path) for path in paths):
        return
    if any(path.name.endswith("-policies.yaml") and path.is_relative_to(file.path.parent) for path in step.files):
        step.note(
            f"`auditor check` reads the {file.path.name} of the base branch. Merge its edits and `{name.as_posix()}/` "
            "first, and the new object that applies this folder in a second pull request."
        )
    if entries:
        step.edit(file.add_items(entries[0], "manifests", text, [f"{name.as_posix()}/"]))
    else:
        step.edit(file.set_entry(sources, text, [f"kubernetes: {flow_style({'manifests': [f'{name.as_posix()}/']})}"]))
