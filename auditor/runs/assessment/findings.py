"""One ordered list of the findings of the controls and of the register, for all formats.

Deviations come first, then observations, then upkeep. All follow the company's controls, if there are any. Within that order,
unreviewed changes come first, then access, then settings and other events by severity. The findings with one cause
share a number, and count as one deviation: those about one event, and those that `same_cause` joins.
"""

from collections import Counter
from collections.abc import Iterator, Mapping, Sequence
from typing import Literal, NamedTuple, get_args

from msgspec.structs import replace

from auditor.model.assessment import AspectTest, Assessment, ChangeDeviation, Deviation
from auditor.model.configuration import CompanyControl
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES, Aspect, Severity
from auditor.model.record import group_by
from auditor.policy.selection import matches_any
from auditor.runs.assessment import same_cause
from auditor.words import plural

Kind = Literal["unreviewed change", "unapproved deployment", "bypass", "access", "setting", "other event"]
_FIRST: Mapping[Kind, tuple[str, ...]] = {
    "unreviewed change": ("duties.changes_reviewed", "duties.no_direct_pushes"),
    "unapproved deployment": ("duties.deployments_approved", "duties.no_gate_bypass"),
    "bypass": ("duties.bypasses_explained",),
    "access": ("access.*", PEOPLE_CONTROL),
}
"""The types that come before all others, in their order, each with its controls."""
CHANGES_AND_ACCESS = tuple(pattern for patterns in _FIRST.values() for pattern in patterns)
"""The controls that test a change or access. Their severity does not decide whether a finding is a deviation."""
Section = Literal["deviations", "observations", "upkeep"]


class Finding(NamedTuple):
    """A finding with its context."""

    entry: Deviation | ChangeDeviation
    controls: Sequence[str]
    """The control that found it. For the register, the controls with the same purpose as its test."""
    aspect: Aspect = "operation"
    severity: Severity = "high"

    @property
    def is_from_register(self) -> bool:
        """Whether only the register of changes contains it."""
        return isinstance(self.entry, ChangeDeviation)

    @property
    def section(self) -> Section:
        """The list that contains it. The tests of the register are always enforced."""
        if isinstance(self.entry, ChangeDeviation) or self.entry.standing == "deviation":
            return "deviations"
        return "upkeep" if self.entry.standing == "upkeep" else "observations"

    @property
    def is_waived(self) -> bool:
        """Whether a waiver covered it all the time."""
        return not self.entry.unwaived if isinstance(self.entry, Deviation) else bool(self.entry.waiver)

    @property
    def event_id(self) -> str:
        """The ID of the change or deployment that it is about. Empty if it is about neither."""
        if isinstance(self.entry, ChangeDeviation):
            return self.entry.event
        return (self.entry.event.change or self.entry.subjects[0].subject) if self.entry.event else ""

    @property
    def kind(self) -> Kind:
        """What it is about."""
        for kind, patterns in _FIRST.items():
            if any(matches_any(name, patterns) for name in self.controls):
                return kind
        return "other event" if self.aspect == "operation" else "setting"

    @property
    def is_about_duties(self) -> bool:
        """Whether it belongs to the control family "Separation of duties"."""
        return any(name.startswith("duties.") for name in self.controls)

    @property
    def rank(self) -> tuple[int, bool, int]:
        """Sort key by importance."""
        position = list(_FIRST).index(self.kind) if self.kind in _FIRST else len(_FIRST)
        return position, self.is_waived, -SEVERITIES.index(self.severity)


class Case(NamedTuple):
    """An entry of a list: all findings with one cause. The most important finding is the first."""

    number: int
    findings: Sequence[Finding]

    @property
    def lead(self) -> Finding:
        """The most important finding."""
        return self.findings[0]

    @property
    def controls(self) -> list[str]:
        """The controls of all findings."""
        return list(dict.fromkeys(name for finding in self.findings for name in finding.controls))

    @property
    def resources(self) -> list[str]:
        """The resources of all findings of controls."""
        entries = (finding.entry for finding in self.findings if isinstance(finding.entry, Deviation))
        return list(dict.fromkeys(where.subject for entry in entries for where in entry.subjects))

    @property
    def other_requirements(self) -> dict[str, str]:
        """Control -> requirement, for the controls that fail besides that of the most important finding."""
        return {
            finding.controls[0]: finding.entry.requirement
            for finding in self.findings
            if isinstance(finding.entry, Deviation) and finding.controls != self.lead.controls
        }


