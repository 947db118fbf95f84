"""What limits the results on the first screen, apart from questions: controls without results, waivers and errors."""

from collections.abc import Iterable, Iterator

from rich.text import Text

from auditor.analysis.questions import list_questions
from auditor.analysis.questions.identities import NO_DEPLOYMENT, SHORTER_PERIOD
from auditor.discovery.unsupported_deployments import PARTLY_READ
from auditor.model.evidence import ASSUMED_DEPLOYMENT
from auditor.model.record import group_by
from auditor.model.report import MissingProduction, Report, Result
from auditor.reports.common import services, shared, unapplied
from auditor.reports.common.words import one_line, sentences
from auditor.reports.text.fitting import Need, Part
from auditor.reports.text.lines import EMPTY, Line
from auditor.words import plural, shorten_list

MOST_CAUSES = 3
"""Maximum number of causes of errors."""
_LONGEST = 50
_WORKFLOWS = "GitHub Actions"
"""The only product in `Report.unsupported` that has a source. It is listed if auditor.yaml omits this source."""


def parts(report: Report) -> Iterator[Part]:
    """Yield the controls that were not evaluated, and the waivers and confirmations without effect."""
    if limits := list(_not_evaluated(report)):
        counted, named = (
            Line(Text.assemble(("Not evaluated: ", "yellow"), "; ".join(texts), "."), 0, 2, keeps_code=True)
            for texts in zip(*limits, strict=True)
        )
        yield [(Need.ALWAYS, [counted]), (Need.LIMITS if report.unsupported else Need.DETAIL, [named])]
    if summary := unapplied.summarize(report):
        has_lapsed = any(each.state == "lapsed" for each in report.confirmations)
        step = "After an upgrade, run `auditor upgrade`. " if has_lapsed else ""
        step += "For details, add -v."
        line = Line(Text.assemble((f"{unapplied.TITLE}: ", "yellow"), f"{summary}. {step}"), 0, 2)
        yield [(Need.ALWAYS if has_lapsed or unapplied.list_unreported(report) else Need.LIMITS, [line])]


def assumed_steps(report: Report, results: Iterable[Result]) -> list[Line]:
    """Return how to describe the unknown steps that are assumed to deploy in the jobs of these results."""
    jobs = {result.subject for result in results}
    texts = [
        one_line(each.describe()) for each in report.assumed if each.code == ASSUMED_DEPLOYMENT and each.subject in jobs
    ]
    assumed = [Line(Text.assemble(("Assumed: ", "yellow"), f"{text}."), 2, 2) for text in dict.fromkeys(texts)]
    return [EMPTY, *assumed] if assumed else []


def _not_evaluated(report: Report) -> Iterator[tuple[str, str]]:
    """Yield the products, controls and periods without results, each as a short and a long text. Controls are counted
    only if options select them, or if there is no service whose questions state what is missing."""
    products = [one_line(entry.product) for entry in report.unsupported]
    if _WORKFLOWS in products:
        products.remove(_WORKFLOWS)
        yield _WORKFLOWS, f"{_WORKFLOWS} (add `github_actions` to `sources` in auditor.yaml)"
    if unread := [product for product in products if product not in PARTLY_READ]:
        named = f"{shorten_list(unread, 3)} (not supported)"
        yield named if len(named) <= _LONGEST else plural(len(unread), "unsupported product"), named
    if tools := [product for product in products if product in PARTLY_READ]:
        yield f"{plural(len(tools), 'tool')} with limited support", f"{shorten_list(tools, 3)} (limited support)"
    texts = {question.id: one_line(question.text) for question in list_questions(report)}
    if NO_DEPLOYMENT in texts and not services.rows(report):
        if "repository" not in report.containers.values():
            yield "pipelines", "who can change production, because no repository was read"
        else:
            yield "deployments (none found)", "who can change production, because no job was found that deploys there"
    skipped = {name: control for name, control in report.controls.items() if not control.assessed}
    if skipped and (report.only or not report.services):
        no_production = skipped.keys() & set((report.no_production or MissingProduction()).controls)
        excluded = {name for name, control in skipped.items() if control.excluded_by or report.only} - no_production
        replaced = {name for name, control in skipped.items() if control.replaced_by}
        groups = (
            (len(no_production), "without production"),
            (len(excluded - replaced), "not selected"),
            (len(excluded & replaced), "replaced"),
            (len(skipped) - len(no_production) - len(excluded), "without a data source (`auditor doctor`)"),
        )
        named = "; ".join(f"{plural(number, 'control')} {reason}" for number, reason in groups if number)
        yield plural(len(skipped), "control"), named
    if periods := [text for identity, text in texts.items() if identity.startswith(SHORTER_PERIOD)]:
        counted = f"a part of the audit period for {plural(len(periods), 'control')}"
        yield counted, f"a part of the audit period ({' '.join(periods).rstrip('.')})"


def errors(report: Report) -> Part:
    """Return the most frequent causes of errors, with what to do."""
    results = (result for result in report.results if result.status == "error" and result.enforced)
    groups = group_by((shared.unknown_reasons(report, result)[0] for result in results), lambda cause: cause.reason)
    part: Part = []
    for same in sorted(groups.values(), key=len, reverse=True)[:MOST_CAUSES]:
        text = sentences([same[0].reason, same[0].hint])
        line = Line(Text.assemble((f"{plural(len(same), 'error')}: ", "red"), text), 0, 2, keeps_code=True)
        need = Need.EXTRA if part else Need.ANSWER if len(text) <= 250 else Need.DETAIL
        part.append((need, [*(part[-1][1] if part else []), line]))
    return part
