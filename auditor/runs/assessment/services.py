"""Find how many people it took to change each service during the period, and what this number does not cover."""

from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence

import msgspec
from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.questions import accepted_bypasses
from auditor.analysis.scope.services import describe_assumption
from auditor.compare.facts import rename_id
from auditor.model.assessment import OPEN, ControlEvidence, ServiceState, Statement
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import OtherSystem, Service
from auditor.model.history import Seen
from auditor.model.layout import Layout
from auditor.model.record import group_by
from auditor.model.report import ConfirmationLine, Report
from auditor.reports.common import answer, services
from auditor.reports.common.baseline import mark_existing
from auditor.reports.common.questions import describe_basis
from auditor.reports.common.words import one_line
from auditor.runs.history.reading import Reader, RunEntry, StoredControl, StoredResult, load_member
from auditor.runs.history.timeline import Timeline, run_reference
from auditor.words import shorten_list

_MOST_LIMITS = 12


class _Question(Struct, frozen=True, gc=False):
    services: list[str] = []
    confirmation: int | None = None
    other_confirmations: list[int] = []


class _Basis(Struct, frozen=True):
    """What the numbers of one run rest on, besides its evidence."""

    required: int
    statements: Mapping[str, list[Statement]]
    """Confirmations by the current name of their service."""


def state_answer(report: Report, layout: Layout) -> str:
    """Return the sentence with which a stored report begins. Empty if it has no services."""
    if "last_answer" in layout.lacks:
        return ""
    return one_line(answer.state_number(mark_existing(report), counts_repositories="service_shares" in layout.lacks))


def find_states(timeline: Timeline, reader: Reader) -> list[ServiceState]:
    """Return the states of all services, starting with the service that needed the fewest people. Raises StoreError."""
    changes: dict[int, dict[str, StoredResult | None]] = defaultdict(dict)
    for (control, _, subject), results in timeline.results.items():
        for change in results if control == PEOPLE_CONTROL else ():
            changes[change.run][subject] = change.result
    current: dict[str, StoredResult] = {}
    states: dict[str, list[ServiceState]] = defaultdict(list)
    previous = None
    counts = load_member(reader.store, timeline.runs, "services", dict[str, Service])
    for index, ((entry, stored), basis) in enumerate(zip(counts, _load_bases(timeline.runs, reader), strict=True)):
        current = {
            name: result
            for name, result in (current | changes[index]).items()
            if result and result.status != "not_applicable"
        }
        run, names = run_reference(entry), reader.current_names(entry)
        found = {rename_id(name, names): service for name, service in (stored or {}).items()}
        for name in found.keys() | current.keys():
            state = _create_state(name, found.get(name), current.get(name), basis, reader, run)
            last = states[name][-1] if states[name] else None
            if last is not None and last.last == previous and replace(last, first=run, last=run) == state:
                states[name][-1] = replace(last, last=run)
            else:
                states[name].append(state)
        previous = run
    ordered = sorted(states, key=lambda name: (min(map(_order, states[name])), name))
    return [state for name in ordered for state in states[name]]


def _load_bases(runs: Sequence[RunEntry], reader: Reader) -> Iterator[_Basis]:
    """Yield the basis of each run. Raises StoreError."""
    for (entry, controls), (_, lines) in zip(
        load_member(reader.store, runs, "controls", dict[str, StoredControl]),
        load_member(reader.store, runs, "confirmations", list[ConfirmationLine]),
        strict=True,
    ):
        statements: dict[str, list[Statement]] = defaultdict(list)
        if lines:
            [(_, questions)] = load_member(reader.store, [entry], "questions", list[_Question])
            names = reader.current_names(entry)
            for question in questions or ():
                for number in (
                    () if question.confirmation is None else (question.confirmation, *question.other_confirmations)
                ):
                    statement = msgspec.convert(lines[number], Statement, from_attributes=True)
                    for name in question.services:
                        statements[rename_id(name, names)].append(statement)
        control = (controls or {}).get(PEOPLE_CONTROL)
        minimum = msgspec.json.decode(control.values.get("minimum", b"null")) if control else None
        yield _Basis(minimum if isinstance(minimum, int) else 2, statements)


