"""The answer of a bundle: the number of people in the last run, since when it holds, and what it rests on."""

from collections.abc import Callable, Iterator, Sequence

from auditor.model.assessment import Assessment, ServiceState
from auditor.model.history import Seen
from auditor.model.record import group_by
from auditor.reports.common.words import one_line, sentences
from auditor.runs.assessment import services
from auditor.runs.history.wording import format_run
from auditor.words import inflect, join_words, plural, shorten_list

_MAX_NUMBERS = 3
"""Maximum number of different numbers of people in a statement."""
_MAX_NAMES = 4


def describe_answer(assessment: Assessment) -> Iterator[str]:
    """Yield the answer with the runs for which it holds, and then the statements of management that it rests on."""
    if not assessment.services:
        yield from ["No run recorded how many people it takes to change production."] * bool(assessment.controls)
        return
    runs = [run for run in assessment.runs if run.run not in assessment.bare]
    current = [state for state in assessment.services if state.last == runs[-1]]
    if not assessment.answer:
        yield _describe_fewest(assessment.services, "needed to change production")
        return
    start = _find_start(assessment.services, runs)
    parts = [f"On {runs[-1].as_of[:10]}: {assessment.answer}"]
    if start:
        earlier = set(runs[:start])
        parts += [
            f"The answer changed during the period, and holds only since {format_run(runs[start])}",
            _describe_fewest([state for state in assessment.services if state.first in earlier], "needed before"),
        ]
    elif runs[1:]:
        parts.append(f"The number was the same in all {len(runs):,} evaluated runs")
    if assessment.first < runs[0].as_of[:10]:
        parts.append(f"No run shows the number before {runs[0].as_of[:10]}")
    yield sentences(parts)
    if stated := [state for state in current if state.statements]:
        yield _describe_statements(assessment, stated)


def summarize_answer(assessment: Assessment) -> str:
    """Return the answer for the cover: the number of people, since when it holds, and the lowest number before."""
    runs = [run for run in assessment.runs if run.run not in assessment.bare]
    if not assessment.services:
        return "No run recorded how many people it takes to change production."
    if not assessment.answer:
        return _describe_fewest(assessment.services, "needed to change production")
    start = _find_start(assessment.services, runs)
    day, answer = runs[start].as_of[:10], assessment.answer[:1].lower() + assessment.answer[1:]
    parts = [f"{'Since' if runs[1:] else 'As of'} {day}, {answer}"]
    if any(state.statements for state in assessment.services if state.last == runs[-1]):
        parts.append("The statements were not tested")
    if start:
        earlier = set(runs[:start])
        parts.append(_describe_earlier([state for state in assessment.services if state.first in earlier]))
    if assessment.first < runs[0].as_of[:10]:
        parts.append(f"No run shows the number before {runs[0].as_of[:10] if start else 'that day'}")
    return sentences(parts)


def _describe_earlier(states: Sequence[ServiceState]) -> str:
    """Return the lowest number of people in these states, as a sentence."""
    if not states:
        return "The earlier runs recorded no number"
    lowest = services.find_lowest(states)
    if lowest.is_open:
        return "Before that day, people without write access could change production"
    if lowest.most == lowest.people == 1:
        return "Before that day, one person was enough"
    if lowest.people <= 1:
        return "Before that day, it is unknown whether one person was enough"
    return f"Before that day, a change needed {services.describe_number(lowest)}"


def _find_start(states: Sequence[ServiceState], runs: Sequence[Seen]) -> int:
    """Return the index of the run since which the numbers are the same. A service that appears or disappears is no
    change if another service has its number. A number that begins to rest on statements is one."""
    positions = {run: index for index, run in enumerate(runs)}
    numbers: list[dict[str, tuple[str, bool]]] = [{} for _ in runs]
    for state in states:
        for index in range(positions[state.first], positions[state.last] + 1):
            numbers[index][state.service] = state.number, bool(state.statements)
    last = numbers[-1]
    for index, own in reversed(list(enumerate(numbers))):
        if {*own.values()} != {*last.values()} or any(last.get(name, it) != it for name, it in own.items()):
            return index + 1
    return 0


def _describe_fewest(states: Sequence[ServiceState], when: str) -> str:
    """Return the smallest number of people that each service needed in these states."""
    lowest = services.lowest_states(states)
    outsiders = _list_numbers([state for state in lowest if state.is_open], services.describe_number)
    numbers = _list_numbers([state for state in lowest if not state.is_open], services.describe_number)
    counted = f"Fewest people {when}, on the evaluated paths: {shorten_list(numbers, _MAX_NUMBERS, '; ')}"
    return sentences([*outsiders, counted * bool(numbers)]) or "The earlier runs recorded no number."


def _list_numbers(states: Sequence[ServiceState], describe_number: Callable[[ServiceState], str]) -> list[str]:
    """Return each number with its service, or with the number of its services."""
    return [
        one_line(f"{number} ({plural(len(same), 'service') if same[1:] else same[0].service})")
        for number, same in group_by(states, describe_number).items()
    ]


def _describe_statements(assessment: Assessment, states: Sequence[ServiceState]) -> str:
    """Return what evidence alone shows for these services, and who made their statements."""
    statements = list(dict.fromkeys(each for state in states for each in state.statements))
    people = dict.fromkeys(name for each in statements for name in (each.requested_by, each.approved_by))
    questions = {each.question for each in statements}
    since = max(
        period.first.as_of[:10]
        for period in assessment.confirmations
        if period.last == states[0].last and period.confirmation.question in questions
    )
    numbers = shorten_list(_list_numbers(states, lambda state: state.by_evidence), _MAX_NUMBERS, "; ")
    subject = inflect(len(statements), "The statement is", "The statements are")
    names = shorten_list(list(people), _MAX_NAMES) if len(people) > _MAX_NAMES else join_words(list(people))
    return one_line(
        f"Evidence alone shows {numbers}. {subject} by {names}, {'all ' * bool(statements[1:])}valid since "
        f"{since}, and not tested. The table of services names {inflect(len(statements), 'it', 'them')}."
    )
