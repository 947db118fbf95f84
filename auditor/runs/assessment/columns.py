"""The columns of the CSV files and of the workbook, and their JSON Schemas.

Programs read these tables. Within a version, columns and sheets are only appended.
"""

from collections.abc import Sequence
from typing import Any, get_args

from auditor.model.assessment import CorrectionKind, DeployedState
from auditor.model.control import SEVERITIES, Aspect
from auditor.model.run import Timing
from auditor.reports.common import readiness
from auditor.reports.common.readiness import containers
from auditor.reports.common.readiness import layout as readiness_layout
from auditor.runs.assessment import company, findings, rule_text
from auditor.runs.assessment.access.columns import TABLES
from auditor.runs.assessment.column import Column
from auditor.runs.assessment.observation import REASONS
from auditor.runs.assessment.wording import RESULT_NAMES, STATUS_NAMES

TABLES_VERSION = "1"
_RESULTS = tuple(RESULT_NAMES.values())
_MARKS = tuple(readiness.MEANINGS.values())
_PREREQUISITES = readiness_layout.HEADINGS[-len(readiness.COLUMNS) :]
_YES_NO = ("yes", "no")
_VERSION = Column("Format version", 9, "Version of this format.", (TABLES_VERSION,))
_NUMBER = Column(
    "Finding no.",
    10,
    "Number of the deviation, counted from 1 over all controls and the register. The tests that one event failed share it.",
    "number",
)
_CONTROL = Column("Control", 34, "ID of the control.")
_REQUIREMENT = Column("Requirement", 50, "What is true if the control passes.")
_ASPECT = Column("Aspect", 15, "Evidence that was evaluated.", get_args(Aspect))
_RESOURCE = Column("Resource", 44, "ID of the resource.")
_LOCATION = Column("Location", 44, "File and line, or the request to a server.")
_PAGE = Column("Page", 44, "URL of the location.")
_RESULT = Column("Result", 26, "Worst result of the control in the period.", _RESULTS)
_COMPANY = Column("Company controls", 18, "IDs of the company's controls that are mapped to it, separated by commas.")
_ADVISED = Column("Advised", 30, "When the control was only advised, in words. Empty if it was always enforced.")
_FOUND = (
    Column("First run", 9, "Number of the first run that found the deviation.", "number"),
    Column("First run at", 20, "Time of this run.", "time"),
    Column("Last run", 9, "Number of the last run that found the deviation.", "number"),
    Column("Last run at", 20, "Time of this run.", "time"),
)
_LAPSE = (
    Column("Dates", 24, "Days on which runs found the deviation, or the day of the event."),
    Column("Duration", 30, "How long it lasted, in words."),
    Column("Began after", 20, "Time of the last passing run before it. Empty if its start is unknown.", "time"),
    Column("Ended before", 20, "Time of the first passing run after it. Empty unless it was corrected.", "time"),
    Column("Hours at least", 9, "Full hours from the first to the last run that found it. Empty for an event.", "number"),
    Column("Hours at most", 9, "Hours between the passing runs around it. Empty if one is missing.", "number"),
    Column("Cause", 60, "What began it, with file, commit and author if they are known."),
    Column("Ending", 16, "How it ended. Only `corrected` means that it passes under the same rules.", get_args(CorrectionKind)),
    Column("Correction", 60, "What ended it, with file, commit and author if they are known."),
    Column("Deployed", 10, "Whether something was deployed to production during it.", get_args(DeployedState)),
    Column("Deployments", 60, "The deployments, or why they are unknown."),
    Column("Management's response", 60, "Responses from `auditor.yaml`, one in each line."),
)  # fmt: skip

