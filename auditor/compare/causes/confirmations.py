"""Changes of confirmations, and the results that they explain."""

from collections.abc import Callable, Iterator, Mapping
from typing import Any

from msgspec.structs import replace

from auditor.compare.causes.context import Audits, RuleChange, format_names
from auditor.compare.causes.waivers import MOST_WITH_COMMIT
from auditor.compare.facts import rename_id
from auditor.config.shared_entries import expand_values
from auditor.model.cause import Cause
from auditor.model.facts.organization import CONFIRMATIONS
from auditor.model.report import ConfirmationLine, Report, Result

_DETAILS = ("question", "fingerprint", "bypass_actors", "reason", "requested_by", "approved_by", "expires")
type _Pairs = dict[str, tuple[ConfirmationLine | None, ConfirmationLine | None]]


def confirmation_changes(audits: Audits) -> Iterator[RuleChange]:
    """Yield a change for each confirmation that was added, removed or edited, or that now confirms a question."""
    pairs = _pair(audits.old, audits.new, audits.renamed)
    converted = _find_converted(pairs, audits.new)
    changed = (
        (identity, *pair, *(("was converted after an upgrade", False) if identity in converted else _describe(*pair)))
        for identity, pair in pairs.items()
        if converted.get(identity, identity) == identity
    )
    for number, (identity, old, new, verb, weakens) in enumerate(change for change in changed if change[3]):
        text, line = f"{_name(identity)} {verb}", new.at.line if new is not None and new.at is not None else 0
        if number < MOST_WITH_COMMIT:
            select = _select_entries({version.question for version in (old, new) if version is not None})
            cause = audits.setting_cause("waiver", text, ["confirmations"], weakens=weakens, line=line, select=select)
        else:
            cause = Cause(kind="waiver", text=text, weakens=weakens, file=audits.configuration_file, line=line)
        cause = replace(cause, edit="removal") if new is None else cause
        yield RuleChange(cause, waivers=[CONFIRMATIONS + identity])


def list_new_confirmations(old: Report, new: Report) -> Iterator[str]:
    """Yield the questions that only the newer rules confirm, or that they confirm for longer."""
    pairs = _pair(old, new, {})
    converted = _find_converted(pairs, new)
    for identity, (before, after) in pairs.items():
        if after is not None and identity not in converted and _describe(before, after)[1]:
            yield f"the question {identity}: confirmed until {after.expires}"


def list_edited_confirmations(old: Report, new: Report) -> Iterator[tuple[ConfirmationLine, bool]]:
    """Yield each confirmation that only the newer rules contain in this form, and whether it was added."""
    for before, after in _pair(old, new, {}).values():
        if after is not None and (before is None or _is_edited(before, after)):
            yield after, before is None


class ConfirmationCauses:
    """Explains changed results with confirmations. `edits`: ID of a confirmation as a resource -> its change."""

    def __init__(self, audits: Audits, edits: Mapping[str, Cause]) -> None:
        self._audits, self._edits = audits, edits
        self._pairs = _pair(audits.old, audits.new, audits.renamed)

    def explain(self, subject: str, was: Result | None, now: Result | None) -> Cause | None:
        """Return the edit, expiry or lapse of a confirmation that a result rests on, rested on, or is about."""
        if subject.startswith(CONFIRMATIONS):
            questions = [subject.removeprefix(CONFIRMATIONS)]
        elif now is not None and now.status == "unknown":
            questions = now.confirmed_by or (was is not None and was.confirmed_by) or []
        else:
            return None
        current = [rename_id(identity, self._audits.renamed) for identity in questions]
        edits = (self._edits.get(CONFIRMATIONS + identity) for identity in current)
        return next(filter(None, (*map(self._explain_end, current), *edits)), None)

    def _explain_end(self, identity: str) -> Cause | None:
        """Return why a confirmation is no longer valid, although it was not edited."""
        old, new = self._pairs.get(identity, (None, None))
        if old is None or new is None or old.state == new.state or _is_edited(old, new):
            return None
        file, line = self._audits.configuration_file, new.at.line if new.at else 0
        if new.state == "expired":
            return Cause(kind="time", text=f"{_name(identity)} expired on {new.expires}", file=file, line=line)
        text = f"{_name(identity)} lapsed, because its question changed"
        return Cause(kind="waiver", text=text, file=file, line=line) if new.state == "lapsed" else None


def _pair(old: Report, new: Report, renamed: Mapping[str, str]) -> _Pairs:
    """Return the older and the newer confirmation of each question, by its current ID."""
    before, after = ({rename_id(line.question, renamed): line for line in side.confirmations} for side in (old, new))
    return {identity: (before.get(identity), after.get(identity)) for identity in after | before}


def _find_converted(pairs: _Pairs, report: Report) -> dict[str, str]:
    """Return the former and the current ID of each confirmation that `auditor upgrade` has converted -> the current ID."""
    edited = {name: pair for name, pair in pairs.items() if len({each and each.fingerprint for each in pair}) > 1}
    before, after = ([(name, line) for name, pair in edited.items() if (line := pair[side])] for side in (0, 1))
    if not (before and after):
        return {}
    from auditor.policy.upgrade.questions import CurrentQuestions, is_converted

    questions = CurrentQuestions(report)
    return {
        name: current
        for former, old in before
        for current, new in after
        if is_converted(old, new, questions)
        for name in (former, current)
    }


def _describe(old: ConfirmationLine | None, new: ConfirmationLine | None) -> tuple[str, bool]:
    """Return what happened to a confirmation, "" if nothing did, and whether it accepts more."""
    if new is None:
        return "was removed", False
    may_apply = _may_apply(new)
    if old is None:
        added = f"with the expiry date {new.expires} was added"
        return added if may_apply else f"was added, but has no effect ({new.state})", may_apply
    if new.expires > old.expires:
        return f"was extended from {old.expires or 'no date'} to {new.expires}", may_apply
    if new.fingerprint != old.fingerprint:
        return "was renewed for a changed subject", may_apply
    if new.bypass_actors != old.bypass_actors:
        return "names other bypass actors", may_apply
    if new.is_valid and not _may_apply(old):
        return "was edited, and is now valid" if _is_edited(old, new) else "is now valid", True
    return "was edited" if _is_edited(old, new) else "", may_apply and not _may_apply(old) and _is_edited(old, new)


def _may_apply(line: ConfirmationLine) -> bool:
    return line.is_valid or line.state == "not judged"


def _is_edited(old: ConfirmationLine, new: ConfirmationLine) -> bool:
    return any(getattr(old, field) != getattr(new, field) for field in _DETAILS)


def _name(identity: str) -> str:
    return f"The confirmation of {format_names([identity])}"


def _select_entries(questions: set[str]) -> Callable[[Any], object]:
    """Return a function that selects the entries for these questions from the value of `confirmations`."""
    return lambda entries: [
        entry for entry in expand_values("confirmations", entries) if str(entry.get("question")) in questions
    ]
