"""Decide which findings have one cause, and therefore count as one deviation.

A row of the list states one duration and one ending. Findings that differ in these are never joined.
"""

from collections.abc import Hashable, Iterable, Sequence

from auditor.model.assessment import Deviation
from auditor.model.record import group_by
from auditor.reports.common.repeated import mask_names
from auditor.runs.assessment.acceptances import is_accepted


def group(findings: Iterable[tuple[str, str, Deviation]]) -> list[list[Deviation]]:
    """Return findings about settings by their cause. Each comes with its control and its aspect.

    A mistake that several resources repeat is one series, such as a missing CODEOWNERS file. Series are joined if one
    change began them, or if the report has the same problems for them, such as the rules of one branch. They must agree
    in all their causes. Otherwise, shared resources would chain unrelated findings together.
    """
    repeated = group_by(findings, lambda item: (item[0], item[1], _describe_course(item[2]), _mask_messages(item[2])))
    series = [[deviation for _, _, deviation in same] for same in repeated.values()]
    joined = group_by(series, lambda same: (_describe_course(same[0]), _list_changes(same[0]) or _list_problems(same)))
    return [[deviation for same in each for deviation in same] for each in joined.values()]


def _describe_course(deviation: Deviation) -> Hashable:
    """Return what a row states about all of its findings: how they began, how they ended, and their acceptance."""
    beginning = deviation.earlier, deviation.first, _list_changes(deviation)
    ending = deviation.last, deviation.correction.run, deviation.correction.kind
    return beginning, ending, deviation.standing, is_accepted(deviation), bool(deviation.unwaived)


def _mask_messages(deviation: Deviation) -> Hashable:
    names = [name for where in deviation.subjects for name in (where.subject, where.container)]
    return frozenset(mask_names(message, *names) for message in deviation.found)


def _list_changes(deviation: Deviation) -> Hashable:
    """Return the edits of files and settings that began a finding. A new rule or the passing of time only reveals one."""
    edits = (cause for cause in deviation.causes if cause.kind in {"file", "setting"})
    return frozenset((cause.text, cause.file, cause.commit) for cause in edits)


def _list_problems(series: Sequence[Deviation]) -> Hashable:
    return frozenset(where.problem or deviation.number for deviation in series for where in deviation.subjects)
