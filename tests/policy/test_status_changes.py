"""The table of status changes."""

from auditor.policy.status_changes import status_change


def test_each_pair_of_statuses_has_its_change():
    """An error counts as unknown, and a new result as one that passed before."""
    after = ("fail", "unknown", "error", "waived", "pass", "not_applicable")
    expected = {
        ("fail",): [None, "newly unknown", "newly unknown", "waived", "fixed", "fixed"],
        ("unknown", "error"): ["newly failing", None, None, "now known", "now known", "now known"],
        ("waived", "pass", "not_applicable", None): ["newly failing", *["newly unknown"] * 2, None, None, None],
    }
    for statuses, changes in expected.items():
        for before in statuses:
            assert [status_change(before, status) for status in after] == changes, before
