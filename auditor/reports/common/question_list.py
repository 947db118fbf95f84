"""Word the questions of a report for people. All formats share these entries.

A *question* is something that the evidence does not settle, such as a setting that the token cannot read. Its state is
`open` (results are unknown), `assumed` (results can pass) or `confirmed` (two people have confirmed the safe answer).
Its ID has the form `CONTAINER#TOPIC`, where the container is a repository, a cluster or `organization`.

`list_entries` returns an `Entry` for each question: a label such as `Q1`, the text, the location and the best answer.
It rewords a few entries that help to set up the audit. `merge_repeated` replaces similar entries with one, and
`count_open` and `count_settled` return the totals, such as "2 open questions affect 42 results".

A *service* is a repository that changes production. `services` in auditor.yaml declares how it is deployed. Without a
declaration, jobs can be *assumed* to deploy it, and other systems can be *observed* in GitHub's deployment records.
A *gap* is evidence that could not be read, with the reason.
"""

from collections import Counter
from collections.abc import Sequence
from itertools import islice
from typing import NamedTuple

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.questions.identities import ASSUMED_PRODUCTION, UNLISTED, is_about_role, shorten_id
from auditor.analysis.saved_commands import list_answers
from auditor.analysis.scope.entry_lines import format_setting, keep_declarations, list_as_entry, place_entry
from auditor.model.facts.services import UNKNOWN_PATH, OtherSystem
from auditor.model.ids import join_id, parent_of
from auditor.model.place import At
from auditor.model.question import Answer, Question, QuestionState
from auditor.model.record import ORGANIZATION, group_by
from auditor.model.report import Report
from auditor.reports.common import locations, questions, repeated, services, shared, unverified
from auditor.reports.common.assumptions import name_jobs
from auditor.reports.common.words import escape_controls, one_line, sentences
from auditor.words import inflect, plural, shorten_list

TITLES: dict[QuestionState, str] = {"open": "Open questions", "confirmed": "Confirmations", "assumed": "Assumptions"}
_STATE_LABELS: dict[QuestionState, str] = {
    "open": "",
    "confirmed": "Confirmed as safe, not proven",
    "assumed": "Assumed",
}
_MOST_ALIKE = 5
"""Number of similar entries that are still listed separately."""
_MOST_SERVICES = 5
"""Number of services for which a summary counts the assumptions."""
_MOST_SIMILAR_LABELS = 3
_MOST_DEPLOYERS = 2
"""Number of jobs or systems that a proposed declaration names."""


class Entry(Struct, frozen=True, kw_only=True):
    """A question with its best answer. Control characters in its texts are escaped."""

    label: str
    """`Q1`. A word, or nothing, for an entry that is no question of the report."""
    id: str = ""
    """ID of the question. Empty for an entry that is no question of the report."""
    state: QuestionState = "open"
    text: str
    detail: str = ""
    """The text of the question, if `text` replaces it."""
    location: str = ""
    """File and line, or page. Without one, it is the repository, unless this is obvious."""
    is_command: bool = False
    """Whether `location` is a command that shows the evidence."""
    url: str = ""
    instruction: str = ""
    """The best answer, or the terms of the confirmation."""
    example: str = ""
    """Text to paste."""
    results: Sequence[int] = ()
    """Indexes in `Report.results` of the results that the question affects."""
    services: Sequence[str] = ()
    """Services whose number of people depends on the question."""
    others: Sequence[str] = ()
    """Labels of similar questions that the entry stands for."""
    is_setup: bool = False
    """Whether it is an error in auditor.yaml, or in the role of the audit in a cluster."""
    is_entry: bool = False
    """Whether `example` is an entry of `services` in auditor.yaml."""

    @property
    def short_id(self) -> str:
        """Return the name for printed commands. Empty for an entry that is no question of the report."""
        return shorten_id(self.id) if self.id else ""

    @property
    def title(self) -> str:
        """Return the label, with the state unless the question is open."""
        title = f"{self.label} {_STATE_LABELS[self.state]}".strip()
        return f"{title}:" if title else "?"

    @property
    def count(self) -> int:
        """Return the number of affected results."""
        return len(self.results)

    @property
    def effect(self) -> str:
        """Return `12 results; similar: Q4, Q5`. Empty for a single assumption."""
        parts = []
        if self.count and self.label and self.state != "assumed":
            parts.append(plural(self.count, "result"))
        if self.others:
            parts.append(f"similar: {shorten_list(self.others, _MOST_SIMILAR_LABELS)}")
        return "; ".join(parts)


# Build the entries


def list_entries(report: Report) -> list[Entry]:
    """Return an entry for each question."""
    setup_errors = _find_setup_errors(report)
    entries = [_build_entry(report, label, question, setup_errors) for label, question in questions.list_due(report)]
    entries = _highlight_missing_token(report, entries)
    return _propose_declaration(report, entries)


