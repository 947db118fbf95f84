"""Each entry of `action_examples` in the catalog has exactly its effects. test_known_actions.py has further cases, such
as outputs and older versions.

An example is a step (`uses`, `with`, `env`) in a job that a push to `main` starts. Its ID is `action`, and its repository
is `my-org`. Optional keys are `before` and `after` (other steps), `files` (of the repository) and `when` (other triggers).
`effects` contains all lists of the job that are not empty, with the fields in `COMPARED`, and the `logins` of the step.
`null` means unknown. A comment "Not recorded" names a real effect that `auditor` misses. The name of the secret
`SHOP_KEY` suggests no purpose, so that only the inputs make it a credential.
"""

from pathlib import Path

import msgspec
import pytest
import yaml

from auditor.analysis.tools import loading
from auditor.collectors.github_actions import known_actions
from auditor.collectors.github_actions.known_actions.described import HOOKS, record_call
from tests.collectors.github_actions.described_actions import ACTIONS, RULES

FILES = {Path(path).stem: Path(path).read_text() for path in loading.list_files()}
EXAMPLES = [
    (name, example)
    for name, text in FILES.items()
    if "\naction_examples:" in text
    for example in yaml.load(text, yaml.CSafeLoader)["action_examples"]
]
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
"""List of a job -> the fields of its entries that an example states, unless they are empty."""


def find_description(row):
    """Return the tool and the key that describe the action of an example."""
    return loading.find_action(row["uses"].partition("@")[0].lower())


def workflow(row):
    """Return a workflow that uses the action of an example. A reusable workflow is a second job."""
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
    """Return a field as an example states it: the kind of a trace, and the way, repository and files of a commit."""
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
    """Return the effects of an example in the form of `effects`. `record` replaces the function that applies its row."""

    def collect_effects(row, record=record_call):
        for name, text in row.get("files", {}).items():
            (tmp_path / name).write_text(text)
        key, logins = find_description(row)[1], []

        def record_with_logins(call, step):
            """Keep the logins of the step, because no fact contains them."""
            if call.key != key:
                record_call(call, step)
                return
            earlier = len(step.context.actions.logins)
            record(call, step)
            logins[:] = [f"{login.target} {login.method}" for login in step.context.actions.logins[earlier:]]
            logins.extend(f"{tool} identity" for tool in sorted(step.context.actions.identity_tools))

        monkeypatch.setattr(known_actions, "record_call", record_with_logins)
        job = msgspec.to_builtins(collect_jobs(workflow(row))[-1])
        effects = {name: job[name] and [state_entry(entry, COMPARED[name]) for entry in job[name]] for name in COMPARED}
        effects["formats"] = [
            each["format"] for each in job["signs"] or () if each.get("format") in {"bundle", "legacy"}
        ]
        return {name: entries for name, entries in (effects | {"logins": logins}).items() if entries != []}

    return collect_effects


@pytest.mark.parametrize(("file", "row"), EXAMPLES, ids=[row["uses"].partition("@")[0] for _, row in EXAMPLES])
def test_an_action_has_exactly_the_effects_of_its_example(file, row, collect_effects):
    assert find_description(row)[0].name == file, "Move the example to the file that describes its action."
    assert collect_effects(row) == row["effects"]


@pytest.mark.parametrize("key", ACTIONS)
def test_each_described_action_has_an_example_that_needs_its_row(key, collect_effects):
    """The first example of an action fails if the action is treated as one without effects."""
    row = next((row for _, row in EXAMPLES if find_description(row)[1] == key), None)
    assert row is not None, f"Add `{key}` to `action_examples` in its file."
    assert collect_effects(row, lambda *_: None) != row["effects"], "Add inputs or steps that show an effect."


def test_each_hook_of_an_action_exists():
    assert all(callable(loading.load_hook(rule.hook, HOOKS)) for rules in RULES.values() for rule in rules if rule.hook)


def test_other_names_of_inputs_are_in_lowercase():
    """Other entries would never apply."""
    names = [name for rules in RULES.values() for rule in rules for pair in rule.renamed.items() for name in pair]
    assert [name for name in names if name != name.lower()] == []


def test_the_last_row_of_an_action_always_applies_and_has_its_properties():
    """If no row applied, the step would have no effect, although it is not reported as unknown."""
    assert [key for key, rules in RULES.items() if rules[-1].when] == []
    assert [key for key, rules in RULES.items() if any(rule.traits or rule.lists for rule in rules[:-1])] == []
