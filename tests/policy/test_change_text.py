"""What a finding says of a change: each person once, and a deploy key never as a person."""

import pytest

from auditor.model.facts.hosting import Approval, Change
from auditor.model.place import At
from auditor.policy.texts.change_text import describe_change

MERGED = {"entered": "pull request", "number": 7, "title": "feat: x (#7)", "people": ["bo"], "merged_by": "lee"}
PUSHED = {"entered": "push", "title": "fix: y", "people": ["bo"], "merged_by": "bo"}
WROTE = Approval(by="bo", independent=False, current=True)
BOT = Approval(by="renovate[bot]", independent=False, current=True)
OTHER = Approval(by="lou", independent=False, current=True)
LEFT = Approval(by="lou", independent=True, current=False, left=True)


@pytest.mark.parametrize(
    ("fields", "said"),
    [
        (MERGED, "#7 feat: x, by bo, not approved, merged by lee on 2026-11-12"),
        (
            MERGED | {"people": ["renovate", "renovate[bot]"], "approvals": None},
            "#7 feat: x, by renovate[bot], merged by lee on 2026-11-12",
        ),
        (
            MERGED | {"approvals": [WROTE]},
            "#7 feat: x, by bo, approved by bo (also an author), merged by lee on 2026-11-12",
        ),
        (
            MERGED | {"approvals": [BOT]},
            "#7 feat: x, by bo, approved by renovate[bot] (not a person), merged by lee on 2026-11-12",
        ),
        (
            MERGED | {"approvals": [OTHER]},
            "#7 feat: x, by bo, approved by lou (also an author, or not a person), merged by lee on 2026-11-12",
        ),
        (
            MERGED | {"approvals": [LEFT]},
            (
                "#7 feat: x, by bo, approved by lou (before the last change, no longer in the organization), merged "
                "by lee on 2026-11-12"
            ),
        ),
        (PUSHED, "3f2a9c1b7d10 fix: y, pushed by bo on 2026-11-12"),
        (
            PUSHED | {"title": None, "merged_by": None},
            "3f2a9c1b7d10, by bo, pushed by an unknown account on 2026-11-12",
        ),
        (
            PUSHED | {"keys": ["a", "b"]},
            "3f2a9c1b7d10 fix: y, pushed by bo or the deploy key a or b that bo added on 2026-11-12",
        ),
        (PUSHED | {"keys": None}, "3f2a9c1b7d10 fix: y, pushed by bo or a deploy key that bo added on 2026-11-12"),
    ],
)
def test_what_is_said(fields, said):
    """Old titles, bots, co-authors, people who have left, and keys."""
    change = Change(
        at=At(source="s1", line=1),
        branch="o/r@main",
        commit="3f2a9c1b7d10ffff",
        when="2026-11-12T09:00:00Z",
        **fields,
    )
    assert describe_change(change) == said
