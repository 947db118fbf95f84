"""The first days: earlier work, the comments in auditor.yaml, the generated workflows and their App."""

import re
import subprocess
from urllib.parse import parse_qsl

from tests.journeys.journey import Journey
from tests.journeys.team import ACTIONS
from tests.journeys.terminal import Output
from tests.servers.github.environments import Environment
from tests.servers.github.world import App, Ruleset, Token

_CREATE_APP = r"# Optional: an App reads more than a token.*\n.*secrets\.(\w+).*\n.*secrets\.(\w+)"
_CREATE_ENVIRONMENT = (
    r"environment: (\w+)(  # TODO: create it for the default branch only, and store the secrets there)"
)


def work_for_months(journey: Journey) -> None:
    """Merge and deploy a change before the period that the first audit reads, and one within it."""
    for days in (100, 50):
        journey.clone.wait(days=days)
        journey.clone.append("README.md", f"\nA note of {journey.world.now[:10]}.\n")
        journey.merge("docs: add a note")
    journey.clone.wait(days=3)


def uncomment(journey: Journey, instruction: str) -> None:
    """Uncomment the lines of auditor.yaml after a comment that ends with `instruction`."""
    text, count = journey.clone.read("auditor.yaml"), 2 if "two lines" in instruction else 1
    match = re.search(rf"{re.escape(instruction)}\n((?: *# .*\n){{{count}}})", text)
    assert match, f"auditor.yaml has no comment: {instruction}"
    journey.clone.edit({"auditor.yaml": (match[1], re.sub(r"(?m)^( *)# ", r"\1", match[1]))})


def uncomment_services(journey: Journey, proposal: str) -> None:
    """Put the entries that are comments in a proposal into auditor.yaml, in place of the comments about services."""
    pattern = r"(?m)^# services:.*\n(?:#  .*\n)*"
    [entries], [comments] = (re.findall(pattern, text) for text in (proposal, journey.clone.read("auditor.yaml")))
    journey.clone.edit({"auditor.yaml": (comments, re.sub(r"(?m)^# ", "", entries))})


def automate(journey: Journey, **secrets: str) -> None:
    """Merge the generated workflows with a baseline of the remaining findings, and require the check."""
    output = add_workflows(journey, **secrets)
    journey.run(output.find(r"Existing findings can fail the job. .*? record them with `(.*?)`"), 0)
    journey.merge("ci: add the audits")
    name = output.find(r"an owner must require the status check `(\w+)`")
    own = [each for each, app in journey.team.checks.items() if app == "github-actions"]
    checks = [{"context": each, "integration_id": ACTIONS} for each in (name, *own)]
    parameters = {"required_status_checks": checks, "strict_required_status_checks_policy": False}
    rules = [{"type": "required_status_checks", "parameters": parameters}]
    journey.remote.rulesets.append(Ruleset(40, "checks", rules, created_at=journey.clone.wait(minutes=1)))


def add_workflows(journey: Journey, **secrets: str) -> Output:
    """Generate the check and the nightly audit, complete each `TODO`, and add the store. The caller merges them."""
    output = journey.run("auditor init --github-check --github-workflow", 0)
    for path in re.findall(r"Wrote (\S+\.yml)\. Complete the values marked `TODO`", output.words):
        text = pin_action(journey.clone.read(path))
        if app := re.search(_CREATE_APP, text):
            create_app(journey, journey.run("auditor doctor", 0), *app.groups())
        place = "repository"
        if todo := re.search(_CREATE_ENVIRONMENT, text):
            place, text = todo[1], text.replace(todo[2], "")
            journey.remote.environments.append(Environment(place, 80, refs=["main"]))
        for todo, name in re.findall(r"(secrets\.(\w+) }}  # TODO: create this secret)", text):
            _store_secret(journey, name, secrets[name], place)
            text = text.replace(todo, todo.partition("  #")[0])
        assert "TODO" not in text
        journey.clone.edit({path: text})
        setattr(journey, "nightly_workflow" if "schedule:" in text else "check_workflow", path)
    journey.export_command = find_export(output)
    for source in re.findall(r"add `([^`]*)` to `sources`", output.words):
        journey.clone.edit({"auditor.yaml": ("\nsources:\n", f"\nsources:\n  {source}\n")})
    journey.clone.append("auditor.yaml", output.find(r"to detect missing runs, add `(.*?)`") + "\n")
    return output


def find_export(output: Output) -> str:
    """Return the command that exports a bundle, from the next steps of `auditor init`."""
    return output.find(r"(auditor export .*?\.zip)")


def pin_action(workflow: str) -> str:
    """Return a generated workflow with a commit of the team's copy of `auditor`."""
    return re.sub(r"@0{40}  # TODO: your copy of auditor on GitHub, and its commit", f"@{'a1' * 20}", workflow)


def store_token(journey: Journey, created: Output, login: str) -> None:
    """Create a person's read-only token from the printed link, and store it for the nightly audit."""
    fields = parse_qsl(created.find(r"personal-access-tokens/new\?(\S+)"))
    permissions = {name.removeprefix("actions_"): level for name, level in fields if level == "read"}
    value = "github_pat_".ljust(93, "0")
    journey.world.tokens[value] = Token(value, login, permissions=permissions)
    _store_secret(journey, created.find(r"gh secret set (\w+)"), value)


def create_app(journey: Journey, output: Output, *secrets: str) -> None:
    """Install the App of a printed link, and store its ID and key as secrets of the repository."""
    fields = dict(parse_qsl(output.find(r"settings/apps/new\?(\S+)")))
    permissions = {name.removeprefix("actions_"): level for name, level in fields.items() if level == "read"}
    app = journey.world.apps[fields["name"]] = App(fields["name"], 7003, journey.remote.owner, permissions)
    key = subprocess.run(["openssl", "genrsa", "2048"], capture_output=True, text=True, check=True).stdout
    for name, value in zip(secrets, (str(app.id), key), strict=True):
        _store_secret(journey, name, value)


def _store_secret(journey: Journey, name: str, value: str, place: str = "repository") -> None:
    journey.remote.stored.setdefault(("secrets", place), {})[name] = ""
    journey.runner.secrets[name] = value