def _create_state(
    name: str, service: Service | None, result: StoredResult | None, basis: _Basis, reader: Reader, run: Seen
) -> ServiceState:
    unread = reader.messages(result) if result is not None and result.status in OPEN else []
    state = ServiceState(service=name, status=result.status if result else None, unread=unread, first=run, last=run)
    if service is None:
        return state
    is_open = bool(service.open_paths)
    # `other_systems` has these assumptions. They are found by their entry, because a stored text can have other words.
    declared = {
        each.text
        for system in service.list_systems("declared")
        for each in service.assumptions or ()
        if each.at == system.at and system.name in each.text
    }
    by_evidence = (
        services.describe_number(service, 0) if is_open else services.describe_interval(service.least, service.most)
    )
    number, people, statements = by_evidence, service.least, basis.statements.get(name, [])
    if result is not None and (bypass := result.accepted_bypass):
        number, people = accepted_bypasses.describe_number(bypass), bypass.people
        if (others := service.declared_bypass) and others.least >= people:
            by_evidence = number
    elif result is not None and result.confirmed_by:
        number = services.describe_people(people := services.count_confirmed(service, basis.required))
    elif result is not None and result.confirmed_bypass:
        number = accepted_bypasses.add_exception(number, result.confirmed_bypass)
    elif result is None or result.status != "pass":
        statements = []  # they do not settle the number
    return replace(
        state,
        number=number,
        by_evidence=by_evidence,
        people=people,
        statements=sorted(dict.fromkeys(statements), key=lambda statement: statement.question),
        least=service.least,
        most=service.most,
        is_open=is_open,
        path=services.describe_cheapest(service),
        not_evaluated=service.not_evaluated,
        assumptions=[each.text for each in service.assumptions or () if each.text not in declared],
        other_systems=[*map(_describe_system, service.deployed_by or ())],
        administrators=service.administrators,
    )


def _describe_system(system: OtherSystem) -> str:
    if system.basis == "declared":
        return f"Assumed: {describe_assumption(system)}"
    return f"GitHub has records of deployments by {system.name}, which `services` does not declare."


def describe_number(state: ServiceState) -> str:
    """Return `2 people, on 3 statements of management`."""
    return one_line(state.number) + describe_basis(0, len(state.statements))


def list_statements(state: ServiceState) -> list[str]:
    """Return a line for each statement that a number rests on."""
    return [
        one_line(f"`{each.question}`: {each.requested_by} and {each.approved_by}, until {each.expires}")
        for each in state.statements
    ]


def _order(state: ServiceState) -> tuple[bool, bool, int, int, bool, int]:
    """Return the sort key that puts the fewest people first. A proven finding precedes an unknown number, unless it is
    an accepted bypass."""
    is_proven = state.status in {"fail", "waived"} and state.people == state.least
    return not state.is_open, not is_proven, state.people, state.least, not state.most, state.most


def find_lowest(states: Sequence[ServiceState]) -> ServiceState:
    """Return the state with the fewest people."""
    return min(states, key=_order)


def lowest_states(states: Sequence[ServiceState]) -> list[ServiceState]:
    """Return the state with the fewest people of each service."""
    return [find_lowest(own) for own in group_by(states, lambda state: state.service).values()]


def describe_limits(states: Sequence[ServiceState]) -> str:
    """Return what at least one of these states assumes, or else did not evaluate, as sentences."""
    assumed = dict.fromkeys(one_line(text).removesuffix(".") for state in states for text in state.assumptions)
    unread = dict.fromkeys(one_line(text) for state in states if not state.assumptions for text in state.not_evaluated)
    lists = {"Assumed": list(assumed), "Not evaluated": list(unread)}
    parts = [f"{label}: {shorten_list(texts, _MOST_LIMITS, '; ')}." for label, texts in lists.items() if texts]
    return " ".join([*parts, services.NOT_MODELED])


def add_limits(control: ControlEvidence, states: Sequence[ServiceState]) -> ControlEvidence:
    """Return the evidence of the control that counts people, with its limits and those of each service."""
    by_service = group_by(states, lambda state: state.service)
    tests = [
        replace(
            test, items=[replace(item, limits=describe_limits(by_service.get(item.subject, []))) for item in test.items]
        )
        for test in control.tests
    ]
    return replace(control, tests=tests, limits=describe_limits(states))
