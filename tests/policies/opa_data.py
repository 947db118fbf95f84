"""Generate policies/data.json: what plain OPA needs of the METADATA of the controls."""

import json

from auditor.model.evidence import KINDS
from auditor.policy import testing
from auditor.policy.shards import origin_for
from tests import auditing

FILE = auditing.ROOT / "policies/data.json"


def text() -> str:
    """Return the default parameters, and what policies/main.rego needs to select the facts of each control."""
    controls = auditing.library().controls
    catalog = {
        control.id: {
            "containers": ["repository", "cluster"] if control.per == "either" else [control.per],
            "origins": {aspect: origin_for(control, aspect) or "any" for aspect in control.aspects},
            "processes": control.processes,
        }
        for control in controls.values()
        if not control.reads_table
    }
    parameters = {
        name: values for name, values in json.loads(testing.data_for(controls))["parameters"].items() if values
    }
    return (
        f'{{\n"parameters": {_entry_per_line(parameters)},\n"catalog": {_entry_per_line(catalog)},\n'
        f'"fact_types": {json.dumps(list(KINDS))}\n}}\n'
    )


def _entry_per_line(entries: dict[str, object]) -> str:
    return "{\n" + ",\n".join(f'  "{name}": {json.dumps(value)}' for name, value in entries.items()) + "\n}"
