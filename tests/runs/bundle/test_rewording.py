"""A text of a bundle can differ from the derived one only by the earlier wording of the same sentence."""

import pytest

from auditor.runs.bundle import sentences
from auditor.runs.bundle.rewording import Rewording

EARLIER = '''
def describe(waiver):
    """A docstring."""
    if not waiver:
        return "There is no waiver."
    return f"{waiver.requester} asked {waiver.approver} for it on {waiver.day}."

def summarize(count, is_corrected):
    return f"{plural(count, 'deviation')} found", "corrected" if is_corrected else "not corrected"

LABEL = "Separation of `duties`"
'''
CURRENT = '''
def describe(waiver):
    """Another docstring."""
    if not waiver:
        return "No waiver applies."
    return f"On {waiver.day}, {waiver.approver} approved the request of {waiver.requester}."

def summarize(number, is_corrected):
    return f"{plural(number, 'exception')} in the period", "fixed" if is_corrected else "still open"

LABEL = "Segregation of `duties`"

def describe_more(days):
    return f"The settings were read on {days}", "not"
'''


def read(folder, source, module="words.py"):
    (folder / module).parent.mkdir(parents=True)
    (folder / module).write_text(source)
    return sentences.read_catalog(folder)


@pytest.fixture(params=["words.py", "model/moved.py"])
def words(request, tmp_path):
    replaced = sentences.compare_catalogs(read(tmp_path / "a", EARLIER), read(tmp_path / "b", CURRENT, request.param))
    return Rewording(sentences.update_wordings({}, replaced))


APPROVAL = "On 2026-11-24, cleo approved the request of bo."


@pytest.mark.parametrize(
    ("stored", "derived"),
    [
        ("There is no waiver.", "No waiver applies."),
        ("bo asked cleo for it on 2026-11-24.", APPROVAL),
        ("3 deviations found: 1 corrected, 2 not corrected", "3 exceptions in the period: 1 fixed, 2 still open"),
        ("Not corrected. Summary: separation of `duties`", "Still open. Summary: segregation of `duties`"),
        ("<dt>Separation of <code>duties</code></dt>", "<dt>Segregation of <code>duties</code></dt>"),
        ("Runs: 2. There is no waiver.", "Runs: 2. The settings were read on 2 days. No waiver applies."),
    ],
)
def test_the_earlier_wording_is_the_same_text(words, stored, derived):
    assert words.is_same(stored, derived)


@pytest.mark.parametrize(
    ("stored", "derived"),
    [
        ("cleo asked bo for it on 2026-11-24.", APPROVAL),
        ("bo asked cleo for it on 2026-11-23.", APPROVAL),
        ("There is no waiver.", APPROVAL),
        ("2 deviations found", "3 exceptions in the period"),
        ("1 corrected", "1 still open"),
        ("It is done.", "It is not done."),
        ("Runs: 2.", "Runs: 2. No waiver applies."),
        ("Runs: 2.", "Runs: 2. The settings were read on 2 days. The rules were relaxed."),
        ("There is no waiver. All is well.", "No waiver applies."),
    ],
)
def test_another_value_sentence_or_omission_is_a_difference(words, stored, derived):
    assert not words.is_same(stored, derived)


def test_a_known_text_in_the_place_of_another_is_no_rewording():
    earlier, current = {"a.py:f": ["yes"], "a.py:g": ["no"]}, {"a.py:f": ["no"], "a.py:g": ["no"]}
    assert sentences.compare_catalogs(earlier, current) == {}


def test_a_sentence_without_one_of_its_values_is_no_rewording():
    earlier, current = {"a.py:f": ["{failed} of {all} failed"]}, {"a.py:f": ["{failed} have failed"]}
    assert sentences.compare_catalogs(earlier, current) == {"{failed} have failed": []}


def test_a_recorded_wording_follows_a_later_rewording():
    recorded, replaced = {"{a} before {b}": ["{1} after {0}"]}, {"{b} follows {a}": ["{a} before {b}"]}
    assert sentences.update_wordings(recorded, replaced)["{b} follows {a}"] == ["{0} after {1}", "{1} before {0}"]
