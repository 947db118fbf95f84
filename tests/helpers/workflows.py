"""Write workflows of GitHub Actions, and read the jobs and statuses of their audit."""

import json
from pathlib import Path

from auditor import config
from auditor.analysis.scope.declared import on_production
from auditor.collect import defaults
from auditor.model.configuration import Production, Scope
from auditor.model.facts.pipelines import Job
from auditor.model.gap import Gap
from auditor.model.place import At

MAIN = {"push": {"branches": ["main"]}}
DECLARED = Scope(production=Production(environments=["live"]), places={"production.environments": At(source="s")})


def step(text: str, secret: str = "API_TOKEN", **keys) -> dict:
    key = "uses" if "@v" in text else "run"
    return {key: text, **({"env": {secret: f"${{{{ secrets.{secret} }}}}"}} if secret else {}), **keys}


def job(*steps: dict, **keys) -> dict:
    """Return a job. By default, one that signs or attests without a key has the permissions for this."""
    texts = [repr(step) for step in steps if "--key" not in repr(step)]
    if any(word in text for text in texts for word in ("cosign sign", "cosign attest", "actions/attest")):
        keys.setdefault("permissions", {"id-token": "write", "attestations": "write"})
    return {"runs-on": "ubuntu-24.04", "steps": list(steps), **keys}


def write(root: Path, jobs: dict, on: object = MAIN, file: str = "main") -> None:
    folder = root / ".github/workflows"
    folder.mkdir(parents=True, exist_ok=True)
    (folder / f"{file}.yml").write_text(json.dumps({"on": on, "jobs": jobs}, indent=1))


def statuses(root: Path, scope: Scope | None = None) -> dict[str, str]:
    """Return for each job why it is production, `no` or `unknown`."""
    scope = scope or Scope()
    source = (
        {"gocdnext": {"path": ".gocdnext"}}
        if (root / ".gocdnext").exists()
        else {"github_actions": {"path": ".github/workflows"}}
    )
    items = defaults._pipeline_facts(config.from_sources(root, source, scope), None)
    asked = {item.path for item in items if isinstance(item, Gap) and item.kind.startswith("job.touches")}
    result = {}
    for identity, fact in (item for item in items if isinstance(item, tuple) and isinstance(item[1], Job)):
        changes = [touch for touch in fact.touches or () if touch.verb != "observe" and on_production(touch, scope)]
        result[fact.name] = (changes[0].production or "scope") if changes else "unknown" if identity in asked else "no"
    return result


WINDOWS, WINDOWS_SERVER = {"runs-on": "windows-2025"}, {"runs-on": ["self-hosted", "windows"]}
SERVER = {"runs-on": "self-hosted"}


def read_job(root: Path, script: str) -> Job:
    write(root, {"go": job(step(script, ""))})
    settings = config.from_sources(root, {"github_actions": {"path": ".github/workflows"}}, Scope())
    items = defaults._pipeline_facts(settings, None)
    return next(item[1] for item in items if isinstance(item, tuple) and isinstance(item[1], Job))


def call(name: str, **keys) -> dict:
    return {"uses": f"other/ci/.github/workflows/{name}.yml@v1", **keys}


def write_file(root: Path, name: str, text: str) -> None:
    (root / name).parent.mkdir(parents=True, exist_ok=True)
    (root / name).write_text(text)
