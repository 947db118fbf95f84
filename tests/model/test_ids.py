"""Building IDs, and taking them apart."""

import itertools

import pytest

from auditor.analysis.scope.declared import lists_job
from auditor.model import ids
from auditor.model.ids import container_finder, container_of

JOB = "my-org/shop#ci.yml (push, tag)/release/build"


@pytest.mark.parametrize(
    ("function", "identity", "expected"),
    [
        (ids.repository_of, JOB, "my-org/shop"),
        (ids.repository_of, "my-org/shop", "my-org/shop"),
        (ids.local_name, JOB, "ci.yml (push, tag)/release/build"),
        (ids.local_name, "my-org/shop", ""),
        (ids.pipeline_of, JOB, "my-org/shop#ci.yml (push, tag)"),
        (ids.pipeline_name, JOB, "ci.yml (push, tag)"),
        (ids.remove_label, JOB, "my-org/shop#ci.yml"),
        (ids.parse_pipeline_id, JOB, ("my-org/shop#ci.yml", "push, tag", "/release/build")),
        (ids.parse_pipeline_id, "my-org/shop#deploy/helm", None),
        (ids.parent_of, "prod/ClusterPolicy/signed#check", "prod/ClusterPolicy/signed"),
        (ids.split_id, f"{JOB}#TOKEN", ("my-org/shop", "ci.yml (push, tag)/release/build#TOKEN")),
        (ids.rsplit_id, "my-org/shop@fix#1#ruleset 7", ("my-org/shop@fix#1", "ruleset 7")),
        (ids.rsplit_id, "ci.yml/build", ("", "ci.yml/build")),
        (ids.split_job_pattern, "ci.yml/build", ("", "ci.yml/build")),
        (ids.split_job_pattern, "my-org/shop#c#.yml/build", ("my-org/shop", "c#.yml/build")),
        (ids.parse_pipeline_id, "my-org/shop#c#.yml (push)/build", ("my-org/shop#c#.yml", "push", "/build")),
        (ids.resource_id, "my-org/shop/c#/web (prod.yaml)#Rollout/web", "my-org/shop/c#/web#Rollout/web"),
        (ids.resource_id, "my-org/shop#ci.yml/deploy (prod.yaml)", "my-org/shop#ci.yml/deploy (prod.yaml)"),
        (ids.split_branch_id, "my-org/shop@release@2", ("my-org/shop", "release@2")),
        (ids.repository_of_branch, "my-org/shop@main#ruleset 7", "my-org/shop"),
        (ids.repository_of_branch, "my-org/shop#environments/a@b", "my-org/shop"),
    ],
)
def test_each_function_returns_its_part_of_an_id(function, identity, expected):
    assert function(identity) == expected


@pytest.mark.parametrize(
    ("pattern", "expected"),
    [("c#.yml/build", True), ("my-org/shop#c#.yml/build", True), ("my-org/pay#c#.yml/build", False), (".yml/*", False)],
)
def test_a_pattern_lists_a_job_whose_workflow_has_a_hash_in_its_name(pattern, expected):
    assert lists_job(pattern, "my-org/shop#c#.yml/build") == expected


def test_built_ids_have_the_stored_form():
    assert ids.join_id(ids.branch_id("my-org/shop", "main"), "ruleset 7") == "my-org/shop@main#ruleset 7"
    assert JOB.startswith(ids.id_prefix("my-org/shop"))
    assert not JOB.startswith(ids.id_prefix("my-org/sho"))


def test_a_name_below_a_folder_is_empty_for_other_resources():
    assert ids.name_below("my-org/shop#environments/prod/eu", "environments/") == "prod/eu"
    assert ids.name_below(JOB, "environments/") == ""


@pytest.mark.parametrize("containers", [{"a", "a/a", "a@a"}, {"a", "a#a", "a/a#a"}, {"a|a"}])
def test_the_finder_returns_the_innermost_container(containers):
    find = container_finder(containers)
    paths = ["".join(letters) for length in range(7) for letters in itertools.product("a/#@|", repeat=length)]
    expected = [container_of(path, containers) for path in paths]
    assert set(expected) == {"", *containers}
    assert list(map(find, paths)) == expected
