"""The answer of a report in one sentence, and its totals. All formats show the same ones."""

from collections import Counter
from collections.abc import Container
from functools import partial

from msgspec import Struct
from msgspec.structs import replace

from auditor.analysis.questions.accepted_bypasses import add_exception, describe_exception
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES, Severity, Status
from auditor.model.report import Report
from auditor.reports.common import assumptions, questions, services, shared, view
from auditor.reports.common.earlier_statements import count_repositories
from auditor.reports.common.readiness.counts import Share, find_share
from auditor.reports.common.words import CONFIRMED, KNOWN, one_line, sentences
from auditor.words import inflect, join_words, plural

_STATUSES: dict[int, Status] = {0: "pass", 1: "fail", 3: "unknown"}
"""Exit code -> status."""
_ACCEPTED: dict[str, str] = {KNOWN: "This finding is in the baseline.", "waived": "This finding is waived."}


class Answer(Struct, frozen=True):
    """Who can change production."""

    status: Status | None
    """Status for the sign and the color. None if nothing was evaluated."""
    headline: str
    """One sentence, without a full stop."""
    emphasis: str
    """The part of `headline` to highlight."""
    detail: str
    """Complete sentences that follow the headline. Can be empty."""
    basis: tuple[int, int] = (0, 0)
    """Number of assumptions and of confirmations that a sufficient number of people relies on."""


class Totals(Struct, frozen=True):
    """The numbers of results. `findings`, `advice` and `existing` together are `summary.fail` of the JSON report."""

    findings: int
    """Number of new findings that are enforced."""
    severities: dict[Severity, int]
    """Severity -> number of `findings`, the most severe first, without zeros."""
    advice: int
    """Number of new findings that are not enforced."""
    errors: int
    unknown: int
    waived: int
    existing: int
    confirmed: int
    passed: int
    exit_code: int

    @property
    def parts(self) -> list[str]:
        """Return the parts of a line of totals: `83 findings (11 critical, 56 high)`, `29 unknown`, `346 passed`."""
        severe = ", ".join(f"{count:,} {name}" for name, count in self.severities.items() if name in SEVERITIES[2:])
        others = {"existing": self.existing, "unknown": self.unknown, "waived": self.waived}
        others |= {"confirmed": self.confirmed, "passed": self.passed}
        return [
            plural(self.findings, "finding") + (f" ({severe})" if severe else ""),
            *([f"{self.advice:,} as advice"] if self.advice else []),
            *([plural(self.errors, "error")] if self.errors else []),
            *(f"{count:,} {name}" for name, count in others.items() if count),
        ]


def totals(report: Report) -> Totals:
    """Return the totals of a report whose existing findings are marked, as all formats for people receive it."""
    statuses = Counter(result.status for result in report.results)
    failed = [result for result in report.results if result.status == "fail" and result.enforced]
    severities = Counter(report.controls[result.control].severity for result in failed)
    return Totals(
        findings=len(failed),
        severities={name: severities[name] for name in reversed(SEVERITIES) if severities[name]},
        advice=statuses["fail"] - len(failed),
        errors=statuses["error"],
        unknown=statuses["unknown"],
        waived=statuses["waived"],
        existing=statuses[KNOWN],
        confirmed=statuses[CONFIRMED],
        passed=statuses["pass"],
        exit_code=report.exit_code,
    )


def answer(report: Report) -> Answer:
    """Return who can change production. For a report without services, return what its controls found."""
    rows = services.rows(report)
    if not rows:
        return _answer_without_services(report)
    found = _count_people(report, rows)
    is_met = found.status != "unknown" and all(row.is_met for row in rows)
    verdict = shared.explain_verdict(report)
    accepted = "" if is_met else _ACCEPTED.get(found.status or "", "")
    return replace(found, detail=sentences([questions.state_basis(*found.basis), found.detail, accepted, verdict]))


def state_number(report: Report, *, counts_repositories: bool = False) -> str:
    """Return the headline of `answer` and what it relies on, for an assessor, without the last full stop. Empty for a
    report without services."""
    if not (rows := services.rows(report)):
        return ""
    found = _count_people(report, rows, counts_repositories=counts_repositories)
    return ". ".join(filter(None, [found.headline, questions.state_basis(*found.basis, for_assessor=True)[:-1]]))


