"""What Fernbill's engineer and owner do with the printed advice."""

import hashlib
import re
from collections.abc import Mapping
from unittest import mock

from tests.helpers import screen
from tests.journeys import adoption, printed
from tests.journeys.clone import Clone
from tests.journeys.journey import Journey
from tests.journeys.terminal import Output
from tests.servers.github import history, jobs
from tests.servers.github.world import Commit, World

_WAIVING, _CONFIRMING = (f"--requested-by {name} --approved-by ben" for name in ("nora", "ada"))
_ACTION = {"action.yml": b"name: x\ndescription: x\nruns: {using: node20, main: dist/index.js}\n"}


def complete_workflows(journey: Journey, created: Output) -> None:
    """Name the commit of `auditor` in the generated workflows. Their App is left to the owner."""
    for path in re.findall(r"Wrote (\S+\.yml)\.", created.words):
        text = adoption.pin_action(journey.clone.read(path))
        journey.clone.edit({path: text})
        setattr(journey, "nightly_workflow" if "schedule:" in text else "check_workflow", path)
    journey.export_command = adoption.find_export(created)


def edit_files(report: Output, platform: Clone, infra: Clone) -> None:
    """Make the edits that `auditor audit -v` prints: code owners, pinned actions and the trust policy."""
    owners = printed.find_block_after(report, "Create `.github/CODEOWNERS` with a team that has write access.")
    pins = {
        f"{name}@{ref}": f"{name}@{publish(platform.world, name, ref)} # {ref}"
        for name, ref in re.findall(r"Pin `(\S+)@(\S+)` to a full commit SHA", report.words)
    }
    for clone in (platform, infra):
        clone.edit({".github/CODEOWNERS": owners.replace("FILL_IN_TEAM", "developers") + "\n"})
        for path in (clone.folder / ".github/workflows").iterdir():
            path.write_text(re.sub(r"(?m)(?<=uses: )\S+$", lambda use: pins.get(use[0], use[0]), path.read_text()))
    subject = report.find(r"Compare `sub` exactly with `(\S+)`")
    old = 'StringLike   = { "token.actions.githubusercontent.com:sub" = "repo:fernbill/platform:*" }'
    infra.edit({"envs/prod/github.tf": (old, old.replace("repo:fernbill/platform:*", subject))})


def publish(world: World, name: str, version: str) -> str:
    """Serve a public JavaScript action at a new commit, and return its hash."""
    sha = hashlib.sha256(f"{name}@{version}".encode()).hexdigest()[:40]
    repository = world.repositories.get(name) or history.repository(world, name, _ACTION, private=False)
    repository.commits[sha] = Commit(sha, (), _ACTION, version, "2026-01-05T09:00:00Z", None)
    return sha


def apply_settings(journey: Journey, settings: Output) -> None:
    """Do the steps of `auditor explain --settings` in their order. The deployments must keep working."""
    for step in re.findall(printed.STEP, settings.text):
        if "app.pem" in step:
            adoption.create_app(journey, Output(0, step), *re.findall(r"gh secret set (\w+)", step))
            continue
        commands = [block for _, block in printed.list_blocks(step) if re.search(r"\bgh ", block)]
        assert commands, f"This step has no command:\n{step}"
        journey.clone.wait(minutes=2)
        for command in commands:
            journey.terminal.run_shell(command)
        assert {run.job for run in jobs.list_working(journey.world, journey.remote)} >= set(journey.team.jobs), step


def waive(journey: Journey, report: Output, reasons: Mapping[str, str], signers: str = _WAIVING) -> None:
    """Run one command for each reason. `reasons`: a pattern for the first control of problems -> their reason."""
    pattern = r"✕ [A-Z]+ (\w+\.\w+) .* · (P-\w+)"
    problems = re.findall(pattern, "\n".join(screen.read_problems(report.text)))
    for controls, reason in reasons.items():
        names = " ".join(identity for control, identity in problems if re.fullmatch(controls, control))
        journey.run(f"auditor waive {names} --reason '{reason}' {signers}", 0)


def confirm(journey: Journey, signers: str = _CONFIRMING) -> list[str]:
    """Accept each statement of `auditor confirm`, and return their IDs."""
    return re.findall(r"(?m)^\S+#\S+$", run_confirm(journey, signers).text)


def run_confirm(journey: Journey, signers: str) -> Output:
    """Run `auditor confirm` in a terminal as the tutorial does, and accept each statement. Each must have a link."""
    command = f"auditor confirm --reason 'Checked on GitHub' {signers}"
    with (
        mock.patch("auditor.cli.confirm.is_possible", return_value=True),
        mock.patch("click.confirm", return_value=True),
    ):
        output = journey.run(command, 0)
    assert output.words.count(" Check: ") == output.words.count(" state, until ")
    return output
