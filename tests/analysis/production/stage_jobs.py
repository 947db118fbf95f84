"""Steps that log in and push an image for a stage."""

LOGIN = {"uses": "docker/login-action@v3", "with": {"username": "ci", "password": "${{ secrets.REGISTRY_PASSWORD }}"}}


def push(*references: str) -> dict:
    return {"uses": "docker/build-push-action@v6", "with": {"push": True, "tags": "\n".join(references)}}
