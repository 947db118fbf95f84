"""Generate a GitHub Actions workflow."""

from auditor.config.schedules import CHECKOUT, REGION, ROLE, TODO, Setup, cron_expression

PATH = ".github/workflows/audit.yml"
PLACES = ("s3", "folder")
RETENTION_DAYS = 30
_UPLOAD = "actions/upload-artifact@bbbca2ddaa5d8feaa63e36b76fdaad77386f024f  # v7.0.0"
_UPLOAD_ON_SERVER = "actions/upload-artifact@c6a366c94c3e0affe28c06c8df20a878f24da3cf  # v3.2.2"
"""GitHub Enterprise Server supports no later version. github.com rejects this one, even in a step that is skipped."""
_ON_SERVER = {
    _UPLOAD: _UPLOAD_ON_SERVER,
    "          overwrite: true\n": "",
    "GH_TOKEN:": "GH_ENTERPRISE_TOKEN:",
}
"""Text of the workflow -> its replacement for GitHub Enterprise Server."""
_ASSUME_ROLE = f"""\
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c  # v6.2.3
        with:
          role-to-assume: {ROLE}  {TODO} a role that can read and write the bucket
          aws-region: {REGION}  {TODO} the region of the bucket"""
_REQUIRE_PRIVATE = """\
      - name: Stop in a public repository
        if: github.event.repository.private != true
        run: |
          echo "::error::Anyone could read the log and download the reports. Move this workflow to a private repository."
          exit 1"""
_DOWNLOAD_RUNS = """\
      - id: runs
        name: Download the earlier runs
        env:
          GH_TOKEN: ${{ github.token }}
          BRANCH: ${{ github.event.repository.default_branch }}
        run: |
          export GH_HOST="${GITHUB_SERVER_URL#*://}"
          # Other events and branches are excluded, because they could provide their own artifact.
          runs=$(gh run list --workflow audit.yml --branch "$BRANCH" --limit 1000 --json databaseId,event \\
            --jq '.[] | select(.event == "schedule" or .event == "workflow_dispatch") | .databaseId')
          for run in $runs; do
            # A person can also start the workflow for a tag with the name of the default branch.
            commit=$(gh api "repos/$GITHUB_REPOSITORY/actions/runs/$run" --jq 'select(.event != "schedule") | .head_sha')
            if [ -n "$commit" ] && ! git merge-base --is-ancestor "$commit" "refs/remotes/origin/$BRANCH"; then
              continue
            fi
            count=$(gh api "repos/$GITHUB_REPOSITORY/actions/runs/$run/artifacts?name=audit-runs" \\
              --jq '[.artifacts[] | select(.expired | not)] | length')
            if [ "$count" != 0 ]; then
              gh run download "$run" --name audit-runs --dir "$RUNNER_TEMP/audit-runs"
              break
            fi
          done"""
_UPLOAD_RUNS = f"""\
      - if: >-
          always() && steps.runs.outcome == 'success' &&
          github.ref == format('refs/heads/{{0}}', github.event.repository.default_branch)
        uses: {_UPLOAD}
        with:
          name: audit-runs
          path: |
            ${{{{ runner.temp }}}}/audit-runs
            !${{{{ runner.temp }}}}/audit-runs/cache
          overwrite: true
          retention-days: {RETENTION_DAYS}
"""

TOKEN_SECRET = "AUDITOR_TOKEN"  # noqa: S105 - the name of the secret
_OWN_TOKEN = "".join(f"\n      {name}: read" for name in ("checks", "deployments", "pull-requests", "statuses"))
"""What the workflow's own token needs to read the changes of its repository, besides `actions`."""
APP_SECRETS = ("AUDITOR_APP_ID", "AUDITOR_APP_PRIVATE_KEY")
_APP = f"""\
          # Optional: an App reads more than a token, and replaces it. See `auditor explain --settings`.
          GITHUB_APP_ID: ${{{{ secrets.{APP_SECRETS[0]} }}}}
          GITHUB_APP_PRIVATE_KEY: ${{{{ secrets.{APP_SECRETS[1]} }}}}
"""
_ENVIRONMENT = f"""\
    # A token for gocdnext may be able to change production, so other branches must not get it.
    environment: audit  {TODO} create it for the default branch only, and store the secrets there
"""


