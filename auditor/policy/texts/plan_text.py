"""Add the limits of GitHub's plans to the fixes and answers of a report."""

from msgspec.structs import replace

from auditor.analysis.plan_limits import Limit, add_limit, find_limit, is_missing, select_limit
from auditor.model.control import PEOPLE_CONTROL
from auditor.model.evidence import Evidence
from auditor.model.facts.services import ProvenFix, Service
from auditor.model.ids import parent_of
from auditor.model.question import Answer, Question
from auditor.model.report import Finding, Result


def limit_finding(finding: Finding, limit: Limit) -> Finding:
    """Return a finding whose fix states a limit."""
    return replace(finding, fix=add_limit(finding.fix, limit), plan_limit=limit) if limit and finding.fix else finding


def limit_service(name: str, evidence: Evidence) -> Service:
    """Return a service with the limits of its fixes. They keep the order in which they were proven."""
    service = evidence.service[name]
    plan = service.plan and [_limit(fix, [name], evidence) for fix in service.plan]
    return replace(service, plan=plan, fixes=[_limit(fix, [name], evidence) for fix in service.fixes])


def limit_result(result: Result, services: dict[str, Service]) -> Result:
    """Return a result with the limit of its proven fixes."""
    if result.control != PEOPLE_CONTROL or result.subject not in services:
        return result
    fixes = services[result.subject].fixes
    if not (limit := select_limit(fix.plan_limit for fix in fixes)):
        return result
    if limit.is_missing and not is_missing(fixes[0].plan_limit):  # the first step needs no upgrade
        return replace(result, findings=[replace(each, fix=f"{each.fix} {limit.text}") for each in result.findings])
    return replace(result, findings=[limit_finding(each, limit) for each in result.findings])


def limit_question(question: Question, evidence: Evidence) -> Question:
    """Return a question with the limits of its answers. Those that the plan does not offer are last."""
    repositories = [parent_of(question.id), *question.services]
    answers = (_limit(answer, repositories, evidence) for answer in question.answers)
    return replace(question, answers=sorted(answers, key=lambda answer: is_missing(answer.plan_limit)))


def _limit[Instruction: (ProvenFix, Answer)](
    fix: Instruction, repositories: list[str], evidence: Evidence
) -> Instruction:
    if not fix.needs:
        return fix
    limit = select_limit(find_limit(evidence.hosted_repository.get(name), fix.needs) for name in repositories)
    return replace(fix, text=add_limit(fix.text, limit), plan_limit=limit)
