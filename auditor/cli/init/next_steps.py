"""The commands with which `auditor init --github-workflow` ends. They lead to the first evidence bundle."""

from collections.abc import Iterator
from pathlib import Path

from auditor.collectors.github import link_token
from auditor.config.schedules import Setup, github_workflow

Step = tuple[str, ...]
"""An instruction, and its commands."""


def describe_next_steps(setup: Setup, top: Path) -> Iterator[str]:
    """Yield the lines of the numbered steps. `top`: the root of the repository, relative to the current folder."""
    yield from ("", "Next steps:")
    for number, (instruction, *commands) in enumerate(_list_steps(setup, (top / "..").as_posix()), 1):
        yield f"{number}. {instruction}"
        yield from (f"     {command}" for command in commands)


def _list_steps(setup: Setup, outside: str) -> Iterator[Step]:
    if setup.github:
        yield (
            "List the changes of the past quarter, and save them for the nightly audit:",
            "auditor changes --since 92d --save-readings",
        )
    yield "See who can change production, and how:", "auditor audit" + " --no-store" * bool(setup.place)
    if setup.github:
        yield (
            "Optional: create and store a read-only token. The workflow's own token cannot list who has access."
            if setup.reads_only_itself
            else "Create and store a read-only token for all repositories:",
            link_token(setup.site, setup.organization),
            f"gh secret set {github_workflow.TOKEN_SECRET}",
        )
    yield "Merge the new files, and start the first audit:", f"gh workflow run {Path(github_workflow.PATH).name}"
    is_artifact = setup.cloud == "folder"
    store = f" --store {outside}/runs" * is_artifact
    key = f"{outside}/key"
    # openssl replaces a file without asking, and earlier bundles need their key.
    has_public_key = Path(f"{key}.pub").exists()
    create_key = [] if has_public_key else [f"openssl pkey -in {key}.pem -pubout -out {key}.pub"]
    if not has_public_key and not Path(f"{key}.pem").exists():
        create_key.insert(0, f"openssl genpkey -algorithm ed25519 -out {key}.pem")
    yield (
        "When it has finished, export and verify the evidence:",
        *[f"gh run download --name audit-runs --dir {outside}/runs"] * is_artifact,
        *create_key,
        f"auditor export{store} --framework soc2 --sign-key {key}.pem -o {outside}/evidence.zip",
        f"auditor verify {outside}/evidence.zip --key {key}.pub",
    )
