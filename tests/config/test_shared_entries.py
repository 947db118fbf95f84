"""Several waivers or confirmations share one entry, and each of them is still read and changed alone."""

import json
from pathlib import Path

import jsonschema
import pytest
import yaml
from msgspec import UNSET
from msgspec.structs import replace

from auditor import config, schemas
from auditor.config import shared_edits
from auditor.config.kept_lists import keep_lists
from auditor.errors import ConfigurationError
from auditor.model.configuration import WaiverSpec

PATH = Path("auditor.yaml")
TEXT = """\
confirmations:
  - reason: Checked.
    requested_by: ana
    approved_by: ben
    expires: "2027-01-31"
    statements:
      - {question: "o/a#ruleset/1/bypass", fingerprint: "0123abcd", bypass_actors: {role admin: always}}
      - {question: "o/a#hidden-settings", fingerprint: "00000012", text: No path is open.}
  - {question: "o/b#apps", reason: Earlier, requested_by: cleo, approved_by: dan, expires: "2027-01-02"}
waivers:
  - reason: Later.
    requested_by: ana
    approved_by: ben
    expires: "2027-01-30"
    findings:
      - {control: a.b, subject: one, count: 2}  # first
      - control: a.b
        authors: [bot]
  - {control: a.c, subject: three, reason: Earlier, requested_by: cleo, approved_by: dan, expires: "2027-01-02"}
"""
FLOW = json.dumps(yaml.safe_load(TEXT))
LAYOUTS = pytest.mark.parametrize(
    "data",
    [
        TEXT.encode(),
        TEXT.replace("\n", "\r\n").encode("utf-16"),
        FLOW.encode(),
        yaml.dump(yaml.safe_load(TEXT)).encode(),
    ],
    ids=["written", "windows", "flow", "block"],
)
RENEWAL = {"requested_by": "eva", "approved_by": "finn", "expires": "2027-04-01"}


def load(text):
    return config.load_text(PATH, text).resolved


def read_waivers(data):
    text = data.decode("utf-16" if data.startswith(b"\xff") else "utf-8")
    return [replace(each, at=None) for each in load(text).waivers], len(yaml.safe_load(text)["waivers"])


def test_each_line_is_a_record_with_its_own_location():
    resolved = load(TEXT)
    assert [(it.at.line, it.reason, it.approved_by, it.expires) for it in resolved.confirmations] == [
        (7, "Checked.", "ben", "2027-01-31"),
        (8, "No path is open. Checked.", "ben", "2027-01-31"),
        (9, "Earlier", "dan", "2027-01-02"),
    ]
    assert [(it.at.line, it.reason) for it in resolved.waivers] == [(16, "Later."), (17, "Later."), (19, "Earlier")]


@pytest.mark.parametrize("reason", ["", "TODO"])
def test_the_text_of_a_statement_is_no_reason(reason):
    assert load(TEXT.replace("Checked.", reason)).confirmations[1].reason == reason


@pytest.mark.parametrize(
    ("old", "new", "message"),
    [
        ('"2027-01-31"', "soon", "5.*must be a date"),
        ('"2027-01-30"', "soon", "14.*must be a date"),
        ("00000012", "12", "8.*must be 8 characters"),
        ("o/b#apps", "o/a#hidden-settings", "9.*line 8 already confirms"),
        ("text: No", "expires: No", "8.*unknown key `expires`"),
        ("    statements:", "    question: a\n    statements:", "6.*cannot have `question`"),
        ("    findings:", "    items: []\n    findings:", "15.*cannot have `items`"),
        ("control: a.c, subject: three", "findings: []", "19.*`findings` is empty"),
        ("control: a.c, ", "", "19.*missing key `control`"),
        ("subject: one, ", "", "16.*requires either"),
        ("count: 2", "count: ", "16.*`count` is empty"),
        ("a.c, subject: three", "register, subjects: ['*']", "19.*names one change"),
        ("a.c, subject: three", "register, subject: a, items: [B]", "19.*no test `B`"),
    ],
)
def test_an_error_names_its_line(old, new, message):
    with pytest.raises(ConfigurationError, match=f"auditor.yaml:{message}"):
        load(TEXT.replace(old, new))


def test_the_schema_accepts_both_forms_but_no_mixture():
    validator = jsonschema.Draft202012Validator(json.loads(schemas.generate("config")))
    texts = TEXT, TEXT.replace("    findings:", "    subject: a\n    findings:"), TEXT.replace("control: a.c, ", "")
    assert [validator.is_valid(yaml.safe_load(text)) for text in texts] == [True, False, False]


def test_a_new_file_keeps_shared_entries():
    text, _ = keep_lists(PATH, TEXT.encode(), "services: {}\n# Waivers\nwaivers:\n")
    assert yaml.safe_load(text) == yaml.safe_load(TEXT) | {"services": {}}


@LAYOUTS
@pytest.mark.parametrize(("removed", "entries"), [([0], 3), ([1], 3), ([0, 1], 2), ([1, 2], 2)])
def test_lines_are_removed_alone_and_an_emptied_entry_goes(data, removed, entries):
    old, _ = read_waivers(data)
    new = WaiverSpec(control="a.d", subject="four", reason="New", **RENEWAL)
    edited = shared_edits.replace_acceptances(
        PATH, data, "waivers", removed, shared_edits.render_waiver_entry([new], new)
    )
    assert read_waivers(edited) == ([*(it for n, it in enumerate(old) if n not in removed), new], entries)


@LAYOUTS
@pytest.mark.parametrize(
    ("due", "order", "entries"), [([0, 1], [0, 1, 2], 2), ([0], [1, 2, 0], 3), ([1, 2], [0, 2, 1], 3)]
)
def test_a_renewal_changes_no_other_line(data, due, order, entries):
    old, _ = read_waivers(data)
    edited = shared_edits.renew_entries(PATH, data, {index: old[index] for index in due}, RENEWAL)
    assert read_waivers(edited) == ([replace(old[n], **RENEWAL) if n in due else old[n] for n in order], entries)


@LAYOUTS
def test_lines_are_narrowed_beside_single_entries(data):
    old, _ = read_waivers(data)
    bounds = {"items": [f"item, {number}]: é" for number in range(40)]}
    edited = shared_edits.narrow_entries(PATH, data, dict(enumerate(old)), dict.fromkeys(range(3), bounds))
    assert read_waivers(edited) == ([replace(each, count=UNSET, **bounds) for each in old], 2)
    assert (b"# first" in edited) == (b"# first" in data)