def describe_kinds(cases: Sequence[Case]) -> str:
    """Return the number of entries of each type, such as `2 unreviewed changes, 1 setting`."""
    counts = Counter(case.lead.kind for case in cases)
    names = {"bypass": ("bypass", "bypasses"), "access": ("about access", "about access")}
    return ", ".join(plural(counts[kind], *names.get(kind, (kind,))) for kind in get_args(Kind) if counts[kind])


def list_cases(assessment: Assessment, section: Section = "deviations") -> list[Case]:
    """Return the entries of one section, by number."""
    found = (finding for finding in list_all(assessment) if finding.section == section)
    return [
        Case(number, sorted(same, key=lambda finding: (finding.rank[0], finding.is_from_register, finding.rank)))
        for number, same in group_by(found, lambda finding: finding.entry.number).items()
    ]


def list_criteria(assessment: Assessment, finding: Finding) -> list[str]:
    """Return the criteria that a finding belongs to. A test of the register without an evaluated control of the same
    purpose belongs to those of the review of changes."""
    names = [name for name in finding.controls if name in assessment.controls] or ["duties.changes_reviewed"]
    controls = (assessment.controls[name] for name in names if name in assessment.controls)
    return list(dict.fromkeys(clause for control in controls for clause in control.clauses))


def list_all(assessment: Assessment) -> list[Finding]:
    """Return the findings of all sections, by number."""
    found = [
        Finding(deviation, [name], test.aspect, control.severity)
        for name, control in assessment.controls.items()
        for test in control.tests
        for deviation in test.deviations
    ]
    found += [Finding(entry, entry.controls) for entry in assessment.change_deviations]
    return sorted(found, key=lambda finding: finding.entry.number)


def company_ids(assessment: Assessment, controls: Sequence[str]) -> str:
    """Return the IDs of the company's controls that are mapped to one of these controls, separated by commas."""
    return ", ".join(assessment.company_controls[at].id for at in _positions(assessment.company_controls, controls))


def company_position(company: Sequence[CompanyControl], controls: Sequence[str]) -> int:
    """Return the sort key of controls in the company's list. Unmapped controls come last."""
    return next(_positions(company, controls), len(company))


def _positions(company: Sequence[CompanyControl], controls: Sequence[str]) -> Iterator[int]:
    return (at for at, own in enumerate(company) if any(matches_any(name, own.controls) for name in controls))


def renumber(assessment: Assessment) -> Assessment:
    """Return the assessment with its findings numbered in the order of the list."""
    company, sections = assessment.company_controls, get_args(Section)
    ordered = sorted(
        list_all(assessment),
        key=lambda finding: (
            sections.index(finding.section),
            company_position(company, finding.controls),
            finding.rank,
        ),
    )
    shared = {} if "same_cause" in assessment.layout.lacks else _share_numbers(ordered)

    def identify_case(finding: Finding) -> tuple[Section, str | int]:
        if finding.event_id and "event_cases" not in assessment.layout.lacks:
            return finding.section, finding.event_id
        return finding.section, shared.get(finding.entry.number, finding.entry.number)

    cases = group_by(ordered, identify_case)
    numbers = {finding.entry.number: number for number, same in enumerate(cases.values(), 1) for finding in same}
    return replace(
        assessment,
        controls={
            name: replace(control, tests=[_renumber_test(test, numbers) for test in control.tests])
            for name, control in assessment.controls.items()
        },
        change_deviations=[replace(entry, number=numbers[entry.number]) for entry in assessment.change_deviations],
    )


def _share_numbers(found: Sequence[Finding]) -> dict[int, int]:
    """Return for the provisional number of each finding about a setting the one of the first with the same cause."""
    settings = [
        (finding.controls[0], finding.aspect, finding.entry)
        for finding in found
        if isinstance(finding.entry, Deviation) and finding.entry.event is None
    ]
    return {deviation.number: same[0].number for same in same_cause.group(settings) for deviation in same}


def _renumber_test(test: AspectTest, numbers: Mapping[int, int]) -> AspectTest:
    return replace(
        test,
        deviations=[replace(deviation, number=numbers[deviation.number]) for deviation in test.deviations],
        items=[
            replace(item, deviations=[*dict.fromkeys(map(numbers.__getitem__, item.deviations))]) for item in test.items
        ],
    )