def _count_people(report: Report, rows: list[services.Row], *, counts_repositories: bool = False) -> Answer:
    required, first = services.minimum(report), rows[0]
    where, qualify = (
        partial(count_repositories if counts_repositories else _where, report, rows),
        partial(_qualify, report),
    )
    process = services.describe_process(rows) if first.service.process == "reviewed" else ""
    process = f", with the process {process}" if process else ""
    requirement = f"You require {required}{process}."
    if who := _outsider(first):
        same = [row for row in rows if _outsider(row) == who]
        detail = f"You require {services.describe_people(required)}{process}."
        others = [row for row in rows if 0 < row.service.most < required and _outsider(row) != who]
        if what := _share_of(report, others).without(_share_of(report, same)).describe_as_others():
            detail = f"{services.describe_who(max(row.service.most for row in others))} can change {what}. {detail}"
        return qualify(Answer(first.result.status, f"{who} can change production{where(same)}", who, detail), same)
    if 0 < (most := first.service.most) < required:
        who = "One person" if most == 1 else services.describe_people(most)
        same = [row for row in rows if row.service.most == most]
        headline = f"{who} can change production{where(same)}"
        return qualify(Answer(first.result.status, headline, who, requirement), same)
    least = min(row.service.least for row in rows)
    confirmed = [actor for row in rows for actor in row.result.confirmed_bypass or ()]
    if least < required:
        who = "one person" if least <= 1 else services.describe_people(least)
        same = [row for row in rows if row.service.least == least]
        headline = f"It is unknown whether {who} can change production{where(same)}"
        headline = one_line(add_exception(headline, confirmed))
        detail = f"A change needs at least {least} people. " * (least > 1) + requirement
        return qualify(Answer("unknown", headline, "unknown", detail), same)
    number = f"at least {services.describe_people(least)}"
    if any(r.control == PEOPLE_CONTROL and r.status in ("unknown", "error") for r in report.results):
        detail = f"{requirement} Not everything could be read, so other paths can exist."
        headline = one_line(add_exception(f"The evaluated paths to production need {number}", confirmed))
        return qualify(Answer("unknown", headline, number, detail), rows)
    how = " through Git" if any(row.service.deployed_by for row in rows) else ""
    number = services.describe_people(least)
    opening, exceptions = _describe_exceptions(report, rows)
    headline = f"A change to production{how} needs {number}" + f", {opening}{exceptions}" * bool(exceptions)
    basis = questions.count_basis(report, [row.name for row in rows])
    return qualify(Answer("waived" if exceptions else "pass", headline, number, requirement, basis), rows)


def _describe_exceptions(report: Report, rows: list[services.Row]) -> tuple[str, str]:
    """Return the words that introduce the accepted bypasses and the updates without a person, and their description.
    A bypass alone has the same words as in all other places."""

    def locate(found: Container[str]) -> str:
        affected = [row for row in rows if row.name in found]
        return _where(report, rows, affected) if len(affected) < len(rows) else ""

    bypassing = {row.name: row.result.accepted_bypass.actors for row in rows if row.result.accepted_bypass}
    updating = {row.name: row.update_bots for row in rows if row.update_bots}
    actors, bots = (sorted({one_line(it) for each in found.values() for it in each}) for found in (bypassing, updating))
    if not bots:
        return "", describe_exception(actors) + locate(bypassing) if actors else ""
    clauses = [f"{join_words(actors)} can bypass the rules{locate(bypassing)}"] if actors else []
    clauses.append(f"{join_words(bots)} {inflect(len(bots), 'merges', 'merge')} updates{locate(updating)}")
    return f"with {plural(len(clauses), 'exception')}: ", ", and ".join(clauses)


def _qualify(report: Report, found: Answer, rows: list[services.Row]) -> Answer:
    """Return an answer about these services with what it assumes about their jobs."""
    assumed = [row for row in rows if row.result.assumed_jobs]
    if not assumed:
        return found
    if len(assumed) < len(rows):
        share = _share_of(report, assumed)
        count = len(share.services) + len(share.repositories)
        noun = "them" if _share_of(report, rows).repositories else "these services"
        note = f"For {count:,} of {noun}, this depends on jobs that are assumed to deploy production"
        return replace(found, detail=sentences([found.detail, note]))
    headline = assumptions.add_condition(
        found.headline, (job for row in assumed for job in row.result.assumed_jobs or ())
    )
    emphasis = found.emphasis if found.emphasis in headline else found.emphasis[:1].lower() + found.emphasis[1:]
    return replace(found, headline=headline, emphasis=emphasis)


def _outsider(row: services.Row) -> str:
    """Return who can change a service without write access, "" if nobody is proven to."""
    return next((one_line(path.outsider or "") for path in row.service.open_paths), "")


def _share_of(report: Report, rows: list[services.Row]) -> Share:
    return find_share(report, (row.name for row in rows))


def _where(report: Report, rows: list[services.Row], affected: list[services.Row]) -> str:
    """Return ` in 1 of 3 services`. Empty if all rows are affected, and there is only one row or one service."""
    share = _share_of(report, affected)
    total = share.total
    if len(affected) == len(rows) and (len(rows) == 1 or total <= 1):
        return ""
    if len(affected) < len(rows) or len(share.services) < total:
        return f" in {share.describe()}"
    return " in both services" if total == 2 else f" in all {total:,} services"


def _answer_without_services(report: Report) -> Answer:
    word, detail = view.verdict(report)
    if report.exit_code == 4:
        headline = "No production environment was found" if report.no_production else "There was nothing to evaluate"
        return Answer(None, headline, "", detail)
    if shared.verdict_code(report) != report.exit_code:
        return Answer("error", "No control could be evaluated", "", shared.explain_verdict(report))
    numbers = totals(report)
    found = plural(numbers.findings, "finding")
    if numbers.advice and not numbers.findings:
        found = f"{plural(numbers.advice, 'finding')} as advice"
    if report.regressions is not None and not report.exit_code:
        status: Status = "fail" if numbers.findings else "unknown" if numbers.unknown else "pass"
        return Answer(status, f"{word}, with {found}", "", detail)
    if not (numbers.findings or numbers.advice):
        found = "no new findings" if numbers.existing else "no findings"
    return Answer(_STATUSES.get(report.exit_code, "error"), f"{word}, with {found}", word, detail)
