import copy
import json
import random

import pytest

from auditor.errors import EvidenceError
from auditor.reports import sarif_github
from auditor.reports.common.sarif_model import preflight
from tests.reports import minimal

GOOD = json.loads(sarif_github.render(minimal.complete()))


def rule(log: dict) -> dict:
    return log["runs"][0]["tool"]["driver"]["rules"][0]


def result(log: dict) -> dict:
    return log["runs"][0]["results"][0]


def place(log: dict) -> dict:
    return result(log)["locations"][0]["physicalLocation"]


def noise(log: dict) -> None:
    source = random.Random(1)
    log["runs"][0]["properties"]["noise"] = "".join(source.choices("0123456789abcdef", k=210_000))


SPOILT = {
    "version": lambda log: log.update({"$schema": ""}),
    "runs": lambda log: log["runs"].append(log["runs"][0]),
    "tool": lambda log: log["runs"][0]["tool"]["driver"].pop("name"),
    "category": lambda log: log["runs"][0]["automationDetails"].update(id="auditor-my-org"),
    "root": lambda log: log["runs"][0].pop("originalUriBaseIds"),
    "rules": lambda log: log["runs"][0]["tool"]["driver"].update(rules=[]),
    "rule-id": lambda log: log["runs"][0]["tool"]["driver"]["rules"].append(rule(log)),
    "rule-name": lambda log: rule(log).update(name="n" * 256),
    "rule-text": lambda log: rule(log)["fullDescription"].update(text="d" * 1_025),
    "rule-help": lambda log: rule(log).pop("help"),
    "tags": lambda log: rule(log)["properties"].update(tags=["security", *map(str, range(10))]),
    "security-severity": lambda log: rule(log)["properties"].update({"security-severity": "9.0"}),
    "results": lambda log: log["runs"][0].update(results=[result(log)] * 5_001),
    "rule-index": lambda log: result(log).update(ruleIndex=0),
    "kind": lambda log: result(log).update(kind="open", level="none"),
    "suppressions": lambda log: result(log).update(suppressions=[{"kind": "external"}]),
    "message": lambda log: result(log)["message"].update(text=""),
    "fingerprint": lambda log: result(log).pop("partialFingerprints"),
    "location": lambda log: result(log).update(locations=[{"logicalLocations": [{"fullyQualifiedName": "x"}]}]),
    "uri": lambda log: place(log)["artifactLocation"].update(uri="https://github.com/my-org/app"),
    "link": lambda log: result(log)["message"].update(text="Also at [x](7)."),
    "region": lambda log: place(log)["region"].update(startLine=0),
    "size": noise,
}


def test_rendered_file_passes() -> None:
    """The format never writes a file that code scanning would reject."""
    preflight.check(json.dumps(GOOD))


@pytest.mark.parametrize("name", SPOILT)
def test_each_check_finds_its_problem(name: str, monkeypatch) -> None:
    """The message contains the name of the check."""
    monkeypatch.setattr(preflight, "MOST_BYTES", preflight.MOST_BYTES // 100)
    log = copy.deepcopy(GOOD)
    SPOILT[name](log)
    with pytest.raises(EvidenceError, match=f"preflight {name}: "):
        preflight.check(json.dumps(log))


@pytest.mark.parametrize(
    ("name", "change"),
    [
        ("tags", lambda log: rule(log)["properties"].update(tags=[str(n) for n in range(21)])),
        ("results", lambda log: log["runs"][0].update(results=[result(log)] * 25_001)),
        ("location", lambda log: result(log).pop("locations")),
        ("uri", lambda log: place(log)["artifactLocation"].update(uri="../x")),
        ("uri", lambda log: place(log)["artifactLocation"].pop("uriBaseId")),
        ("security-severity", lambda log: rule(log)["properties"].update({"security-severity": 8.0})),
        ("category", lambda log: log["runs"][0]["automationDetails"].update(id="/x")),
    ],
)
def test_variants_of_a_problem(name, change) -> None:
    """Exceeded limits and missing properties are found too."""
    log = copy.deepcopy(GOOD)
    change(log)
    with pytest.raises(EvidenceError, match=f"preflight {name}: "):
        preflight.check(json.dumps(log))


@pytest.mark.parametrize("text", ["", "[]", "null", "{", "[" * 100_000])
def test_other_documents_are_refused(text: str) -> None:
    """No text causes an error in the check itself."""
    with pytest.raises(EvidenceError):
        preflight.check(text)
