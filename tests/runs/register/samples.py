"""Readings of one repository for tests. By default, a change passes all tests."""

from auditor.model.readings import (
    Approvals,
    BranchRules,
    ChangeRecord,
    CheckResult,
    Contributor,
    Coverage,
    DeploymentApprover,
    DeploymentRecord,
    Reading,
    Request,
    RequiredCheck,
    Review,
    Rule,
    RuleVersion,
    Span,
    Unread,
)
from auditor.model.register import RegisterSettings
from auditor.runs.register import build_register

REPOSITORY = "my-org/pay"
DELETED = Unread(reason="GitHub deleted it on 2026-09-01.", deleted=True)
FORBIDDEN = Unread(reason="The token cannot read it.")


def at(day, time="12:00"):
    """Return a time in June 2026."""
    return f"2026-06-{day:02}T{time}:00Z"


def commit(number):
    return f"{number:07}".ljust(40, "c")


def review(by="ben", when=None, **fields):
    return Review(by=by, when=when or at(1), **fields)


def approvals(*reviews, authors=("ann",)):
    return Approvals(contributors=[Contributor(name=name, roles=["author"]) for name in authors], reviews=list(reviews))


def check(state="passed", name="test", app=0):
    return CheckResult(name=name, state=state, app=app)


def change(day=10, **fields):
    """Return a pull request whose number is the day of its merge."""
    defaults = {
        "commit": commit(day),
        "commits": [commit(day)],
        "number": day,
        "entered": "pull request",
        "merged_at": at(day),
        "merged_by": "ann",
        "page": "",
        "request": Request(title="Fix PAY-1"),
        "approvals": approvals(review()),
        "checks": [check()],
    }
    return ChangeRecord(**defaults | fields)


def rule(identity="ruleset/1", **fields):
    defaults = {"name": "main", "active": True, "pull_request": True, "checks": [RequiredCheck(name="test")]}
    return Rule(id=identity, **defaults | fields)


def history(*versions, **fields):
    """Return the rules with these versions, each a day and a rule."""
    entries = [RuleVersion(rule=state, since=at(day, "00:00"), by="olga") for day, state in versions]
    return BranchRules(branch="main", **{"current": [versions[-1][1]], "versions": entries} | fields)


def current(*rules):
    """Return rules without a history."""
    return BranchRules(branch="main", current=list(rules))


def deployment(day=11, of=10, by=("olga",), **fields):
    defaults = {
        "id": f"{REPOSITORY}#deployments/{day}",
        "product": "GitHub Actions",
        "environment": "prod",
        "commit": commit(of),
        "when": at(day),
        "outcome": "succeeded",
        "required": 1,
        "approvers": None if by is None else [DeploymentApprover(by=name) for name in by],
    }
    return DeploymentRecord(**defaults | fields)


def reading(*changes, day=20, rules=None, span=None, **fields):
    """Return a reading of June until a day."""
    defaults = {
        "repository": REPOSITORY,
        "read_at": at(day),
        "spans": [
            Span(**{"branch": "main", "start": at(1, "00:00"), "end": at(day), "changes": list(changes)} | (span or {}))
        ],
        "rules": [rules or history((1, rule()))],
        "deployments": [deployment()] if day > 11 else [],
        "coverage": [
            Coverage(topic=topic, source=f"GitHub's {topic}", start=at(1, "00:00"))
            for topic in ("deployments", "releases")
        ],
    }
    return Reading(**defaults | fields)


def build(*readings, start="2026-06-01", end="2026-06-19", sample=None, **settings):
    configured = RegisterSettings(**{"ticket": r"PAY-\d+"} | settings)
    return build_register(readings, configured, organization="my-org", start=start, end=end, sample=sample)