POPULATION = (
    Column("Result", 26, "Worst result of the resource in the period.", (*_RESULTS, "could not be listed")),
    _ASPECT._replace(name="Tested", heading="Aspect"),
    _RESOURCE._replace(name="Item", heading="Resource"),
    Column("Formerly", 20, "Former IDs, one in each line."),
    Column("What happened", 34, "Description of the event.", heading="Event"),
    Column("When", 20, "Time of the event.", "time"),
    Column("Written by", 16, "Authors of the change."),
    Column("Approved by", 16, "People who approved the change or the deployment."),
    Column("Brought in by", 16, "Account that merged, pushed or used a bypass.", heading="Merged or pushed by"),
    Column("What was found, or why it is not known", 50, "Messages, one in each line.", heading="Finding, or reason for an unknown result"),
    _LOCATION._replace(name="Where", heading="Location"),
    _PAGE,
    Column("Deviation", 10, "Number of the last deviation of the resource.", "number", "Finding no."),
    Column("Waiver", 44, "Reason in the last waiver of this deviation."),
    Column("Waiver requested by", 16, "Person who requested the waiver."),
    Column("Waiver said to be approved by", 18, "Approver according to `auditor.yaml`.", heading="Named as approver"),
    Column("Waiver until", 12, "Expiry date of the waiver.", "date", "Waiver expires"),
    Column("First run", 9, "First run that contains the resource, with any result.", "number"),
    Column("First seen", 20, "Time of this run. It is not the start of a deviation.", "time", "First run at"),
    Column("Last run", 9, "Last run that contains the resource, with any result.", "number"),
    Column("Last seen", 20, "Time of this run. It is not the end of a deviation.", "time", "Last run at"),
    Column("In the sample", 9, "Whether the event is part of the sample.", ("yes",)),
    Column("Deviated on", 40, "Dates and duration of each deviation, one in each line, after its number."),
    Column("Cause", 60, "Cause of each deviation, in the same form."),
    Column("Correction", 60, "Correction of each deviation, in the same form."),
    Column("Deployments", 60, "Deployments during each deviation, in the same form."),
    Column("Management's response", 60, "Responses to each deviation, in the same form."),
    Column("Limits", 60, "What the result does not cover."),
)  # fmt: skip
REQUIRED_COLUMNS = 3
"""Number of columns that the sheet of a population contains even if they are empty."""
DEVIATIONS = (
    _NUMBER,
    _CONTROL._replace(
        description="ID of the control. Empty for a deviation from the register of changes. In the workbook, all "
        "controls that failed for the same cause, one in each line."
    ),
    _REQUIREMENT._replace(width=44, description="What is true if the control passes, or the test of the register."),
    _ASPECT,
    _RESOURCE._replace(description="ID of the resource. In the workbook, all resources, one in each line."),
    Column("Finding", 50, "Messages, one in each line."),
    _LOCATION,
    _PAGE,
    Column("History", 60, "When the deviation began and ended, in sentences."),
    Column("Waivers", 60, "Waivers that covered it, one in each line."),
    *_FOUND,
    *_LAPSE,
    Column(
        "Source", 10, "What found it. A deviation that both found is listed under its control.", ("control", "register")
    ),
    Column("Bypass or emergency", 60, "Why the register marks the change, and its later review."),
    Column("Type", 22, "What the finding is about.", get_args(findings.Kind)),
    _COMPANY,
    _ADVISED,
)
SERVICES = (
    Column("Service", 30, "Repository that changes production. It has a new row whenever one of its values changes."),
    Column("People needed", 18, "People who must act on a change after its last edit, on the evaluated paths."),
    Column("Result", 12, "Result of `duties.two_people_at_least` in these runs.", tuple(dict.fromkeys(STATUS_NAMES.values()))),
    Column("Cheapest path", 70, "The evaluated path that needs the fewest people."),
    Column("Not evaluated", 50, "Paths that no configured source covers, and other assumptions, one in each line."),
    Column("Not modeled", 50, "Paths that the number never covers."),
    Column("Administrators", 40, "People who can change the rules, with one line for each system."),
    Column("Reason if unknown", 50, "Why the result is unknown, one reason in each line."),
    Column("At least", 9, "Number of people that all evaluated paths need. Empty if it is unknown.", "number"),
    Column("Enough", 9, "Number of people that is proven to be enough. Empty if no path is proven.", "number"),
    Column("First run", 9, "First run with these values.", "number"),
    Column("First run at", 20, "Time of this run.", "time"),
    Column("Last run", 9, "Last run with these values.", "number"),
    Column("Last run at", 20, "Time of this run.", "time"),
    Column("By evidence alone", 18, "`People needed` without the statements of management. `Result`, `At least` and `Enough` also count only evidence."),
    Column("Statements of management", 60, "Confirmations that `People needed` rests on, with their people and expiry, one in each line. They were not tested."),
)  # fmt: skip
RUNS = (
    Column("Run", 7, "Number of the run.", "number"),
    Column("Date", 21, "Time of the audit.", "time"),
    Column("Written at", 21, "Time when the run was stored, according to its writer.", "time"),
    Column("Timing", 12, "Whether the run was written at its date.", get_args(Timing)),
    Column("Warning", 32, "Why the run may not show the state at its date."),
    Column("Independent timestamp", 21, "Time in the timestamp of the run. `auditor verify` checks its issuer.", "time"),
    Column("Written by", 40, "Job or person."),
    Column("Job", 44, "URL of the job."),
    Column("Commit", 42, "Commit of the repository that contains `auditor.yaml`."),
    Column("Uncommitted changes", 13, "`yes` if the run recorded that files differed from this commit.", ("yes",)),
    Column("Version", 18, "Version of `auditor`."),
    Column("Build", 34, "Hash of the code and the built-in policies of `auditor`."),
    Column("Policies", 66, "SHA-256 of the policies."),
    Column("Evidence kept", 9, "Whether the store still had the contents of the run.", _YES_NO),
)  # fmt: skip
UNOBSERVED = (
    Column("First day", 12, "First day, in UTC.", "date"),
    Column("Last day", 12, "Last day, in UTC.", "date"),
    Column("Days", 7, "Number of days that are affected completely or in part.", "number"),
    Column("Reason", 28, "Type of the missing evidence.", tuple(REASONS)),
    Column("Meaning", 70, "The reason as a sentence."),
    Column("Controls", 70, "IDs of the affected controls, separated by commas. Empty if it is not limited to some."),
)
SHEETS: dict[str, Sequence[Column]] = {
    "Overview": (Column("What", 24, "Label, such as `Format version`."), Column("", 120, "Statement.")),
    "Criteria": (
        Column("Criterion", 12, "ID of the clause."),
        Column("Summary", 60, "Content of the clause, in our own words."),
        _CONTROL,
        _REQUIREMENT,
        Column("Relation", 20, "Relationship between the control and the clause."),
        _RESULT._replace(kind=(*_RESULTS, "no control has evidence relevant to this criterion")),
        _ADVISED,
    ),
    "Controls": (
        _CONTROL,
        _REQUIREMENT,
        Column("Criteria", 24, "IDs of the related clauses, separated by commas."),
        Column("Severity", 10, "Severity of a finding.", tuple(SEVERITIES)),
        _RESULT,
        Column("Details", 44, "The result in words."),
        Column("Resources", 10, "Size of the population.", "number"),
        Column("Population", 50, "How the population is determined."),
        Column("Runs", 34, "How many runs evaluated the control, in words."),
        Column("Days", 50, "The state on the days of the period, in words."),
        Column("Reason if not evaluated", 44, "Why the last run did not evaluate an aspect."),
        Column("Sheet", 32, "Name of the sheet with the population."),
        Column("Policy", 50, "Path of the policy."),
        Column("Evidence relevant to", 30, "`suitability of design`, `operating effectiveness`, or both."),
        _COMPANY,
        _ADVISED,
    ),
    "Findings": DEVIATIONS,
    "Unknown": (
        _CONTROL,
        _ASPECT,
        _RESOURCE,
        Column("Part of the population", 14, "Whether the resource itself is known.", _YES_NO),
        Column("Reason", 70, "Reasons, one in each line."),
        Column("First run", 9, "First run with this problem.", "number"),
        Column("Last run", 9, "Last run with this problem.", "number"),
        Column("Runs", 8, "Number of runs with this problem.", "number"),
        Column("First run at", 20, "Time of the first run.", "time"),
        Column("Last run at", 20, "Time of the last run.", "time"),
    ),
    "Not observed": UNOBSERVED,
    "Runs": RUNS,
    "Services": SERVICES,
}
"""Sheets with a fixed name. The populations follow `Unknown`."""
CONFIRMATIONS, QUESTIONS = "Confirmations", "Questions"
COMPANY, OBSERVATIONS, UPKEEP = "Company controls", "Observations", "Upkeep"
_WHY = Column(
    "Why no deviation", 30, "Why the finding does not count as a deviation.", tuple(rule_text.REASONS.values())
)
_QUESTION = Column("Question", 44, "ID of the question.")
_QUESTION_TEXT = Column("Text", 70, "What is unknown or assumed.")
READINESS, CONTAINERS = "Readiness", "Containers"
OPTIONAL_SHEETS: dict[str, Sequence[Column]] = {
    CONFIRMATIONS: (
        _QUESTION,
        _QUESTION_TEXT,
        Column("Statement of management", 60, "What two people state to have checked. It was not tested."),
        Column("Requested by", 16, "Requester according to `auditor.yaml`."),
        Column("Approved by", 16, "Approver according to `auditor.yaml`.", heading="Named as approver"),
        Column("Expires", 12, "Expiry date of the confirmation.", "date"),
        Column("First run", 9, "First of the consecutive runs in which it was valid.", "number"),
        Column("First run at", 20, "Time of this run.", "time"),
        Column("Last run", 9, "Last of these runs.", "number"),
        Column("Last run at", 20, "Time of this run.", "time"),
    ),
    QUESTIONS: (
        _QUESTION,
        Column("State", 10, "State in the last run. An open question makes results unknown.", ("open", "assumed")),
        _QUESTION_TEXT,
        _LOCATION,
        Column("Services", 30, "Services whose number of people depends on it, one in each line."),
        Column("Controls", 40, "Controls whose results depend on it, one in each line."),
    ),
    COMPANY: (
        Column("Company control", 16, "ID in `company_controls`."),
        Column("Text", 60, "The company's wording. Empty if names are replaced."),
        Column(
            "Result",
            18,
            "Worst result of the mapped controls. `advised`: one was not always enforced.",
            company.RESULTS,
        ),
        Column("Tested by", 50, "The mapped controls with their results, one in each line."),
        Column("Deviations", 16, "Numbers of its deviations, separated by commas."),
        Column("Observations", 16, "Numbers of its observations, separated by commas."),
    ),
    OBSERVATIONS: (*DEVIATIONS, _WHY),
    READINESS: (
        Column("Service", 30, "A service, or a repository or cluster with results that belong to no service."),
        Column("Ready", 12, "Whether it is ready for production.", ("ready", "not ready", "not proven", "no service")),
        Column("People needed", 18, "People who must act on a change. The sheet Services has the limits."),
        Column("People", 16, "Whether a change needs the required number of people.", _MARKS),
        *(Column(name, 16, "Whether the service meets this prerequisite.", _MARKS) for name in _PREREQUISITES),
        *(Column(f"{name}: reason", 50, "Reason for the mark, and the next step.") for name in _PREREQUISITES),
        Column("Run", 9, "Last run of the period. The table shows only this run.", "number"),
        Column("Run at", 20, "Time of this run.", "time"),
    ),
    UPKEEP: (*DEVIATIONS, _WHY),
    CONTAINERS: (
        Column("Workload", 30, "Kind and name of a production workload."),
        Column("Container", 20, "Name of the container or image volume."),
        Column("State", 16, "Whether it runs as it was reviewed.", tuple(containers.STATES.values())),
        Column("Reason", 50, "Why it has this state."),
        Column("Cluster", 16, "Name of the cluster."),
        Column("Namespace", 16, "Namespace of the workload."),
        Column("Role", 10, "Type of the container.", ("container", "init", "ephemeral", "volume")),
        Column("Pods", 8, "Number of Pods that run it.", "number"),
        Column("Image", 44, "Image reference in the Pod."),
        Column("Digest", 44, "The digest that runs."),
        Column("Services", 30, "Services that have the workload, one in each line."),
        Column("Repository", 24, "Repository of the commit."),
        Column(
            "Commit", 42, "The commit from which the image was built, or else the one that added it to the manifests."
        ),
        Column("Pull request", 12, "Number of the pull request that merged the commit.", "number"),
        Column("Approvers", 24, "People who approved the commit and did not contribute to it, one in each line."),
        Column("Location", 44, "File and line of the image in Git."),
        Column("Run", 9, "Last run of the period. The table shows only this run.", "number"),
        Column("Run at", 20, "Time of this run.", "time"),
    ),
}
"""Sheets that exist only if they have rows. They are the last ones."""
OPTIONAL_PATHS = {
    CONFIRMATIONS: "tables/confirmations.csv",
    QUESTIONS: "tables/questions.csv",
    COMPANY: "tables/company-controls.csv",
    OBSERVATIONS: "tables/observations.csv",
    READINESS: "tables/readiness.csv",
    UPKEEP: "tables/upkeep.csv",
    CONTAINERS: "tables/containers.csv",
}
"""Programs read these files, so a path stays the same if its sheet gets another name."""
POPULATION_PATH, POPULATION_SHEET = "csv/CONTROL.csv", "CONTROL"
FILES: dict[str, Sequence[Column]] = {
    POPULATION_PATH: (*POPULATION[:-1], _VERSION, POPULATION[-1]),
    "tables/deviations.csv": (*DEVIATIONS[:-5], _VERSION, *DEVIATIONS[-5:]),
    "tables/services.csv": (*SERVICES[:-2], _VERSION, *SERVICES[-2:]),
    "tables/not-observed.csv": (*UNOBSERVED, _VERSION),
    "tables/runs.csv": (*RUNS, _VERSION),
    **{OPTIONAL_PATHS[name]: (*columns, _VERSION) for name, columns in OPTIONAL_SHEETS.items()},
    **{OPTIONAL_PATHS[name]: (*DEVIATIONS, _VERSION, _WHY) for name in (OBSERVATIONS, UPKEEP)},
}
"""Path in the bundle -> columns. Columns that were added later follow the version, so that no position changes."""
_PATTERNS = {"number": r"\d+", "date": r"\d{4}-\d\d-\d\d", "time": r"\d{4}-\d\d-\d\dT.+"}


