"""Jobs that pass the reference of an image to a deployment."""

from tests.helpers.workflows import job, step, write

LOGIN = step('echo "$REGISTRY_TOKEN" | docker login registry.example -u ci --password-stdin', "REGISTRY_TOKEN")


def push(tags: str) -> dict:
    return {"id": "push", "uses": "docker/build-push-action@v6", "with": {"push": True, "tags": tags}}


def deploy(root, command: dict, file: str = "main") -> None:
    write(root, {"deploy": job(command, environment="production")}, "workflow_dispatch", file)
