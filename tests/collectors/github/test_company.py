"""Audit an organization with 25 repositories: all findings must be those that company.py lists."""

from collections import Counter

import pytest

from auditor import collect, config
from auditor.policy.texts import change_text
from auditor.readers.http.response_store import ResponseStore
from tests import auditing
from tests.servers.github import company, compliant
from tests.servers.github.server import GitHub

pytestmark = pytest.mark.slow
CONTROLS = {
    "pull-request": "branches.pull_request_required",
    "approvals": "branches.approvals_required",
    "fresh": "branches.stale_approvals_dismissed",
    "last-push": "branches.last_push_approved",
    "force-push": "branches.no_force_push",
    "deletion": "branches.no_deletion",
    "linear": "branches.linear_history",
    "checks": "branches.required_checks",
    "bypass": "branches.no_bypass",
    "squash": "branches.squash_only",
    "title": "branches.conventional_titles",
    "tags": "branches.tags_restricted",
    "code-owners": "duties.code_owner_review_required",
    "dismissal": "duties.dismissal_restricted",
    "owners": "duties.code_owners_valid",
    "reviewed": "duties.changes_reviewed",
    "pushed": "duties.no_direct_pushes",
    "bypassed": "duties.bypasses_explained",
}
"""The names of controls in company.py."""
FAMILIES = ("branches.", "duties.", "credentials.")
SERVER = "duties.author_excluded"
"""Controls that require data of a gocdnext server."""
CONFIGURATION = """
organization: my-org
scope:
  production: {{branches: [release/*]}}
  releasers: [release-bot]
  bypass_actors: [renovate]
  hotfix_labels: [hotfix]
sources: {{github: {{repositories: ["my-org/*", {former}], files: true, api_url: '{url}', since: 28d}}}}
"""


@pytest.fixture(scope="module")
def collected(tmp_path_factory):
    """The evidence of the organization for each token."""
    found = {}
    with GitHub(company.world(), checked=False) as github, pytest.MonkeyPatch.context() as patch:
        for token in (compliant.ADMINISTRATOR, compliant.AUDITOR):
            folder = tmp_path_factory.mktemp("company")
            patch.setenv("GITHUB_TOKEN", token)
            (folder / config.NAME).write_text(CONFIGURATION.format(former=company.FORMER, url=github.url))
            found[token] = collect.collect(
                config.load(folder / config.NAME),
                auditing.library(),
                as_of=auditing.AS_OF,
                answers=ResponseStore(folder / "answers"),
            )
    return found


def written():
    """Return the expected number of findings for each repository, branch or change."""
    out = Counter()
    for row in company.rows(company.REPOSITORIES):
        out.update((row["name"], what) for what in row["fails"].split() if row["fails"] not in {"-", "left out"})
    for row in company.rows(company.CHANGES):
        out.update((f"{row['place']} {row['day']}", what) for what in row["fails"].split() if what != "-")
    return out


def reported(evidence):
    """Return the findings of an audit in the same format."""
    names, out = {control: name for name, control in CONTROLS.items()}, Counter()
    for result in auditing.judge(evidence).results:
        if (
            result.status in {"fail", "unknown", "error"}
            and result.control.startswith(FAMILIES)
            and result.control != SERVER
        ):
            change = evidence.change.get(result.subject)
            place = change.branch if change else result.subject
            place = place.removeprefix(f"{company.ORGANIZATION}/").removesuffix("@main")
            mark = "" if result.status == "fail" else "?"
            out[
                f"{place} {change.when[5:10]}" if change else place, mark + names.get(result.control, result.control)
            ] += 1
    return out


def test_every_verdict(collected):
    """All failed and unknown results are the expected ones."""
    assert reported(collected[compliant.ADMINISTRATOR]) == written()


def test_what_is_left_out_is_named(collected):
    """Archived, forked and empty repositories are listed as excluded, and a renamed repository is read once."""
    evidence = collected[compliant.ADMINISTRATOR]
    rows = [row for row in company.rows(company.REPOSITORIES) if "@" not in row["name"]]
    names = {f"{company.ORGANIZATION}/{row['name']}": row["fails"] == "left out" for row in rows}
    assert (len(names), evidence.hosted_repository.keys()) == (25, {name for name, out in names.items() if not out})
    said = " ".join(f"{one.what}: {one.value}" for one in evidence.assumed)
    assert all(f'"{name}"' in said for name, out in names.items() if out)
    assert f"new name of {company.FORMER}, which was renamed or transferred: my-org/pricing" in said


def test_an_app_that_only_reads_loses_who_bypasses(collected):
    """Bypass lists require write access, so that results based on them are unknown. All others are unchanged."""
    everything, less = (reported(collected[token]) for token in (compliant.ADMINISTRATOR, compliant.AUDITOR))
    lost = {(place, what) for place, what in everything if what == "bypass" and place != "web"}
    assert everything - less == Counter(lost)
    assert {what for _, what in less - everything} == {"?bypass", "?reviewed", "?tags"}


SAID = """
#2, by renovate[bot], approved by cleo, merged by renovate[bot] on 2026-11-03
#3, by renovate[bot], approved by approver[bot] (not a person), merged by renovate[bot] on 2026-11-04
#1, by bo and dina, approved by dina (also an author), merged by bo on 2026-11-13
#2, by bo, approved by lou (no longer in the organization), merged by bo on 2026-11-05
#1, by eli, not approved, merged by eli on 2026-11-11
#1, by bo, approved by dina, merged by github-merge-queue[bot] on 2026-11-16
pushed by ada on 2026-11-12
pushed by cleo or the deploy key sync that cleo added on 2026-11-12
pushed by release-bot[bot] on 2026-11-13
"""


def test_what_is_said_of_a_change(collected):
    """Authors, approvers and pushers are listed once, and a deploy key is not a person."""
    said = [change_text.describe_change(change) for change in collected[compliant.ADMINISTRATOR].change.values()]
    said = [text if text.startswith("#") else text.partition(" ")[2] for text in said]
    assert [line for line in SAID.strip().splitlines() if line not in said] == [], "\n".join(said)
