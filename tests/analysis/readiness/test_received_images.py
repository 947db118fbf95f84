"""A called workflow builds the image whose name its caller passes to the script that computes the tags."""

import pytest

from tests.analysis.readiness.pushing import IMAGE, WORKFLOW, PushingTeam
from tests.auditing import audit

CALLED = "my-org/shop/.github/workflows/build.yml"
CALLER = """\
on: {release: {types: [published]}}
jobs:
  build:
    uses: ./.github/workflows/build.yml
    with: {image: ghcr.io/my-org/shop, other: ghcr.io/my-org/tools}
"""
BUILD = """\
on: {workflow_call: {inputs: {image: {type: string}, other: {type: string}}}}
jobs:
  push:
    runs-on: ubuntu-24.04
    env: {NAME: "${{ inputs.image }}"}
    steps:
      - id: names
        run: echo "tags=$(ci/tags.sh)" >> "$GITHUB_OUTPUT"
      - uses: docker/build-push-action@v6
        with: {push: true, tags: "${{ steps.names.outputs.tags }}"}
"""
OTHER_BUILD = f"on: push\njobs: {{a: {{runs-on: x, steps: [{{run: docker buildx build --push -t {IMAGE}:1 .}}]}}}}\n"
NOT_ITS_BUILD = {
    "base image": lambda team: team.edit(CALLED, "push: true,", 'push: true, build-args: "BASE=${{ inputs.image }}",'),
    "two names": lambda team: team.edit(CALLED, "env: {", 'env: {OTHER: "${{ inputs.other }}", '),
    "not received": lambda team: team.edit(CALLED, "${{ inputs.image }}", "shop"),
    "built elsewhere": lambda team: team.write("my-org/base/.github/workflows/push.yml", OTHER_BUILD),
    "other entry": lambda team: team.configure("services: {my-org/shop: {jobs: [], images: [ghcr.io/my-org/cart]}}"),
}


@pytest.fixture
def team(tmp_path):
    team = PushingTeam(tmp_path, version=":1.4.0")
    team.write(WORKFLOW, CALLER)
    team.write(CALLED, BUILD)
    return team


def find_service(team):
    return next(row for row in audit(team.folder).readiness.services if IMAGE in (row.images or ()))


def test_the_image_gets_the_code_and_the_findings_of_its_build(team):
    service = find_service(team)

    assert service.name == "my-org/shop"
    assert [service.prerequisites[name].mark for name in ("signatures", "migrations")] == ["fail", "pass"]


@pytest.mark.parametrize("change", NOT_ITS_BUILD)
def test_a_name_that_may_be_another_image_joins_nothing(team, change):
    NOT_ITS_BUILD[change](team)
    for path in [
        path for path in (team.folder / "my-org").rglob("*.y*ml") if "ghcr.io/my-org/shop" in path.read_text()
    ]:
        path.write_text(path.read_text().replace(IMAGE, f"{IMAGE}ping-list"))  # so that no name connects them

    (service,) = [row for row in audit(team.folder).readiness.services if row.images and row.deliveries]
    assert service.repository != "my-org/shop"