def _find_setup_errors(report: Report) -> set[str]:
    """Return the reasons of the gaps about entries of `services`, and about deployment records without a path.

    These also include what the audit's role in a cluster cannot list. The question about such a gap has its text.
    """
    unexplained_services = _find_unexplained_services(report)
    reasons = {gap.topic.text for gap in report.gaps if gap.topic and is_about_role(gap.topic.part_of or "")}
    for gap in report.gaps:
        if gap.kind not in ("service", "service.exact"):
            continue
        source = report.sources.get(gap.source)
        if source is None:
            continue
        is_about_declaration = source.kind == "configuration" and bool(report.scope.services)
        is_about_deployment_record = gap.path in unexplained_services and "deployments" in source.uri
        if is_about_declaration or is_about_deployment_record:
            reasons.add(gap.reason)
    return reasons


def _find_unexplained_services(report: Report) -> set[str]:
    """Return the services with a deployment record that no known path to production explains."""
    return {
        name for name, service in report.services.items() if any(path.name == UNKNOWN_PATH for path in service.paths)
    }


def _build_entry(report: Report, label: str, question: Question, setup_errors: set[str]) -> Entry:
    """Return the entry of one question."""
    answer = _choose_answer(report, question)
    if question.at is None:
        location, url, is_command = _name_container(report, question), "", False
    else:
        location = shared.evidence_location(report, question.at)
        url = shared.page_url(report, question.at)
        is_command = _is_location_a_command(report, question.at)
    return Entry(
        label=label,
        id=one_line(question.id),
        state=question.state,
        text=sentences([one_line(question.text)]),
        location=location,
        url=url,
        is_command=is_command,
        instruction=one_line(answer.text),
        example=escape_controls(answer.example),
        results=question.results,
        services=question.services,
        is_setup=question.state == "open" and question.text in setup_errors,
        is_entry="#unsupported/" in question.id and bool(answer.example),
    )


def _choose_answer(report: Report, question: Question) -> Answer:
    """Return the terms of the confirmation of a question, or else its best answer, or else an empty answer."""
    if isinstance(question.confirmation, int):
        record = report.confirmations[question.confirmation]
        terms = f"Requested by {record.requested_by}, approved by {record.approved_by}, expires {record.expires}"
        return Answer(type="confirmation", text=sentences([record.reason, terms]))
    if question.state == "open" and question.id.endswith(f"#{UNLISTED}"):  # only the team knows which line is true
        lines = (f"# {answer.text}\n{answer.example}" for answer in question.answers if answer.type == "declaration")
        return Answer(type="declaration", text="Use one of these lines:", example="\n".join(lines))
    return next(iter(list_answers(question, report.saved_as)), Answer(type="edit", text=""))


def _name_container(report: Report, question: Question) -> str:
    """Return the repository or cluster of a question. Empty if there is none, or if it is obvious."""
    container = parent_of(question.id)
    # Only one container is the organization, so the first three show whether there are two others.
    first_kinds = islice(report.containers.values(), 3)
    has_several_containers = sum(kind != ORGANIZATION for kind in first_kinds) > 1
    if not has_several_containers or container == ORGANIZATION or container in question.text:
        return ""
    return one_line(container)


def _is_location_a_command(report: Report, at: At) -> bool:
    """Return whether a location in a live system has no page, and is shown as a command with arguments."""
    if not shared.is_live(report, at) or shared.page_url(report, at):
        return False
    return " " in locations.live_location(report.sources[at.source])


def _highlight_missing_token(report: Report, entries: list[Entry]) -> list[Entry]:
    """If the settings on GitHub were not read, state the consequence in the first entry that a token answers.

    Without such a question, a new entry is added at the start.
    """
    if not unverified.needs_settings(report):
        return entries
    instruction = one_line(unverified.next_step(report))
    matching = (
        entry
        for entry in entries
        if entry.instruction == instruction or entry.id == join_id(ORGANIZATION, "source/github")
    )
    original = next(matching, Entry(label="Open question", text=""))
    if job_count := unverified.count_jobs(report):
        approval = unverified.name_approval(report, unverified.jobs(report))
        consequence = f"{plural(job_count, 'job')} may run without {approval}"
    else:
        consequence = "The branch rules are unknown"
    highlighted = replace(
        original,
        state="open",
        text=f"{consequence}, because the settings on GitHub were not read.",
        detail=original.text,
        location="",
        url="",
        instruction=instruction,
        example="",
    )
    return _replace_entry(entries, original, highlighted) if original.id else [highlighted, *entries]


def _replace_entry(entries: list[Entry], old: Entry, new: Entry) -> list[Entry]:
    return [new if entry is old else entry for entry in entries]


class _Proposal(NamedTuple):
    """A line for `services` in auditor.yaml."""

    text: str
    """What the line declares, without a full stop."""
    instruction: str
    line: str
    original: Entry
    """The entry that the line answers. It has no ID if the report has no such question."""


