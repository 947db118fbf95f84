"""Find the builds and checks that do not get the commit of their run. They count only for the code that they get."""

from collections.abc import Collection, Sequence

from msgspec.structs import replace

from auditor.analysis.steps.inputs.checked_out_code import CheckedOutCode, Revision
from auditor.model.facts.actions import OtherCommit
from auditor.model.facts.inputs import Input
from auditor.model.place import At


def mark_builds(code: CheckedOutCode, first: int, folders: Collection[str], branches: Collection[str] = ()) -> None:
    """Set `other_commit` of the builds from the position `first`. `folders`: the checkouts that they may use.
    `branches`: those whose pushes start the run, empty if they are unknown."""
    builds = code.context.actions.builds
    for index, build in enumerate(builds[first:], first):
        found = [
            OtherCommit(
                name=item.name,
                certain=len(folders) == 1 and _precedes(revision, build.at) and _differs(item, branches),
                at=revision.at,
            )
            for folder in folders
            for revision in _list_current(code.revisions, folder, build.at)
            for item in revision.inputs
            # The commit of the run determines a pinned repository. One beside the own checkout only has tools.
            if not item.repository or (item.origin != "pinned" and len(folders) == 1)
        ]
        if found:
            builds[index] = replace(build, other_commit=max(found, key=lambda each: each.certain))


def mark_checks(code: CheckedOutCode, first: int, folders: Collection[str]) -> None:
    """Record that the checks of a pull request from the position `first` cannot block it, if they get a fixed ref."""
    checks = code.context.actions.checks
    for index, check in enumerate(checks[first:], first):
        names = [_name_fixed_ref(_list_current(code.revisions, folder, check.at), check.at) for folder in folders]
        if check.blocks and names and all(names):
            why = f"the job checks out `{names[0]}` instead of the proposed commit"
            checks[index] = replace(check, blocks=False, why=why)


def _list_current(revisions: Sequence[Revision], folder: str, at: At) -> list[Revision]:
    """Return the revisions whose files a folder has when a command runs. Its script can check out others afterward."""
    current: list[Revision] = []
    for each in revisions:
        if each.folder == folder and not (each.at.source == at.source and each.at.line > at.line):
            current = [each] if each.replaces else [*current, each]
    return current


def _precedes(revision: Revision, at: At) -> bool:
    """Return whether a revision has replaced all files before a command. The order within a line is unknown."""
    return revision.replaces and revision.at != at


def _differs(item: Input, branches: Collection[str]) -> bool:
    """Return whether code is known to be another commit. The tip of the run's own branch is usually the same."""
    if item.repository or item.origin != "ref":
        return not item.repository and item.origin in {"pinned", "starter"}
    return bool(branches and item.ref) and "*" not in item.ref and item.ref.removeprefix("branch ") not in branches


def _name_fixed_ref(current: Sequence[Revision], at: At) -> str:
    """Return the only ref in a folder, "" if it may have the code of a pull request or belongs to another repository."""
    if len(current) != 1 or not _precedes(current[0], at) or current[0].may_be_own:
        return ""
    inputs = current[0].inputs
    is_fixed = all(each.origin in {"pinned", "ref"} and each.ref != "*" and not each.repository for each in inputs)
    return inputs[0].name if inputs and is_fixed else ""
