"""Write a repository with an entry in `services`, and read what the entry makes of its jobs."""

import json
from pathlib import Path

from auditor.analysis.questions.identities import UNLISTED
from auditor.analysis.scope.declared import on_production
from auditor.model.evidence import UNLISTED_JOBS, Evidence
from tests import auditing

REPOSITORY = "my-org/shop"


def checkout(root: Path, name: str = REPOSITORY) -> Path:
    """Give a folder the remote of a repository."""
    (root / ".git").mkdir(parents=True, exist_ok=True)
    (root / ".git/config").write_text(f'[remote "origin"]\n\turl = https://github.com/{name}.git\n')
    (root / ".git/HEAD").write_text("ref: refs/heads/main\n")
    return root


def collect(root: Path, jobs: list[str] | None = None, **settings) -> Evidence:
    """Return the evidence of a repository whose entry lists these jobs. `settings`: further keys of auditor.yaml."""
    services = {} if jobs is None else {"services": {REPOSITORY: {"jobs": jobs}}}
    (checkout(root) / "auditor.yaml").write_text(json.dumps(services | settings, indent=1))
    return auditing.consistent_evidence(root)


def outcomes(evidence: Evidence) -> dict[str, str]:
    """Return for each job the row by which it is production, `question`, `unlisted` or `assumed` if the question or the
    assumption about unlisted jobs names it, or `no`."""
    asked = " ".join(gap.reason for gap in evidence.gaps if gap.topic and gap.topic.id.endswith(UNLISTED))
    assumed = " ".join(each.value for each in evidence.assumed if each.code == UNLISTED_JOBS)
    found = {}
    for identity, job in evidence.job.items():
        changes = [each for each in job.touches or () if each.verb != "observe" and on_production(each, evidence.scope)]
        if changes:
            found[job.name] = changes[0].production_reason.rule
        elif questions(evidence, identity):
            found[job.name] = "question"
        elif f"/{job.name}`" in asked:
            found[job.name] = "unlisted"
        else:
            found[job.name] = "assumed" if f"/{job.name}`" in assumed else "no"
    return found


def questions(evidence: Evidence, identity: str) -> list:
    """Return the gaps that leave it unknown whether a job changes production."""
    return [gap for gap in evidence.gaps if gap.path == identity and gap.kind.startswith("job.touches")]
