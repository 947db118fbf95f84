"""`auditor init` proposes the ticket pattern and the bots that the merged pull requests show."""

import re

import pytest
from msgspec.structs import replace

from auditor.collect.change_proposals import propose_changes
from auditor.model.facts.hosting import Change
from auditor.model.place import At

TICKETS = ["feat: add (TW-1)", "TW-2 fix", "[TW-3] speed up"]


def merged(title, program="", *, is_agent=False, accounts=None):
    return Change(
        at=At(source="a"),
        branch="a/b@main",
        commit="a" * 40,
        when="2026-11-20T10:00:00Z",
        entered="pull request",
        number=1,
        title=title,
        accounts=accounts or [program or "ada"],
        program_writers=[program] * bool(program),
        agents=[program] * is_agent,
    )


@pytest.mark.parametrize(
    ("titles", "pattern"),
    [
        ([*TICKETS, "use SHA-256"], r"\bTW-\d+"),
        ([*TICKETS, "OPS-1", "OPS-2", "OPS-3"], r"\b(?:OPS|TW)-\d+"),
        ([*TICKETS, "a", "b", "c", "d"], ""),
        (["read UTF-8", "write UTF-8", "read UTF-16"], ""),
        (["fix CVE-2024-1", "fix CVE-2025-2", "fix CVE-2026-3"], ""),
        ([], ""),
    ],
)
def test_pattern_needs_several_tickets_in_half_of_the_titles(titles, pattern):
    updates = [merged("Bump a from 1 to 2", "dependabot[bot]")] * 9
    found = propose_changes([*map(merged, titles), *updates])
    assert found.ticket == pattern
    assert found.with_ticket == sum(bool(pattern and re.search(pattern, title)) for title in titles)


@pytest.mark.parametrize(
    ("changes", "bots"),
    [
        ([merged("Lock file maintenance", "renovate[bot]")], ["renovate[bot]"]),
        ([merged("chore(main): release 2.1.0", "ship[bot]", is_agent=True)] * 2, ["ship[bot]"]),
        ([merged(title, "coder[bot]", is_agent=True) for title in ("Release 1", "Release 2", "feat: add")], []),
        ([merged("Release 1", "coder[bot]", is_agent=True)], []),
        ([merged("chore: release 1", "github-actions[bot]")] * 2, []),
        ([merged("feat: add", "autofix-ci[bot]", accounts=["ada", "autofix-ci[bot]"])], []),
    ],
)
def test_only_update_and_release_bots_are_standard(changes, bots):
    assert propose_changes(changes).bots == bots


PROMOTION = {"prod/kustomization.yaml": "@@ -1,2 +1,2 @@\n   - name: api\n-    newTag: a1\n+    newTag: b2"}
CODE = {"app/main.py": "-tag = 1\n+tag = 2"}


@pytest.mark.parametrize(
    ("patches", "promotions"),
    [
        ([PROMOTION, PROMOTION], {"ship[bot]": 2}),
        ([PROMOTION], {}),
        ([PROMOTION, PROMOTION, CODE], {}),
        ([PROMOTION, PROMOTION, None], {}),
        ([PROMOTION] * 101, {"ship[bot]": 100}),
        ([*[PROMOTION] * 101, PROMOTION | CODE], {}),
    ],
    ids=["all", "only one", "code", "unread", "many", "code among many"],
)
def test_an_app_is_standard_if_all_its_pull_requests_are_promotions(patches, promotions):
    change = merged("deploy: api", "ship[bot]", is_agent=True)
    changes = [replace(change, number=number, size=len(each or ())) for number, each in enumerate(patches, 1)]
    found = propose_changes(changes, lambda _, number: patches[number - 1])
    assert (found.bots, found.promotions) == (list(promotions), promotions)
