"""Run the generated nightly audit, and export its runs."""

import html
import re
import shutil
import subprocess
import zipfile

from tests.helpers import screen
from tests.journeys.journey import Journey
from tests.journeys.terminal import Output
from tests.servers.github.deployments import later


def run_night(journey: Journey, code: int | None = 0, *, by_hand: bool = False) -> Output:
    """Wait for the next time in the schedule of the workflow, and run it. `by_hand`: whether a person starts it."""
    minute, hour = journey.clone.read(journey.nightly_workflow).partition('cron: "')[2].split()[:2]
    journey.clone.wait(days=1)
    journey.world.now = later(f"{journey.world.now[:10]}T{hour:0>2}:{minute:0>2}:00Z")
    output = journey.runner.run(journey.nightly_workflow, by_hand=by_hand)
    journey.night_count += 1
    assert code in {None, output.code}, f"The nightly audit exits with {output.code}, not {code}"
    journey.clone.wait(hours=6)
    return output


def explain(journey: Journey, night: Output) -> Output:
    """Run the next command of a night, which downloads its run and explains the first problem or question."""
    download, command = night.next_command.split(" && ")
    artifact, folder = re.fullmatch(r"gh run download \d+ --name (\S+) --dir (\S+)", download).groups()
    shutil.copytree(journey.runner.artifacts / artifact, journey.clone.folder / folder)
    return journey.run(command, 0)


def list_leaver(journey: Journey, login: str) -> None:
    """Make today the last day of a person, as the example of the control shows."""
    help_text = journey.run("auditor explain access.leavers_removed", 0)
    example = help_text.find(r"Passes scope: {(leavers: {.*?})}")
    entry = re.sub(r"{.*}", f"{{{login}: {journey.world.now[:10]}}}", example)
    journey.clone.edit({"auditor.yaml": ("\nscope:\n", f"\nscope:\n  {entry}\n")})
    journey.merge(f"chore: record the last day of {login}")


def remove_account(journey: Journey, login: str) -> None:
    organization = journey.world.organizations[journey.remote.owner]
    for members in (organization.members, *(team.members for team in organization.teams.values())):
        members.discard(login)
    journey.remote.collaborators.pop(login, None)


def assert_names_leaver(night: Output, login: str) -> None:
    """The first problem of the night is the access of a leaver."""
    assert re.search(rf"\b{login}\b.* left ", screen.read_problems(night.text)[0])


def see_off_leaver(journey: Journey, login: str = "") -> Output:
    """Run a night in which a leaver still has access, and one after the removal. Return the output of the last one."""
    login = login or journey.team.people[-1]
    list_leaver(journey, login)
    failed = run_night(journey, 1)
    assert_names_leaver(failed, login)
    assert "Remove this account, invitation or key." in failed
    remove_account(journey, login)
    return run_night(journey)


def export_and_verify(journey: Journey, period: str = "") -> Output:
    """Export the uploaded runs as a signed bundle, and return the output of its verification. `period` begins before
    the first run."""
    [store] = journey.runner.artifacts.iterdir()
    for command in ("genpkey -algorithm ed25519 -out key.pem", "pkey -in key.pem -pubout -out key.pub"):
        subprocess.run(["openssl", *command.split()], cwd=journey.folder, check=True)
    command = journey.export_command.replace("../runs", str(store))
    export = journey.run(f"{command} --period {period}" if period else command, 0)
    output = journey.run(export.find(r"To verify the bundle, run `(.*?)`").replace("PUBLIC_KEY", "../key.pub"), 0)
    for check in ("contents", "signature", "runs", "register" if period else "period", "results", "pages"):
        assert f"✓ proven {check}" in output
    return output


def read_answer(journey: Journey) -> str:
    """Return the headline of the HTML report of the latest night."""
    title = re.search(r"<title>(.*): ", (journey.runner.reports / "report.html").read_text())
    return html.unescape(title[1])


def read_cover(journey: Journey) -> str:
    """Return the words on the first page of the exported bundle."""
    with zipfile.ZipFile(journey.folder / "evidence.zip") as bundle:
        return " ".join(re.sub(r"<[^>]+>", "", bundle.read("index.html").decode()).split())
