"""The place of a value in an answer is the line on which reports quote it."""

import json

from auditor.readers.text.json_locations import ResponseDocument

ANSWER = {
    "data": {
        "empty": {},
        "none": [],
        "list": [{"a": 1, "more": [1, {"b": 2}], "name": "first"}, {"name": "second"}, {"a": 3}],
    }
}


def test_places_are_lines_of_the_text_that_is_quoted():
    """A value alone, and the same value of each entry of a list; where an entry has none, the entry."""
    lines = json.dumps(ANSWER, indent=2).splitlines()
    recorded = ResponseDocument("s", ANSWER)
    assert '"more"' in lines[recorded.at("data", "list", 0, "more").line - 1]
    places = [at for at, _ in recorded.each("data", "list", show="name")]
    assert ['"first"' in lines[places[0].line - 1], '"second"' in lines[places[1].line - 1]] == [True, True]
    assert places[:2] == [recorded.at("data", "list", number, "name") for number in (0, 1)]
    assert places[2] == recorded.at("data", "list", 2)
