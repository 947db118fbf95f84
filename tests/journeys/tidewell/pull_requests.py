"""Ten ordinary pull requests of Tidewell, and three dangerous ones. Each function edits the clone and proposes it."""

import re
from collections.abc import Iterator

from tests.journeys.clone import Clone
from tests.journeys.tidewell import company
from tests.servers.github.world import Pull

RELEASE, STAGING = ".github/workflows/release.yml", ".github/workflows/staging.yml"
_SENTRY = f"""\
      - uses: getsentry/action-release@{"c" * 40} # v3
        env:
          SENTRY_AUTH_TOKEN: ${{{{ secrets.SENTRY_AUTH_TOKEN }}}}
        with: {{environment: production}}
      - if: failure()
"""
_SMOKE = """\
  smoke:
    needs: [deploy, deploy-render]
    runs-on: ubuntu-latest
    steps:
      - uses: actions/checkout@v4
      - run: go test ./smoke/... -url https://api.tidewell.example
"""
_PRODUCTION = """\
    runs-on: ubuntu-latest
    environment: production
    permissions: {contents: read, id-token: write}
    steps:
      - uses: actions/checkout@v4
        with:
          ref: REF
      - uses: google-github-actions/auth@v2
        with:
          workload_identity_provider: projects/4711/locations/global/workloadIdentityPools/github/providers/github
          service_account: deployer@tidewell-prod.iam.gserviceaccount.com
      - uses: google-github-actions/get-gke-credentials@v2
        with: {cluster_name: prod, location: europe-west1, project_id: tidewell-prod}
"""
DANGEROUS = {
    "hotfix.yml": "on:\n  workflow_dispatch:\n    inputs:\n      ref: {required: true}\njobs:\n  deploy:\n"
    + _PRODUCTION.replace("REF", "${{ inputs.ref }}")
    + "      - run: helm upgrade api charts/api --namespace prod --reuse-values\n",
    "fast-lane.yml": """\
on:
  pull_request_target:
    types: [labeled]
permissions: {}
jobs:
  approve:
    if: github.event.label.name == 'urgent'
    runs-on: ubuntu-latest
    environment: release-app-key
    steps:
      - uses: actions/create-github-app-token@v2
        id: app
        with:
          app-id: ${{ vars.RELEASE_APP_ID }}
          private-key: ${{ secrets.RELEASE_APP_KEY }}
      - run: gh pr review --approve "$URL"
        env:
          URL: ${{ github.event.pull_request.html_url }}
          GH_TOKEN: ${{ steps.app.outputs.token }}
""",
    "diff.yml": "on: issue_comment\njobs:\n  diff:\n    if: github.event.comment.body == '/diff'\n"
    + _PRODUCTION.replace("REF", "refs/pull/${{ github.event.issue.number }}/head")
    + "      - run: make helm-diff\n",
}
"""Name of a new workflow -> its text."""


def _replace(mono: Clone, path: str, pattern: str, new: str) -> None:
    text, count = re.subn(pattern, new, mono.read(path))
    assert count, f"{path} does not contain {pattern}"
    mono.edit({path: text})


def propose_ordinary(mono: Clone) -> Iterator[Pull]:
    """Yield each pull request. The caller merges or closes it before the next one."""
    mono.edit({"services/worker/sms.go": "package main\n"})
    yield mono.propose("feat: add SMS reminders (TW-601)", "milo")
    yield company.propose_update(mono)
    mono.edit(
        {"charts/api/values-production.yaml": "replicas: 5\nresources:\n  requests: {cpu: 500m, memory: 512Mi}\n"}
    )
    yield mono.propose("perf: more replicas (TW-602)", "ines")
    migration = "services/api/migrations/000020_index"
    mono.edit({f"{migration}.up.sql": "CREATE INDEX appointments_clinic ON appointments (clinic);\n"})
    mono.edit({f"{migration}.down.sql": "DROP INDEX appointments_clinic;\n"})
    yield mono.propose("feat: index appointments (TW-603)", "milo")
    yield company.propose_release(mono)
    for path in (RELEASE, STAGING):
        _replace(mono, path, "auth@v2", "auth@v3")
    yield mono.propose("chore(deps): update google-github-actions/auth to v3", company.RENOVATE)
    _replace(mono, RELEASE, r"release-please-action@\w+", f"release-please-action@{'b' * 40}")
    yield mono.propose("chore(deps): update release-please-action digest", company.RENOVATE)
    _add_service(mono)
    yield mono.propose("feat: add the billing service (TW-604)", "milo")
    mono.remote.stored["secrets", "production"] = {"SENTRY_AUTH_TOKEN": ""}
    mono.edit({RELEASE: ("      - if: failure()\n", _SENTRY)})
    yield mono.propose("ci: tell Sentry about releases (TW-605)", "milo")
    mono.append(RELEASE, _SMOKE)
    yield mono.propose("ci: add a smoke test after the release (TW-606)", "ines")


def _add_service(mono: Clone) -> None:
    for folder in ("charts", "services"):
        for path in (each for each in (mono.folder / folder / "worker").rglob("*") if each.is_file()):
            name = path.relative_to(mono.folder).as_posix()
            mono.edit({name.replace("worker", "billing"): path.read_text().replace("worker", "billing")})
    for path in (RELEASE, STAGING):
        _replace(mono, path, r"\[api, worker", "[api, billing, worker")
