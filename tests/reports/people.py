"""Reports with services whose paths are written by hand."""

from typing import Any

from auditor.model.control import PEOPLE_CONTROL
from auditor.model.facts.services import Administrators, PathStep, ProductionPath, ProvenFix, Service
from auditor.model.gap import Gap
from auditor.model.place import At
from auditor.model.question import Answer, Assumption, Topic
from auditor.model.report import Reason, Report, Result
from auditor.policy.verdict import prerequisites
from tests.reports import minimal

JOB, RULE = At(source="prod", line=41), At(source="rules", line=3)
SETTINGS = "https://github.com/my-org/app/settings/rules/42"
SOURCES = minimal.SOURCES | {"rules": minimal.changed(minimal.SOURCES["rules"], page=SETTINGS)}


def path(least: int, most: int, **fields: Any) -> ProductionPath:
    values: dict[str, Any] = {
        "type": "job",
        "entry": "bypass",
        "name": "main/deploy",
        "trigger": "on a push",
        "summary": "An administrator pushes to `main`, and `main/deploy` deploys the change.",
        "steps": [
            PathStep(type="edit", text="`ana` (an administrator) pushes to `main`.", people=["ana"], at=RULE),
            PathStep(type="apply", text="`main/deploy` deploys the change.", at=JOB),
        ],
        "closed_by": ["branches.no_bypass"],
        "at": JOB,
    }
    return ProductionPath(least=least, most=most, **(values | fields))


def assume(paths: str) -> Assumption:
    """Return the assumption for paths that were not evaluated."""
    answer = Answer(type="source", text="To see which source covers this, run `auditor doctor`.")
    topic = Topic(id="#not-evaluated", known=paths, is_hidden=True, answers=(answer,))
    return Assumption(topic=topic, text=f"Not evaluated, and assumed to be safe: {paths}.")


def service(least: int, most: int, **fields: Any) -> Service:
    """Return a service with a path through a job, and one through the cluster. `fields` belong to the first."""
    return Service(
        at=JOB,
        least=least,
        most=most,
        exact=True if least == most else None,
        paths=[path(least, most, **fields), path(6, 0, type="cluster", entry="", name="production", trigger="")],
        fixes=[ProvenFix(control="branches.no_bypass", text="Remove the bypass.", least=2, most=2, at=RULE)],
        not_evaluated=["permissions on the CI server"],
        assumptions=[assume("permissions on the CI server")],
        administrators=[Administrators(system="GitHub", people=["ana", "ben"])],
    )


def report(services: dict[str, Service], minimum: int = 2) -> Report:
    """Return a report with one result for each service."""
    results: list[Result] = []
    gaps: list[Gap] = []
    for name, entry in services.items():
        if not entry.exact:
            gaps.append(Gap("service.exact", name, "The team was not read.", "test.unread", hint="Grant Members."))
        if 0 < entry.most < minimum:
            number = "1 person is" if entry.most == 1 else f"{entry.most} people are"
            finding = minimal.finding(f"{number} enough. {entry.paths[0].summary}", "prod", 41, people=entry.most)
            results.append(minimal.result(PEOPLE_CONTROL, "fail", name, container=name, findings=[finding]))
        elif entry.least < minimum:
            reasons = [Reason(gap=len(gaps) - 1)]
            results.append(minimal.result(PEOPLE_CONTROL, "unknown", name, container=name, reasons=reasons))
        else:
            results.append(minimal.result(PEOPLE_CONTROL, "pass", name, container=name))
    control = minimal.control(PEOPLE_CONTROL, values={"minimum": minimum}, reads={"population": ["service.least"]})
    return minimal.make(
        results,
        controls={PEOPLE_CONTROL: control},
        containers=dict.fromkeys(services, "repository"),
        services=services,
        sources=SOURCES,
        gaps=gaps,
        waivers=[],
        prerequisites=prerequisites(results, {PEOPLE_CONTROL: control}),
    )
