"""Each known action has the effects in `action_effects.yaml`, and no others. The rows are read as workflows.
test_known_actions.py has further cases, such as outputs and older versions."""

from pathlib import Path

import msgspec
import pytest
import yaml

from auditor.collectors.github_actions.known_actions import _ACTIONS, find_key
from auditor.collectors.github_actions.known_actions.inputs import load_inputs

ROWS = msgspec.yaml.decode(Path(__file__).with_name("action_effects.yaml").read_bytes())["rows"]
COMPARED = {
    "touches": ("verb", "namespace", "environment", "cluster", "credential", "images", "commits", "waits"),
    "builds": ("image", "tags", "pushes"),
    "publishes": ("image", "tag", "by"),
    "uploads": ("what",),
    "scans": ("subject", "finds", "severities", "fails", "target"),
    "signs": ("target", "key"),
    "attests": ("target", "body", "source", "key", "where"),
    "tag_creations": ("what", "revision"),
    "checks": ("of", "blocks"),
    "dispatches": ("repository", "event", "name"),
    "merges": ("how", "repository"),
    "cloud_logins": ("cloud", "role"),
    "disclosures": ("secret", "where"),
    "releases": ("written",),
    "smokes": ("tool",),
    "run_checks": ("pipeline",),
    "digest_checks": ("tool",),
    "unread": ("message",),
}
"""List of a job -> the fields of its entries that a row states, unless they are empty."""


def action_name(row):
    """Return the key of the action in `_ACTIONS`."""
    return find_key(row["uses"].partition("@")[0].lower())


def workflow(row):
    """Return a workflow that uses the action of a row. A reusable workflow is a second job."""
    step = {key: row[key] for key in ("uses", "with", "env") if key in row}
    is_workflow = "/.github/workflows/" in row["uses"]
    steps = [*row.get("before", ()), *([] if is_workflow else [{"id": "action", **step}]), *row.get("after", ())]
    jobs = {"release": {"runs-on": "ubuntu-24.04", "steps": [{"uses": "actions/checkout@v7"}, *steps]}}
    if is_workflow:
        jobs["called"] = {"needs": "release", **step}
    triggers = row.get("when", {"push": {"branches": ["main"]}})
    return yaml.dump(
        {"on": triggers, "permissions": "write-all", "jobs": jobs},
        Dumper=yaml.CSafeDumper,
        width=10_000,
        sort_keys=False,
    )


def shorten(value):
    """Return a field as a row states it: the kind of a trace, and the way, repository and files of a commit."""
    match value:
        case list():
            return [shorten(item) for item in value]
        case {"trace": {"kind": kind}} | {"kind": kind}:
            return "" if kind == "none" else kind
        case {"way": way, "repository": repository, "files": files}:
            return " ".join(filter(None, [way, repository, *files]))
    return value


def state_entry(entry, fields):
    """Return the fields of an entry that are not empty."""
    return {key: value for key in fields if (value := shorten(entry[key])) not in ("", [])}


@pytest.fixture
def collect_effects(collect_jobs, tmp_path, monkeypatch):
    """Return the effects of a row in the form of the table."""

    def collect_effects(row):
        for name, text in row.get("files", {}).items():
            (tmp_path / name).write_text(text)
        record, logins = _ACTIONS[action_name(row)], []

        def record_with_logins(step):
            """Keep the logins of the step, because no fact contains them."""
            earlier = len(step.context.actions.logins)
            record(step)
            logins[:] = [f"{login.target} {login.method}" for login in step.context.actions.logins[earlier:]]
            logins.extend(f"{tool} identity" for tool in sorted(step.context.actions.identity_tools))

        monkeypatch.setitem(_ACTIONS, action_name(row), record_with_logins)
        job = msgspec.to_builtins(collect_jobs(workflow(row))[-1])
        effects = {name: job[name] and [state_entry(entry, COMPARED[name]) for entry in job[name]] for name in COMPARED}
        return {name: entries for name, entries in (effects | {"logins": logins}).items() if entries != []}

    return collect_effects


@pytest.mark.parametrize("row", ROWS, ids=lambda row: row["uses"].partition("@")[0])
def test_an_action_has_exactly_the_effects_of_its_row(row, collect_effects):
    assert collect_effects(row) == row["effects"]


@pytest.mark.parametrize("name", sorted(_ACTIONS))
def test_each_known_action_has_a_row_that_needs_its_function(name, collect_effects, monkeypatch):
    """The first row of an action fails if the action is treated as one without effects."""
    row = next((row for row in ROWS if action_name(row) == name), None)
    assert row is not None, f"Add a row for `{name}` to action_effects.yaml."
    monkeypatch.setitem(_ACTIONS, name, lambda _step: None)
    assert collect_effects(row) != row["effects"], "Add inputs or steps that show an effect of the action."


def test_the_table_of_inputs_names_known_actions_and_inputs_in_lower_case():
    """Other entries would never apply."""
    assert load_inputs().keys() <= _ACTIONS.keys()
    for entry in load_inputs().values():
        names = [*entry.renamed, *entry.disabled_by, *entry.ignores_failures, entry.folder, *entry.before, *entry.after]
        assert [name for name in names if name != name.lower() and not name.startswith("env.")] == []
