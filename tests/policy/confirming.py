"""A service with one open question, and confirmations for it."""

from pathlib import Path

import msgspec
from msgspec.structs import replace

from auditor.model.configuration import ConfirmationSpec, Selection
from auditor.model.control import PEOPLE_CONTROL
from tests import auditing
from tests.collect.resolve.services import organization

SELECTED = [PEOPLE_CONTROL, "audit.waivers_sound"]


class Service:
    """`my-org/pay`, which needs 2 people. `ref`: its production job runs this branch of a third party's action."""

    def __init__(self, folder: Path, *, ref="", bypass=None, before=()):
        steps = [*before, *([{"uses": f"acme/notify@{ref}"}] if ref else []), *organization.WITH_SECRET]
        answers = organization.github(
            organization.REVIEWED | {"bypass": bypass}, environments={"production": organization.environment()}
        )
        self.folder = folder
        self.evidence = organization.collect(folder, organization.workflow(steps, environment="production"), answers)
        self.evidence = self.configure([])
        self.report = auditing.judge(self.evidence)

    def configure(self, entries, *, parameters=None, **settings):
        """Return the evidence with these confirmations."""
        confirmations = msgspec.convert(entries, list[ConfirmationSpec]) or msgspec.UNSET
        controls = Selection(select=SELECTED, parameters=parameters or {})
        resolved = replace(self.evidence.configuration, controls=controls, confirmations=confirmations, **settings)
        return replace(self.evidence, configuration=resolved)

    def evaluate(self, entries, **settings):
        return auditing.judge(self.configure(entries, **settings))


def fill_in(example: str) -> str:
    """Return a printed confirmation without placeholders."""
    for value in ("Zoe has read the settings.", "ada", "bo") * example.count("question:"):
        example = example.replace("TODO", value, 1)
    return example


def confirm(asked, /, **changes) -> dict:
    """Return the confirmation that a question proposes."""
    entries = msgspec.yaml.decode(fill_in(asked.answers[-1].example).removeprefix("confirmations:\n"))
    return {key: str(value) for key, value in entries[0].items()} | changes


def list_open(report):
    return [question for question in report.questions if question.state == "open"]


def people_result(report):
    return next(result for result in report.results if result.control == PEOPLE_CONTROL)


def list_faults(report):
    """Return the findings about confirmations."""
    return [finding for each in report.results if each.control == "audit.waivers_sound" for finding in each.findings]
