"""Parts of pipelines for tests of false passes and false alarms."""

from tests.helpers.repositories import git
from tests.helpers.workflows import job, step

NEVER_RELEASES, ARGUMENTS = "pipelines.main_never_releases", "credentials.not_on_argv"
GREEN = "pipelines.main_green_before_tag"
TAG = "git tag v1.0.0 && git push --tags"
DEPLOY = job(step("flyctl deploy -a shop-production", "FLY_API_TOKEN"))


def clone(root, remote: str = "https://github.com/acme/shop.git") -> None:
    git(root, "init", "-q", "-b", "main")
    git(root, "commit", "-q", "--allow-empty", "-m", "Start")
    if remote:
        git(root, "remote", "add", "origin", remote)
