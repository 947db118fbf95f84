"""Changes of the policies and of `auditor` itself. The direction of changed logic cannot be determined, so it may weaken
the rules."""

import posixpath
import re
from collections.abc import Collection, Iterator

from auditor.compare.causes.checkouts import content_hash
from auditor.compare.causes.context import Audits, Policies, RuleChange, format_names
from auditor.compare.edits import find_edits
from auditor.compare.policy_logic import has_same_logic
from auditor.model.cause import Cause
from auditor.model.report import Report
from auditor.package_data import is_built_in_policy
from auditor.words import plural

MOST_CONTROLS = 3
"""Maximum number of added, changed or removed controls of a build that are named."""
_PACKAGE = re.compile(r"(?m)^package\s+([\w.]+)")


def policy_changes(audits: Audits) -> Iterator[RuleChange]:
    """Yield a change for each policy of the user."""
    old, new = audits.old, audits.new
    if audits.policies is not None:
        before, after = audits.policies
        for path in sorted(path for path in {*before, *after} if before.get(path) != after.get(path)):
            if (file := _own_file(audits, path)) and not has_same_logic(before.get(path), after.get(path)):
                yield _own_policy(audits, audits.policies, path, file)
    elif old.policies_sha256 != new.policies_sha256 and not audits.is_upgrade:
        names = old.controls.keys() | new.controls.keys()
        removed = sorted(old.controls.keys() - new.controls.keys()) if old.only == new.only else []
        text = "The policies changed" + (f", and no longer contain {format_names(removed)}" if removed else "")
        cause = Cause(kind="policy", text=text, weakens=True)
        yield RuleChange(cause, evaluates=names, selects=old.controls.keys() ^ new.controls.keys())


def has_other_built_ins(audits: Audits) -> bool:
    """Return whether a built-in policy differs."""
    return bool(_changed_built_ins(audits))


def _changed_built_ins(audits: Audits) -> list[str]:
    before, after = audits.policies or ({}, {})
    paths = (path for path in {*before, *after} if before.get(path) != after.get(path))
    return sorted(path for path in paths if not _own_file(audits, path))


def describe_build(audits: Audits) -> Cause:
    """Return one cause for another version or build with all its policies."""
    versions = [report.tool.get("version", "") for report in (audits.old, audits.new)]
    is_other_version = versions[0] != versions[1]
    text = (
        f"`auditor` changed from {versions[0]} to {versions[1]}"
        if is_other_version
        else "The build of `auditor` changed"
    )
    if audits.policies is None:
        weakens = audits.old.policies_sha256 != audits.new.policies_sha256
        return Cause(kind="policy" if weakens else "build", text=text, weakens=weakens, upgrade="only")
    before, after = audits.policies
    paths = [path for path in _changed_built_ins(audits) if not has_same_logic(before.get(path), after.get(path))]
    controls = _controls_of(audits, audits.policies, paths)
    added = [name for name in controls if name not in audits.old.controls]
    removed = [name for name in controls if name not in audits.new.controls]
    changed = [name for name in controls if name not in {*added, *removed}]
    parts = [
        f"{plural(len(names), 'control')} {verb}" + (f" ({format_names(names)})" if len(names) <= MOST_CONTROLS else "")
        for names, verb in ((removed, "removed"), (changed, "changed"), (added, "added"))
        if names
    ]
    text += f": {', '.join(parts)}" if parts else ", with the same policy logic" if not paths else ""
    weakens = bool(removed or changed)
    return Cause(kind="policy" if weakens else "build", text=text, weakens=weakens, controls=controls, upgrade="only")


def _own_file(audits: Audits, path: str) -> str:
    """Return the file of a policy of the user, "" for a built-in policy."""
    if is_built_in_policy(path):
        return ""
    label, _, rest = path.partition("/")
    documents = (audits.changes.new, audits.changes.old) if audits.changes is not None else ()
    folders = (posixpath.normpath(folder) for document in documents for folder in document.configuration.policies)
    folder = next((folder for folder in folders if posixpath.basename(folder) == label), "")
    return f"{folder}/{rest}" if folder else "" if label == "policies" else path


def _own_policy(audits: Audits, policies: Policies, path: str, file: str) -> RuleChange:
    before, after = (texts.get(path, "") for texts in policies)
    controls = _controls_of(audits, policies, [path])
    name = f"The policy of {format_names(controls)}" if controls else f"The policy `{path}`"
    verb = "changed" if before and after else "was added" if after else "was removed"
    selects = set(controls) & (audits.old.controls.keys() ^ audits.new.controls.keys())
    is_new_control = not before and bool(controls) and selects == set(controls)
    was, now = (_list_replaced(report, controls) for report in (audits.old, audits.new))
    text = f"{name} {verb}" + f", and replaces {format_names(sorted(now - was))}" * bool(now - was)
    selects |= was ^ now
    cause = Cause(kind="policy", text=text, weakens=not is_new_control or bool(now - was), controls=controls)
    line = next(iter(find_edits(before, after).lines), 0) if before and after else 0
    commit = audits.checkouts.find(file, content_hash, content_hash(before.encode()), content_hash(after.encode()))
    return RuleChange(audits.checkouts.locate(cause, file, line, commit), evaluates=controls, selects=selects)


def _list_replaced(report: Report, controls: Collection[str]) -> set[str]:
    return {name for name, control in report.controls.items() if control.replaced_by in controls}


def _controls_of(audits: Audits, policies: Policies, paths: Collection[str]) -> list[str]:
    """Return the controls that these modules define, or that use them directly or through other modules."""
    modules = [module for texts in policies for module in texts.items()]
    affected, pending = set(paths), set(paths)
    while pending:
        packages = {match[1] for path, text in modules if path in pending and (match := _PACKAGE.search(text))}
        names = "|".join(map(re.escape, packages)) or "(?!)"
        uses = re.compile(rf"(?m)\bdata\.(?:{names})\b|^package\s+(?:{names})\s*$")
        pending = {path for path, text in modules if path not in affected and uses.search(text)}
        affected |= pending
    reports = (audits.old, audits.new)
    return sorted({name for report in reports for name, control in report.controls.items() if control.file in affected})
