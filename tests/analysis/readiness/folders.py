"""Write the repository `acme/shop`, whose services are in folders."""

from tests.helpers.repositories import git
from tests.helpers.workflows import write_file

MIGRATION = "-- +goose Up\nCREATE TABLE orders (id bigint PRIMARY KEY);\n"
DEPLOYMENT = """\
apiVersion: apps/v1
kind: Deployment
metadata: {name: NAME, namespace: prod}
spec: {template: {spec: {containers: [{name: NAME, image: "ghcr.io/acme/NAME:1.4.0"}]}}}
"""


def build(*names, registry="ghcr.io/acme", context=""):
    """Return a workflow that pushes an image for each folder in `services`."""
    steps = "".join(
        "      - uses: docker/build-push-action@v6\n"
        f'        with: {{context: {context or f"services/{name}"}, push: true, tags: "{registry}/{name}:${{{{ github.sha }}}}"}}\n'
        for name in names
    )
    return f"on: {{push: {{branches: [main]}}}}\njobs:\n  build:\n    runs-on: ubuntu-24.04\n    steps:\n{steps}"


def write_shop(folder, files):
    """Write files into a clone, and return its folder."""
    for path, text in files.items():
        write_file(folder, path, text)
    if not (folder / ".git").exists():
        git(folder, "init", "-q", "-b", "main")
        git(folder, "remote", "add", "origin", "https://github.com/acme/shop.git")
    return folder