def _propose_declaration(report: Report, entries: list[Entry]) -> list[Entry]:
    """Propose the line that declares the first service with an observed system, or else with an assumed job.

    The proposal replaces the entry that the line answers. Without such a question, it is added at the end.
    """
    rows = services.rows(report)
    undeclared = [row for row in rows if row.service.assumed_jobs or row.service.list_systems("observed")]
    if not undeclared:
        return entries
    row = next((row for row in undeclared if row.service.list_systems("observed")), undeclared[0])
    if systems := row.service.list_systems("observed"):
        proposal = _propose_observed_system(report, row, systems, entries)
    else:
        proposal = _propose_assumed_jobs(report, row, entries)

    text = proposal.text
    if len(rows) > 1:
        text += f" for {row.name}"
    if len(undeclared) > 1:
        text += f" (1 of {len(undeclared):,} such services)"
    original = proposal.original
    proposed = replace(
        original,
        text=one_line(f"{text}."),
        detail=original.text,
        instruction=proposal.instruction,
        example=one_line(proposal.line),
        is_entry=True,
    )
    return _replace_entry(entries, original, proposed) if original.id else [*entries, proposed]


def _propose_observed_system(
    report: Report, row: services.Row, systems: list[OtherSystem], entries: list[Entry]
) -> _Proposal:
    """Return the proposal to declare the first system that GitHub's deployment records show."""
    names = shorten_list([system.name for system in systems], _MOST_DEPLOYERS)
    action, line = place_entry(report.scope, row.name, systems[0].setting)
    answered = (entry for entry in entries if one_line(line) in f"{entry.instruction} {entry.example}")
    return _Proposal(
        text=f"GitHub's records show that {names} {inflect(len(systems), 'deploys', 'deploy')} production",
        instruction=f"To declare this, {action}:",
        line=line,
        original=next(answered, Entry(label="Not declared", text="", state="open")),
    )


def _propose_assumed_jobs(report: Report, row: services.Row, entries: list[Entry]) -> _Proposal:
    """Return the proposal to declare the production jobs of a service, of which some are only assumed."""
    production_jobs = row.service.bases or ()
    names = [f"`{name}`" for name in name_jobs(f"#{job}" for job in row.service.assumed_jobs)]
    are_all_assumed = len(row.service.assumed_jobs) == len(production_jobs)
    if len(names) > 1 and are_all_assumed:
        who = plural(len(names), "job")  # the line names them
    else:
        who = shorten_list(names, _MOST_DEPLOYERS)
    declaration = keep_declarations(list_as_entry(production_jobs), report.scope, row.name)
    action, line = place_entry(report.scope, row.name, format_setting(row.name, declaration))
    answered = (
        entry
        for entry in entries
        if entry.state == "assumed" and row.name in entry.services and entry.id.endswith(ASSUMED_PRODUCTION)
    )
    return _Proposal(
        text=f"{who} {inflect(len(names), 'deploys', 'deploy')} production",
        instruction=f"If so, {action}. If not, correct `jobs` in it, or set `deployed_by`.",
        line=line,
        original=next(answered, Entry(label="", text="", state="assumed")),
    )


# Shorten a list of entries


def merge_repeated(entries: Sequence[Entry]) -> list[Entry]:
    """Return the entries, with one for many that differ only in the names of their resources."""
    groups = group_by(
        entries, lambda entry: (entry.state, repeated.mask_names(entry.text + entry.instruction, entry.id))
    )
    merged = []
    for similar in groups.values():
        if len(similar) > _MOST_ALIKE:
            merged.append(_merge(similar))
        else:
            merged.extend(similar)
    return merged


def _merge(similar: Sequence[Entry]) -> Entry:
    """Return the first entry with the results and the labels of the others."""
    results = sorted({index for entry in similar for index in entry.results})
    return replace(similar[0], results=results, others=[entry.label for entry in similar[1:]])


# Count the questions


def count_open(report: Report) -> str:
    """Return `2 open questions affect 42 results`. Empty if there are none."""
    open_questions = questions.list_open(report)
    if not open_questions:
        return ""
    text = plural(len(open_questions), "open question")
    if affected := {index for question in open_questions for index in question.results}:
        text += f" {inflect(len(open_questions), 'affects', 'affect')} {plural(len(affected), 'result')}"
    return text


def count_settled(report: Report, rows: Sequence[services.Row]) -> str:
    """Return `1 confirmation, 9 assumptions, of which 3 for pay, 2 for site`. Empty if there are none of either.

    It names only those of the first services whose number of people is high enough.
    """
    counts = Counter(question.state for _, question in questions.list_due(report))
    nouns: dict[QuestionState, str] = {"confirmed": "confirmation", "assumed": "assumption"}
    totals = ", ".join(plural(counts[state], noun) for state, noun in nouns.items() if counts[state])
    passing_rows = [row for row in rows[:_MOST_SERVICES] if row.is_met]
    only_service_has_all = len(rows) == 1 and rows[0].assumptions == counts["assumed"]
    if not counts["assumed"] or not passing_rows or only_service_has_all:
        return totals
    shares = ", ".join(f"{row.assumptions:,} for {one_line(row.name.rpartition('/')[2])}" for row in passing_rows)
    return f"{totals}, of which {shares}"
