"""Steps that push and deploy an image, and the controls about them."""

from tests.helpers.workflows import step

DIGEST, SIGNED = "digests.deploy_by_digest", "signatures.release_signs_digest"
IMAGE = "ghcr.io/my-org/shop"
ON_TAGS, MANUAL = {"push": {"tags": ["v*"]}}, {"workflow_dispatch": None}


def push(tag: str, **keys) -> dict:
    return step("docker/build-push-action@v6", "", **{"with": {"push": True, "tags": f"{IMAGE}:{tag}"}}, **keys)


def kubectl(arguments: str) -> dict:
    return step(f"kubectl {arguments}", "KUBECONFIG")


REGISTER = "aws ecs register-task-definition"
UPDATE = "aws ecs update-service --service shop --task-definition shop"
LOGIN = step("docker/login-action@v3", "", **{"with": {"password": "${{ secrets.REGISTRY_KEY }}"}})
SETS_TAG = kubectl(f"set image deployment/shop app={IMAGE}:1 -n prod")
