"""Generate the GitHub Actions workflow that checks pull requests."""

from auditor.config.schedules import CHECKOUT, Setup
from auditor.config.schedules.github_workflow import TOKEN_SECRET
from auditor.readers.github_servers import OPTION_VARIABLE

PATH = ".github/workflows/auditor.yml"
PLACES = ("s3", "gs", "az", "folder")
_SETTINGS = "".join(f"      {name}: read\n" for name in ("actions", "checks", "deployments", "statuses"))


def text(setup: Setup) -> str:
    """Return a workflow that needs no secret, unless it audits another GitHub server."""
    # Another server needs a token of its own, with which the check cannot write a comment here.
    is_own = not setup.is_other_server
    token = "${{ github.token }}" if is_own else f"${{{{ secrets.{TOKEN_SECRET} }}}}"
    server = setup.list_server_variables(is_workflow=True).get(OPTION_VARIABLE)
    variable = f"\n          {OPTION_VARIABLE}: {server}" if server else ""
    if setup.wheel:
        steps = setup.wheel_steps("check", "--publish comment --format github" if is_own else "--format github")
        steps += f"\n          GITHUB_TOKEN: {token}{variable}"
    else:
        steps = setup.action_step() + ('\n          comment: "true"' if is_own else f"\n          token: {token}")
        steps += f"\n        env:{variable}" if variable else ""
    return f"""\
# Reports what a pull request makes worse. Existing findings do not fail it.
name: auditor
on:
  pull_request:
  merge_group:
permissions: {{}}
jobs:
  check:
    runs-on: {setup.runner}
    timeout-minutes: {20 + setup.wait // 60}
    permissions:
      contents: read
{_SETTINGS if setup.github else ""}      pull-requests: write  # for the comment
    steps:
{CHECKOUT}
{steps}
"""


def advice(_: Setup) -> str:
    """Return how to make the check mandatory."""
    return (
        "Give `.github/` and `auditor*` a code owner, because a pull request can edit them. Merge CODEOWNERS first: the "
        "check rejects a new baseline without an owner.\n"
        "After the merge, an owner must require the status check `check` and a review from code owners. "
        "`auditor explain --settings` prints the commands. If you work alone, require no review."
    )
