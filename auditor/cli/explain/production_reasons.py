"""The part of `auditor explain` that shows why a job or a delivery counts as production, or why it does not."""

from collections.abc import Iterable, Iterator

from rich.text import Text

from auditor.analysis.production.rules import RULES, describe_reason
from auditor.analysis.scope.declared import on_production
from auditor.cli import terminal
from auditor.cli.explain.delivery_reasons import describe_deliveries
from auditor.errors import UsageError
from auditor.model.evidence import ASSUMED_DEPLOYMENT, DECLARED_EFFECT, ProductionFacts
from auditor.model.facts.actions import ProductionReason
from auditor.model.facts.pipelines import Basis
from auditor.model.gap import JOB_QUESTIONS, Gap
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.reports.common.words import one_line
from auditor.reports.text.lines import EMPTY, Line
from auditor.words import plural

MOST_JOBS = 5
"""Maximum number of jobs to explain below a finding."""
_BASES: dict[Basis, str] = {
    "declared": "auditor.yaml lists the job",
    "observed": "GitHub has recorded its deployments",
    "named": "a name shows that its target is production",
    "assumed": "this is a guess; to settle it, add the repository to `services` in auditor.yaml",
}


def explain_production(evidence: ProductionFacts, name: str) -> None:
    """Print the reasons for each job and delivery whose ID contains a name. Raises UsageError if there is none."""
    jobs = [identity for identity in sorted(evidence.job) if name in one_line(identity)]
    deliveries = list(describe_deliveries(evidence, name))
    if not jobs and not deliveries:
        raise UsageError(
            f"There is no job or delivery `{name}`." if name else "The audit found no job and no delivery.",
            "To list them, run `auditor explain production`."
            if name
            else "Run the command in a repository with pipelines, or with objects of Argo CD or Flux.",
        )
    questions = _list_questions(evidence)
    assumed = group_by(evidence.assumed, lambda each: (each.code, each.subject))
    entries = []
    for identity in jobs:
        steps = dict.fromkeys(f"{each.describe()}." for each in assumed.get((ASSUMED_DEPLOYMENT, identity), []))
        entries.append(
            (identity, [*_describe_job(evidence, identity, questions), *_describe_basis(evidence, identity), *steps])
        )
    effects = [f"The {each.what} is {each.value}." for each in evidence.assumed if each.code == DECLARED_EFFECT]
    if effects and jobs:
        entries.append(("Assumed from your descriptions, in all jobs", effects))
    terminal.print_lines(_format([*entries, *deliveries]))


def describe_jobs(evidence: ProductionFacts, identities: Iterable[str]) -> list[Line]:
    """Return the reason for each of these jobs that changes production or may do so."""
    questions = _list_questions(evidence)
    jobs = [
        (identity, sentence)
        for identity in identities
        if not (sentence := next(_describe_job(evidence, identity, questions))).startswith("Not ")
    ]
    more = f"To explain {plural(len(jobs) - MOST_JOBS, 'more job')}, run `{terminal.explain_command()} production`."
    entries = [(identity, [sentence, *_describe_basis(evidence, identity)]) for identity, sentence in jobs[:MOST_JOBS]]
    if jobs[MOST_JOBS:]:
        entries.append((more, []))
    return [EMPTY, *_format(entries)] if entries else []


def _list_questions(evidence: ProductionFacts) -> dict[str, list[Gap]]:
    return group_by((gap for gap in evidence.gaps if gap.kind in JOB_QUESTIONS), lambda gap: gap.path)


def _describe_job(evidence: ProductionFacts, identity: str, questions: dict[str, list[Gap]]) -> Iterator[str]:
    """Yield one sentence for each reason: those for production, or else the questions, or else those against it.
    The text of an open question comes last."""
    touches, gaps = evidence.job[identity].touches or [], questions.get(identity, [])
    changes = [touch for touch in touches if touch.verb != "observe"]
    production = [touch for touch in changes if on_production(touch, evidence.scope)]
    if evidence.job[identity].basis and not production:
        yield "Counts for the number of people: it publishes a release, or starts a deployment in another repository."
        return
    label = "Production job" if production else "Open question" if gaps else "Not a production job"
    reasons = [each.production_reason for each in production or changes or touches if each.production_reason]
    if (unlisted := evidence.job[identity].unlisted) and not production:
        reasons = [unlisted]
    if label == "Open question":
        reasons = [each for each in reasons if each.rule in RULES and RULES[each.rule].result == "question"]
    if reasons:
        yield from (f"{label}: {_describe(each, evidence)}" for each in _select_first(reasons))
    elif production or (changes and not gaps):
        yield f"{label}. The evidence does not contain the reason."
    elif gaps:
        at = At(source=gaps[0].source, line=gaps[0].line)
        yield f"{label}: {_describe(ProductionReason(rule='unknown-step', at=at), evidence)}"
    else:
        yield f"{label}: no step is known or likely to change another system."
    yield from (f"{gap.reason} {gap.hint}".strip() for gap in gaps[:1])


def _describe_basis(evidence: ProductionFacts, identity: str) -> list[str]:
    basis = evidence.job[identity].basis
    return [f"Basis: {basis} ({_BASES[basis]})."] if basis else []


def _select_first(reasons: list[ProductionReason]) -> list[ProductionReason]:
    return [alike[0] for alike in group_by(reasons, lambda each: (each.rule, each.word)).values()]


def _describe(reason: ProductionReason, evidence: ProductionFacts) -> str:
    """Return the condition of a row, with the name of the row, the deciding word and its location."""
    word, uri = reason.word or "", evidence.uris.get(reason.at.source)
    details = [f"row `{reason.rule}`"]
    details += [f"{f'`{word}` in' if word else 'by'} the {reason.found_in}"] if reason.found_in else []
    details += [f"{uri}:{reason.at.line}".removesuffix(":0")] if uri is not None else []
    return f"{describe_reason(reason)} ({', '.join(details)})."


def _format(entries: Iterable[tuple[str, list[str]]]) -> list[Line]:
    """Return each title with its sentences below it."""
    lines = []
    for title, sentences in entries:
        lines.append(Line(Text(one_line(title), "bold"), 0, 2, keeps_code=True))
        lines += [Line(Text(one_line(text)), 2, 2, keeps_code=True) for text in sentences]
    return lines
