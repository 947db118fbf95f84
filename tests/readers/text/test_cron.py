"""The longest pause of a schedule."""

import pytest

from auditor.readers.text.cron import NEVER, count_longest_pause


@pytest.mark.parametrize(
    ("expressions", "days"),
    [
        (["17 3 * * *"], 1),
        (["*/5 0-23/2 * * *"], 1),
        (["0 3 * * MON-FRI"], 3),
        (["0 3 * * 1-5", "0 9 * * 6,7"], 1),
        (["0 3 1 * *"], 31),
        (["0 3 1 * 0"], 7),
        (["0 3 10/10 * *"], 19),
        (["0 3 * jan *"], 336),
        (["0 3 * JUL *"], 335),
        (["* * ? * *"], 1),
        (["0 3 29 2 *"], NEVER),
        (["0 3 L * *", "0 3 * * 5L", "0 3 * * 1#2", "0 0 3 * * *"], NEVER),
        (["0 25 * * *", "0 3 * *", "*/0 3 * * *", "0 3 * * x", "", "0 3 1-99999999999 * *"], NEVER),
    ],
)
def test_the_pause_is_the_longest_one_between_the_runs_of_all_expressions(expressions, days):
    assert count_longest_pause(expressions) == days
