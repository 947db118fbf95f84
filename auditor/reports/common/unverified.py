"""What is not verified because a server was not read: the approval gates of production jobs, and effects of a change."""

from collections.abc import Iterable

from auditor.analysis.outages import find_unread_server
from auditor.analysis.questions.commands import AUDIT
from auditor.analysis.questions.identities import MISSING_PERMISSION, remove_variants
from auditor.analysis.scope.services import get_process
from auditor.model.comparison import Comparison
from auditor.model.ids import rsplit_id
from auditor.model.report import Report, Result, lacks_gate_settings
from auditor.reports.common import services, view
from auditor.reports.common.assumptions import remove_events
from auditor.reports.common.shared import unknown_reasons
from auditor.reports.common.words import one_line, sentences
from auditor.words import inflect, plural, shorten_list

_CONTROL = "duties.production_gated"
_MOST_CONTROLS = 2
_REQUIRE_OWNER = (
    "First give the file an owner in CODEOWNERS, and require this review in a ruleset that the check can read."
)


def jobs(report: Report) -> list[Result]:
    """Return one result for each production job whose approval gate was not read, because GitHub is no source."""
    return [
        result
        for result in report.results
        if result.control == _CONTROL and result.enforced and lacks_gate_settings(result, report.gaps)
    ]


def count_jobs(report: Report) -> int:
    """Return the number of `jobs`. A job with results for several triggers counts once."""
    return len({remove_events(result.subject) for result in jobs(report)})


def name_approval(report: Report, results: Iterable[Result]) -> str:
    """Return what these jobs need: `a review` if all have the process `reviewed`, otherwise `an approval`."""
    processes = {get_process(report.scope, name) for name in {result.container for result in results}}
    return "a review" if processes == {"reviewed"} else "an approval"


def needs_settings(report: Report) -> bool:
    """Return whether a token for GitHub would show more about the deployments."""
    collectors = {source.collector for source in report.sources.values()}
    is_on_github = "github_actions" in collectors or any(each.deployed_by for each in report.services.values())
    return bool(jobs(report) or (services.rows(report) and is_on_github and "github" not in collectors))


def next_step(report: Report) -> str:
    """Return how to read the settings on GitHub."""
    gaps = [gap for gap in report.gaps if gap.kind in ("job.gates", "service.exact")]
    unread_rules = [gap for gap in report.gaps if gap.kind == "branch"]
    hints = (gap.hint for gap in [gap for gap in gaps if gap.unconfigured] or unread_rules)
    if report.scope.services or report.scope.process:  # such a file needs no `sources`
        return next(filter(None, hints), "Set GITHUB_TOKEN. If auditor.yaml has `sources`, add `github` there.")
    if view.configuration_path(report):
        return next(filter(None, hints), "Add `github` to `sources` in auditor.yaml.")
    return next(filter(None, hints), f"Run `{AUDIT}`.")


def describe_effects(report: Report, comparison: Comparison) -> str:
    """Return the main reason why the comparison of a proposed change can miss an effect. Return "" if there is none."""
    if not comparison.of_change:
        return ""
    if results := _list_undecided(report, comparison):
        names = dict.fromkeys(f"`{one_line(rsplit_id(remove_variants(one.subject)).name)}`" for one in results)
        reasons = [cause.reason for cause in unknown_reasons(report, results[0])]
        return sentences([f"The effect on {shorten_list(list(names), 1)} is unknown", *reasons[:1]])
    gap = find_unread_server(report)
    return sentences(["A configured source was not read", one_line(gap.reason)]) if gap else ""


def explain_undecided(report: Report, comparison: Comparison) -> list[str]:
    """Return what keeps a check from deciding although no result differs, each followed by the step that settles it."""
    texts = []
    if results := _list_undecided(report, comparison):
        gaps = [report.gaps[reason.gap] for reason in results[0].reasons if reason.gap is not None]
        # A pull request can read the token of its check, so the evidence is safer than a token that reads more.
        if any(gap.topic and gap.topic.id.startswith(MISSING_PERMISSION) for gap in gaps):
            step = "Pass the evidence of your scheduled audit with `--evidence`, or give the check this permission."
        else:
            step = next((one_line(gap.hint) for gap in gaps if gap.hint), "For the cause, add `--all`.")
            step = step.replace(AUDIT, AUDIT.replace("auditor audit", "auditor check"))  # no audit settles a check
        controls = shorten_list(list(dict.fromkeys(f"`{one_line(one.control)}`" for one in results)), _MOST_CONTROLS)
        texts += [sentences([describe_effects(report, comparison), f"This affects {controls}"]), step]
    if comparison.unreviewed:
        files = shorten_list([f"`{one_line(file)}`" for file in comparison.unreviewed], 1)
        texts += [f"The effect of the edit of {files} is unknown, so a code owner must review it.", _REQUIRE_OWNER]
    return texts


def _list_undecided(report: Report, comparison: Comparison) -> list[Result]:
    return [report.results[number] for number in comparison.undecided or () if number < len(report.results)]


def describe_findings(report: Report, comparison: Comparison) -> str:
    """Return that findings became unknown, and how to settle them. Return "" if there are none."""
    keys = {
        entry.key
        for entry in comparison.differences
        if (entry.before, entry.after) == ("fail", "unknown") and entry.upgrade != "only"
    }
    number = sum(lacks_gate_settings(result, report.gaps) for result in report.results if keys and result.key in keys)
    if not number:
        return ""
    step = (
        "Pass the output of `auditor collect` with a GitHub token as `--evidence`, or add `--allow-unknown`."
        if comparison.of_change
        else "Compare with an audit that reads GitHub."
    )
    return (
        f"{plural(number, 'finding')} {inflect(number, 'is', 'are')} now unknown, not fixed. "
        f"The files alone cannot show that a job waits for an approval. {step}"
    )
