"""The first days: earlier work, the comments in auditor.yaml, the generated workflows and their token."""

from __future__ import annotations

import re
from urllib.parse import parse_qsl

from tests.journeys.journey import Journey
from tests.servers.github.world import Token

_TOKEN = "github_pat_journey"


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


def add_workflows(journey: Journey) -> None:
    """Generate the check and the nightly audit, complete each `TODO`, and add the store. The caller merges them."""
    output = journey.run("auditor init --github-check --github-workflow", 0)
    for path in re.findall(r"Wrote (\S+\.yml)\. Complete the values marked `TODO`", output.words):
        text = journey.clone.read(path)
        text = re.sub(r"@0{40}  # TODO: your copy of auditor on GitHub, and its commit", f"@{'a1' * 20}", text)
        if secret := re.search(r"secrets\.(\w+) }}(  # TODO: create this secret .* run `(.*)`\))", text):
            _create_token(journey, secret[1], secret[3])
            text = text.replace(secret[2], "")
        assert "TODO" not in text
        journey.clone.edit({path: text})
        setattr(journey, "nightly_workflow" if "schedule:" in text else "check_workflow", path)
    journey.clone.append("auditor.yaml", output.find(r"to detect missing runs, add `(.*?)`") + "\n")
    journey.clone.append(".gitignore", output.find(r"add `(\S+)` to \.gitignore") + "\n")


def _create_token(journey: Journey, secret: str, command: str) -> None:
    """Create the token of the link that a command prints, and store it as a secret of the repository."""
    query = journey.run(command, 0).find(r"personal-access-tokens/new\?(\S+)")
    permissions = {name.removeprefix("actions_"): level for name, level in parse_qsl(query) if level == "read"}
    journey.world.tokens[_TOKEN] = Token(_TOKEN, journey.team.owner, permissions=permissions)
    journey.remote.stored.setdefault(("secrets", "repository"), {})[secret] = ""
    journey.runner.secrets[secret] = _TOKEN
