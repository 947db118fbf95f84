"""Count what the first audit of an organization takes from GitHub's rate limit, with the simulated server."""

import os
import re
from collections import Counter
from collections.abc import Iterator
from pathlib import Path
from unittest import mock

from auditor.model.evidence import Evidence
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.servers.github import compliant, deployments, history
from tests.servers.github.server import GitHub
from tests.servers.github.world import World

REPOSITORIES, PULLS, DEPLOYMENTS, MAX_REQUESTS = 200, 20, 5, 4_000
TITLE = "\n## GitHub's rate limit\n"
_FILES = {
    ".github/CODEOWNERS": b"* @my-org/sre-team\n",
    ".github/workflows/deploy.yml": b"""\
on: {push: {branches: [main]}}
permissions: {contents: read}
jobs:
  deploy:
    runs-on: ubuntu-24.04
    environment: production
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1
      - run: mkdir -p ~/.kube && echo "$CONFIG" > ~/.kube/config
        env: {CONFIG: "${{ secrets.PROD_KUBECONFIG }}"}
      - run: helm upgrade --install app ./chart --namespace prod
""",
    ".github/workflows/checks.yml": b"""\
on: pull_request
permissions: {contents: read}
jobs:
  test:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1
      - run: go test ./...
""",
}


def create(count: int, pulls: int = PULLS, deployed: int = 0) -> World:
    """Return an organization whose repositories have the settings of `mail` in the demo. In the audit period, each has
    `pulls` merged pull requests, of which the last `deployed` were deployed after an approval."""
    world = compliant.demo()
    mail, model = world.repositories["my-org/mail"], history.repository(world, "my-org/app", _FILES)
    for name in ("settings", "teams", "collaborators", "environments", "protections", "rulesets"):
        setattr(model, name, getattr(mail, name))
    model.stored["secrets", "production"] = {"PROD_KUBECONFIG": ""}
    for number in range(1, pulls + 1):
        day = f"2026-11-{number:02}"
        pull = history.propose(model, "sam", f"feat: step {number}", {"main.go": b"%d" % number}, f"{day}T09:00:00Z")
        check = {"name": "test", "app": "github-actions", "conclusion": "success", "completed_at": f"{day}T09:20:00Z"}
        model.commits[pull.head].checks.append(check)
        history.review(model, pull, "eli", f"{day}T11:00:00Z")
        history.merge(model, pull, "sam", f"{day}T13:00:00Z")
        history.delete(model, pull.branch, "sam", f"{day}T13:00:01Z")
        if number > pulls - deployed:
            deployments.deploy(model, "sam", "cleo", f"{day}T13:01:00Z")
    world.repositories = {name: world.repositories[name] for name in compliant.copies(world, model.full_name, count)}
    return world


def collect(github: GitHub, folder: Path, *, token: str = compliant.ADMINISTRATOR, more: str = "") -> Evidence:
    """Return the evidence of all repositories and their files. `more`: further lines of auditor.yaml."""
    folder.mkdir(exist_ok=True)
    source = f"{{repositories: [my-org/*], files: true, api_url: '{github.url}'}}"
    (folder / "auditor.yaml").write_text(f"organization: my-org\nsources: {{github: {source}}}\n{more}")
    others = {name: value for name, value in os.environ.items() if not re.match("(AUDITOR|GITHUB|GH)_", name)}
    with mock.patch.dict(os.environ, others | {"GITHUB_TOKEN": token, "GITHUB_API_URL": github.url}, clear=True):
        return auditing.collect(folder, as_of=github.world.now, responses=ResponseStore(folder / "responses"))


def count_costs(github: GitHub) -> tuple[Counter[str], int]:
    """Return the REST requests that used the quota by their path without numbers, and the GraphQL points."""
    requests = Counter(re.sub(r"\d+", "N", one.path) for one in github.log if one.cost and one.method == "GET")
    return requests, github.spent() - requests.total()


def build_section(folder: Path) -> Iterator[str]:
    """Yield the lines for reports/bench.md."""
    yield f"""{TITLE}
`make bench QUOTA=1` counts the requests that the simulated GitHub server charges to an owner's token
(`tests/benchmarks/bench_quota.py`). GitHub allows 5,000 requests and 5,000 points per hour. The count was not repeated on github.com.

Each private repository has two workflows, CODEOWNERS, classic protection, two rulesets and an environment with
reviewers. In the audit period, it has {PULLS} merged pull requests and {DEPLOYMENTS} approved deployments. Its files are read too.

| case | REST requests | GraphQL points |
|---|---|---|"""
    with GitHub(create(REPOSITORIES, deployed=DEPLOYMENTS), checked=False) as github:
        evidence = collect(github, folder / "quota")
        requests, points = count_costs(github)
    assert len(evidence.deployment) == REPOSITORIES * DEPLOYMENTS
    assert requests.total() <= MAX_REQUESTS, requests
    yield f"| {REPOSITORIES} repositories, first audit | {requests.total():,} | {points:,} |"