def tables_schema() -> dict[str, Any]:
    """Return the JSON Schema of the CSV files."""
    files = FILES | {table.path: (*table.columns, _VERSION) for table in TABLES.values()}
    return {
        "description": (
            f"Version {TABLES_VERSION} of the CSV files in an evidence bundle: path -> rows. A row maps the names in "
            "the first line to its cells, which are texts and can be empty. `required` lists the columns in their "
            "order. Times are RFC 3339 in UTC. A line break in a cell is written as `\\n`. "
            "`tables/deviations.csv` has a row for each deviation and resource. `tables/observations.csv` "
            "and `tables/upkeep.csv` have the other findings."
        ),
        "type": "object",
        "properties": {
            path: _table_schema({column.name: column for column in columns}, len(columns), numbers=False)
            for path, columns in files.items()
        },
    }


def workbook_schema() -> dict[str, Any]:
    """Return the JSON Schema of the workbook."""
    sheets = SHEETS | OPTIONAL_SHEETS | {name: table.columns for name, table in TABLES.items()}
    return {
        "description": (
            f"Version {TABLES_VERSION} of `evidence.xlsx`: name of a sheet -> rows. A row maps the headings to its "
            "cells, with an empty text for an empty cell. `required` lists the columns in their order. The other "
            "sheets are populations: their headings follow the first empty row, and they omit empty columns. The "
            "sheets about access exist if a run recorded access. Their days are date cells, written here as YYYY-MM-DD."
        ),
        "type": "object",
        "required": list(SHEETS),
        "properties": {
            name: _table_schema({column.title: column for column in columns}, len(columns), numbers=True)
            for name, columns in sheets.items()
        },
        "additionalProperties": _table_schema(
            {column.title: column for column in POPULATION}, REQUIRED_COLUMNS, numbers=True
        ),
    }


def _table_schema(columns: dict[str, Column], required: int, *, numbers: bool) -> dict[str, Any]:
    """Return the schema of a list of rows. `numbers` means that the format has cells of this type."""
    cells = {
        name: {"description": column.description, **_cell_schema(column, numbers=numbers)}
        for name, column in columns.items()
    }
    return {"type": "array", "items": {"type": "object", "properties": cells, "required": list(columns)[:required]}}


def _cell_schema(column: Column, *, numbers: bool) -> dict[str, Any]:
    if isinstance(column.kind, tuple):
        return {"enum": [*column.kind, ""]}
    if column.kind == "number" and numbers:
        return {"anyOf": [{"type": "integer"}, {"const": ""}]}
    return {"type": "string", **({"pattern": f"^({_PATTERNS[column.kind]})?$"} if column.kind != "text" else {})}
