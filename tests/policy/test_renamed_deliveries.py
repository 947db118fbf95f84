"""An accepted path takes the name of another delivery only if both read the same branch."""

from types import SimpleNamespace

import pytest

from auditor.policy.items.renamed_deliveries import follow_deliveries


@pytest.mark.parametrize(
    ("branches", "paths", "expected"),
    [
        ({"pay": "main", "cart": "main"}, ["cart (Flux)"], "cart"),
        ({"pay": "main", "cart": "next", "web": "main"}, ["cart (Flux)", "web (Argo CD)"], "web"),
        ({"pay": "main", "cart": "next"}, ["cart (Flux)"], "pay"),
        ({"pay": "main", "cart": "main"}, ["cart (Flux)", "pay (Flux)"], "pay"),
        ({"cart": "main"}, ["cart (Flux)"], "pay"),
        ({"pay": "main", "main": "main"}, ["main/deploy"], "pay"),
    ],
    ids=["same branch", "one of two", "other branch", "own path", "removed", "to a pipeline"],
)
def test_accepted_items(branches, paths, expected):
    service = SimpleNamespace(paths=[SimpleNamespace(name=name) for name in paths])
    deliveries = [SimpleNamespace(name=name, source="my-org/gitops", revision=ref) for name, ref in branches.items()]
    assert follow_deliveries(["pipeline pay: bypass"], service, deliveries) == [f"pipeline {expected}: bypass"]
