"""Generate a GitHub Actions workflow."""

from __future__ import annotations

from auditor.config.schedules import REGION, ROLE, TODO, Setup, cron_expression

PATH = ".github/workflows/audit.yml"
PLACES = ("s3",)


def text(setup: Setup) -> str:
    """Return a workflow that audits the default branch, saves the run, and uploads the report."""
    token = (
        f"          token: ${{{{ secrets.AUDITOR_TOKEN }}}}  {TODO} create this secret (for its permissions, run `auditor doctor`)\n"
        if setup.github
        else ""
    )
    variables = "".join(
        f"          {name}: ${{{{ secrets.{name} }}}}  {TODO} create this secret\n" for name in setup.gocdnext_tokens
    )
    path = f"          path: {setup.folder}\n" if setup.folder else ""
    return f"""\
# Audits this repository on a schedule, and saves each run in {setup.place}.
name: audit
on:
  schedule:
    - cron: "{cron_expression(setup.every)}"  # in UTC; GitHub can start it later
  workflow_dispatch:
permissions: {{}}
concurrency: audit
jobs:
  audit:
    runs-on: ubuntu-latest
    timeout-minutes: {60 + setup.wait // 60}
    permissions:
      contents: read
      id-token: write  # to assume the role below without a long-lived credential
    steps:
      - uses: actions/checkout@3d3c42e5aac5ba805825da76410c181273ba90b1  # v7.0.1
        with:
          fetch-depth: 0
          persist-credentials: false
      - uses: aws-actions/configure-aws-credentials@e6de054238d6b7531b4efff3b6587d9aade6a06c  # v6.2.3
        with:
          role-to-assume: {ROLE}  {TODO} a role that can read and write the bucket
          aws-region: {REGION}  {TODO} the region of the bucket
      - id: auditor
        uses: {setup.owner}/auditor@{"0" * 40}  {TODO} the commit of your copy of auditor
        with:
          command: audit
{path}{token}        env:
{variables}          AUDITOR_NOTIFY_URL: ${{{{ secrets.AUDITOR_NOTIFY_URL }}}}
      - if: always() && steps.auditor.outputs.report != ''
        uses: actions/upload-artifact@ea165f8d65b6e75b540449e92b4886f43607fa02  # v4.6.2
        with:
          name: audit
          path: ${{{{ steps.auditor.outputs.report }}}}
"""
