"""A ref that is named without its type can be a branch or a tag, and branch rules do not protect a tag."""

import pytest

from tests.collect.resolve.services.fetched_inputs import ONE, OPEN, TWO
from tests.collect.resolve.services.organization import WITH_ROLE, collect, github, interval, trust, workflow

APPLICATION = """\
    apiVersion: argoproj.io/v1alpha1
    kind: Application
    metadata: {name: pay-prod, namespace: argocd}
    spec:
      project: default
      source: {repoURL: "https://github.com/my-org/pay", targetRevision: main, path: manifests}
      destination: {server: "https://kubernetes.default.svc", namespace: prod}
      syncPolicy: {automated: {}}
    """


def with_tag(answers: dict, name: str) -> dict:
    overview = next(value for key, value in answers.items() if "#overview" in key)
    overview["data"]["repository"]["refs"] = {"nodes": [{"name": name}]}
    return answers


@pytest.mark.parametrize(("tag", "people"), [("main", OPEN), ("v1.0.0", TWO)])
def test_argo_cd_may_deploy_an_existing_tag_with_the_name_of_its_branch(tmp_path, tag, people):
    evidence = collect(tmp_path, {"pay/manifests/app.yaml": APPLICATION}, with_tag(github(), tag))

    assert interval(evidence) == people


@pytest.mark.parametrize(
    ("subject", "people"), [("ref:refs/heads/main", TWO), ("ref:refs/*/main", ONE), ("ref:*main", ONE)]
)
def test_a_wildcard_in_place_of_the_type_of_a_ref_lets_other_refs_use_a_role(tmp_path, subject, people):
    assert interval(collect(tmp_path, workflow(WITH_ROLE) | trust(subject), github())) == people