def text(setup: Setup) -> str:
    """Return a workflow that audits the default branch, saves the run, and uploads the report."""
    fallback = " || github.token" * setup.reads_only_itself
    token = f"          token: ${{{{ secrets.{TOKEN_SECRET}{fallback} }}}}\n" * setup.github
    variables = _APP * setup.github
    variables += "".join(
        f"          {name}: ${{{{ secrets.{name} }}}}  {TODO} create this secret\n" for name in setup.gocdnext_tokens
    )
    servers = setup.list_server_variables(is_workflow=True)
    variables += "".join(f"          {name}: {url}\n" for name, url in servers.items())
    if setup.cloud == "s3":
        place, permission = setup.place, "id-token: write  # to assume the role below without a long-lived credential"
        before, after = _ASSUME_ROLE, ""
    else:
        place, permission = "the artifact `audit-runs`", "actions: read  # to download the earlier runs"
        before, after = _DOWNLOAD_RUNS, _UPLOAD_RUNS
        variables += "          AUDITOR_STORE: ${{ runner.temp }}/audit-runs\n"
    if setup.reads_only_itself:
        permission += "\n      actions: read" * (setup.cloud == "s3") + _OWN_TOKEN
    steps = f"{setup.action_step()}\n          command: audit\n{token}        env:\n"
    condition = "always() && steps.auditor.outputs.report != ''"
    html, report = "${{ steps.auditor.outputs.report }}", "${{ steps.auditor.outputs.json }}"
    if setup.wheel:
        formats = '--format text --format "html=$RUNNER_TEMP/report.html" --format "json=$RUNNER_TEMP/report.json"'
        steps = setup.wheel_steps("audit", formats, "[store]")
        steps += "\n" + token.replace("token:", "GITHUB_TOKEN:", 1)
        condition, html, report = (
            "always() && steps.auditor.outcome != 'skipped'",
            "${{ runner.temp }}/report.html",
            "${{ runner.temp }}/report.json",
        )
    workflow = f"""\
# Audits this repository on a schedule, and saves each run in {place}.
name: audit
on:
  schedule:
    - cron: "{cron_expression(setup.every)}"  # in UTC; GitHub can start it later
  workflow_dispatch:
permissions: {{}}
concurrency: audit
jobs:
  audit:
    runs-on: {setup.runner}
    timeout-minutes: {60 + setup.wait // 60}
{_ENVIRONMENT if setup.gocdnext_tokens else ""}    permissions:
      contents: read
      {permission}
    steps:
{_REQUIRE_PRIVATE}
{CHECKOUT}
{before}
{steps}{variables}          AUDITOR_NOTIFY_URL: ${{{{ secrets.AUDITOR_NOTIFY_URL }}}}
{after}      - if: {condition}
        uses: {_UPLOAD}
        with:
          name: audit
          path: |
            {html}
            {report}
"""
    if setup.enterprise_server:
        for original, replacement in _ON_SERVER.items():
            workflow = workflow.replace(original, replacement)
    elif setup.repository and not setup.repository.startswith("https://github.com/"):
        workflow += f"# On GitHub Enterprise Server, use {_UPLOAD_ON_SERVER}\n"
    return workflow


def advice(setup: Setup) -> str:
    """Return the limits of the workflow, and of runs that are not kept in a bucket."""
    private = "The nightly workflow runs only in a private repository, because its log and reports show what its token can read."
    if setup.cloud != "folder":
        return private
    return (
        f"{private} Without a bucket, the runs are kept in the artifact `audit-runs`. Writers can replace them, and they "
        f"expire after {RETENTION_DAYS} days without an audit."
    )
