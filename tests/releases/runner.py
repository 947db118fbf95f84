"""The checkout and the variables of the nightly workflow of `my-org/pay` in GitHub Actions."""

import json
import os
import subprocess
from pathlib import Path

REPOSITORY = "my-org/pay"
REMOTE = f"https://github.com/{REPOSITORY}"


def git(folder: Path, *arguments: str, time: str = "2026-11-20T09:00:00Z") -> str:
    """Run Git without the settings of this machine, and return its output. `time` is the date of a new commit."""
    variables = {"PATH": os.environ["PATH"], "GIT_CONFIG_NOSYSTEM": "1"}
    for role in ("AUTHOR", "COMMITTER"):
        variables |= {f"GIT_{role}_NAME": "Bo", f"GIT_{role}_EMAIL": "bo@my-org.example", f"GIT_{role}_DATE": time}
    done = subprocess.run(["git", *arguments], cwd=folder, env=variables, check=True, capture_output=True, text=True)
    return done.stdout.strip()


def check_out(source: Path, checkout: Path, branch: str = "main") -> None:
    """Check out a branch of a repository or a Git bundle. As with `actions/checkout`, there is no `origin/HEAD`."""
    checkout.mkdir(parents=True)
    git(checkout, "init")
    git(checkout, "remote", "add", "origin", REMOTE)
    git(checkout, "fetch", str(source), f"refs/heads/{branch}:refs/remotes/origin/{branch}")
    git(checkout, "checkout", "-B", branch, f"refs/remotes/origin/{branch}")


def start_job(checkout: Path, temporary: Path, number: int, event: str = "schedule") -> dict[str, str]:
    """Write the event to the folder `temporary`, and return the variables of a job for the branch of `checkout`."""
    branch = git(checkout, "branch", "--show-current")
    ref = f"refs/heads/{branch}"
    repository = {"full_name": REPOSITORY, "default_branch": "main", "private": True, "visibility": "private"}
    trigger = {"schedule": "17 3 * * *"} if event == "schedule" else {"ref": ref, "inputs": None}
    event_file = temporary / "event.json"
    event_file.write_text(json.dumps({"repository": repository, "workflow": ".github/workflows/audit.yml", **trigger}))
    return {
        "CI": "true",
        "GITHUB_ACTIONS": "true",
        "GITHUB_ACTOR": "ada",
        "GITHUB_BASE_REF": "",
        "GITHUB_EVENT_NAME": event,
        "GITHUB_EVENT_PATH": str(event_file),
        "GITHUB_HEAD_REF": "",
        "GITHUB_JOB": "audit",
        "GITHUB_REF": ref,
        "GITHUB_REF_NAME": branch,
        "GITHUB_REF_PROTECTED": "true" if branch == "main" else "false",
        "GITHUB_REF_TYPE": "branch",
        "GITHUB_REPOSITORY": REPOSITORY,
        "GITHUB_REPOSITORY_OWNER": "my-org",
        "GITHUB_RUN_ATTEMPT": "1",
        "GITHUB_RUN_ID": str(9000 + number),
        "GITHUB_RUN_NUMBER": str(number),
        "GITHUB_SERVER_URL": "https://github.com",
        "GITHUB_SHA": git(checkout, "rev-parse", "HEAD"),
        "GITHUB_TRIGGERING_ACTOR": "ada",
        "GITHUB_WORKFLOW": "audit",
        "GITHUB_WORKFLOW_REF": f"{REPOSITORY}/.github/workflows/audit.yml@{ref}",
        "GITHUB_WORKSPACE": str(checkout),
        "RUNNER_TEMP": str(temporary),
    }
