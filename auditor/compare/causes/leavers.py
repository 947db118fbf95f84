"""Changes of the list of leavers. Reports contain only the leavers whose last day has passed."""

from collections.abc import Iterator

from auditor.compare.causes.context import Audits, RuleChange, format_names
from auditor.model.cause import Cause
from auditor.model.facts.reviews import Leaver
from auditor.model.record import group_by
from auditor.model.report import Report

CONTROL = "access.leavers_removed"


def find_dropped_leavers(old: Report, new: Report) -> dict[str, Leaver]:
    """Return the leavers whom the newer report lacks under all of their names, or lists with a later last day."""
    if old.access is None or new.access is None:
        return {}
    days = {name: one.left_on for identity, one in new.access.leavers.items() for name in (identity, *one.names)}
    return {
        identity: one
        for identity, one in old.access.leavers.items()
        if one.left_on < new.as_of[:10]
        and not any(name in days and days[name] <= one.left_on for name in (identity, *one.names))
    }


def leaver_changes(audits: Audits) -> Iterator[RuleChange]:
    """Yield a change for the first list of leavers, for the removal of the last one, or for each file that drops some."""
    old, new = audits.old, audits.new
    is_listed = new.scope.has_leavers is True
    if is_listed != (old.scope.has_leavers is True):
        key = "leavers_file" if "leavers_file" in (new if is_listed else old).scope.places else "leavers"
        text = f"`scope.{key}` was {'added' if is_listed else 'removed'}"
        yield RuleChange(audits.setting_cause("scope", text, ["scope", key], weakens=not is_listed), collects=True)
        return
    for source_id, dropped in group_by(find_dropped_leavers(old, new).items(), lambda item: item[1].at.source).items():
        were, have = ("were", "have") if dropped[1:] else ("was", "has")
        text = f"{format_names([one.name for _, one in dropped])} {were} removed from the leavers, or {have} a later last day"
        source = old.sources.get(source_id)
        if source is None or source.kind == "configuration":
            cause = audits.setting_cause("scope", text, ["scope", "leavers"], weakens=True, controls=[CONTROL])
        elif source_id in new.sources and not new.sources[source_id].sha256:
            continue  # the file is unreadable, which is a gap
        else:
            before, after = (hashes.get(source.uri, "") for hashes in audits.file_hashes)
            cause = Cause(kind="scope", text=text, weakens=True, controls=[CONTROL])
            cause = audits.checkouts.locate(cause, source.uri, *audits.checkouts.find_edit(source.uri, before, after))
        yield RuleChange(cause, resources=[identity for identity, _ in dropped])
