"""The context of an image build is a path from the root of the job's repository."""

import json

import pytest
from msgspec import UNSET

CHECKOUT = {"uses": "actions/checkout@v4"}
BUILD = "docker build -t acme/api:1"


@pytest.fixture
def list_contexts(collect_jobs):
    """Return the image and context of each build in a job with these steps."""

    def list_contexts(*steps, **settings):
        job = {"runs-on": "ubuntu-latest", "steps": steps, **settings}
        (found,) = collect_jobs(json.dumps({"on": {"push": {"branches": ["main"]}}, "jobs": {"j": job}}, indent=1))
        return [(build.image, build.context) for build in found.builds]

    return list_contexts


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        (f"{BUILD} .", "."),
        (f"{BUILD} -f api/Dockerfile .", "."),
        ("docker buildx build ./services/api/ --push -t acme/api:1", "services/api"),
        (f"{BUILD} --shm-size 1g api", "api"),
        (f"{BUILD} api --shm-size 1g", "api"),
        ("docker build -t local api\ndocker tag local acme/api:1\ndocker push acme/api:1", "api"),
        (f"cd services && {BUILD} api", "services/api"),
        (f"cd services/api\n{BUILD} ..", "services"),
        (f"(cd web && ls)\n{BUILD} api", "api"),
        (f'for name in api; do (cd "apps/$name" && {BUILD} .); done', "apps/api"),
        (f"pushd web\npopd\n{BUILD} api", "api"),
        (f"pushd api\n{BUILD} .", "api"),
        (f"DIR=api\n{BUILD} $DIR", "api"),
        (f'cd web\n{BUILD} "$GITHUB_WORKSPACE/api"', "api"),
        (f'cd api\n{BUILD} "$PWD"', "api"),
        (f'cd "$DIR"\n{BUILD} .', UNSET),
        (f"cd /tmp/app\n{BUILD} .", UNSET),
        (f'{BUILD} "$DIR"', UNSET),
        (f"{BUILD} ../other", UNSET),
        (f"{BUILD} /tmp/app", UNSET),
        (f"{BUILD} - < Dockerfile", UNSET),
        (f"{BUILD} https://example.com/api.git#main", UNSET),
        ("podman build -t acme/api:1 api", "api"),
        ("buildah bud -t acme/api:1", "."),
        ("buildctl build --local context=api --output type=image,name=acme/api:1,push=true", UNSET),
        ("/kaniko/executor --context dir://api --destination acme/api:1", "api"),
        ("/kaniko/executor --context . --context-sub-path api --destination acme/api:1", "api"),
        ("/kaniko/executor --context s3://acme/api.tar.gz --destination acme/api:1", UNSET),
        ("gcloud builds submit --tag acme/api:1", "."),
        ("gcloud builds submit api --project shop --tag acme/api:1", "api"),
        ("gcloud builds submit api.tgz --tag acme/api:1", UNSET),
        ("az acr build -r acme -t api:1 -f api/Dockerfile api", "api"),
        ("KO_DOCKER_REPO=acme/api ko build --bare ./cmd/api", UNSET),
    ],
)
def test_commands(list_contexts, script, expected):
    """The context of a command starts at its current folder. It is missing if it is no known folder."""
    assert [context for _, context in list_contexts(CHECKOUT, {"run": script})] == [expected]


@pytest.mark.parametrize(
    ("action", "inputs", "expected"),
    [
        ("docker/build-push-action@v6", {}, "."),
        ("docker/build-push-action@v6", {"context": "./api"}, "api"),
        ("docker/build-push-action@v6", {"context": "${{ github.workspace }}/api"}, "api"),
        ("docker/build-push-action@v6", {"context": "{{defaultContext}}:services/api"}, "services/api"),
        ("docker/build-push-action@v6", {"context": "${{ vars.FOLDER }}"}, UNSET),
        ("docker/build-push-action@v1", {"path": "api", "repository": "acme/api"}, "api"),
        ("redhat-actions/buildah-build@v2", {"context": "api"}, "api"),
        ("docker/bake-action@v6", {"set": "*.tags=acme/api:1"}, UNSET),
    ],
)
def test_actions(list_contexts, action, inputs, expected):
    """The working directory of scripts does not apply to actions."""
    step = {"uses": action, "with": {"tags": "acme/api:1", **inputs}}
    found = list_contexts(CHECKOUT, step, defaults={"run": {"working-directory": "web"}})
    assert [context for _, context in found] == [expected]


@pytest.mark.parametrize(
    ("checkout", "folder", "expected"),
    [
        ({}, "api", "api"),
        ({}, "${{ github.workspace }}/api", "api"),
        ({}, "${{ vars.FOLDER }}", UNSET),
        ({"path": "source"}, "source", "."),
        ({"path": "source"}, "source/api", "api"),
        ({"path": "other", "repository": "acme/other"}, "other/api", UNSET),
    ],
)
def test_checkouts(list_contexts, checkout, folder, expected):
    """The working directory is followed into the checkout that contains it, whatever an earlier step changed to."""
    steps = CHECKOUT | {"with": checkout}, {"run": 'cd "$DIR"'}, {"run": f"{BUILD} .", "working-directory": folder}
    assert list_contexts(*steps) == [("acme/api", expected)]


@pytest.mark.parametrize(
    ("image", "expected"),
    [("${{ matrix.name }}", [("acme/api", "apps/api"), ("acme/web", "apps/web")]), ("shop", [("acme/shop", UNSET)])],
)
def test_matrix(list_contexts, image, expected):
    """Each image of a matrix has its own context. One image from several folders remains one build."""
    step = {"run": f"docker build -t acme/{image}:1 apps/${{{{ matrix.name }}}}"}
    assert list_contexts(CHECKOUT, step, strategy={"matrix": {"name": ["api", "web"]}}) == expected


def test_compose(list_contexts, tmp_path):
    """The context of each service starts at the folder of the Compose file."""
    builds = {"api": "../api", "web": {"context": "web"}, "job": {"dockerfile": "Dockerfile.job"}}
    services = {name: {"image": f"acme/{name}:1", "build": build} for name, build in builds.items()}
    (tmp_path / "deploy").mkdir()
    (tmp_path / "deploy" / "compose.yaml").write_text(json.dumps({"services": services}))
    found = list_contexts(CHECKOUT, {"run": "docker compose -f deploy/compose.yaml build --push"})
    assert found == [("acme/api", "api"), ("acme/web", "deploy/web"), ("acme/job", "deploy")]
