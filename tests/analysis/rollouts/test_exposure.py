"""The share of traffic of a canary without traffic routing."""

import pytest

from auditor.analysis.rollouts.exposure import canary_pods, percent_rounded_up

TABLE = {  # replicas -> percent at the weights 5, 10, 25, computed by hand from the controller's formula
    1: (50, 50, 50),
    2: (33.3, 33.3, 33.3),
    3: (25, 25, 25),
    4: (20, 20, 25),
    5: (16.7, 16.7, 20),
    6: (14.3, 14.3, 28.6),
    8: (11.1, 11.1, 25),
    9: (10, 10, 22.2),
    10: (9.1, 10, 27.3),
    14: (6.7, 7.1, 26.7),
    15: (6.2, 12.5, 25),
    18: (5.3, 10.5, 26.3),
    20: (5, 10, 25),
    25: (4, 11.5, 24),
}


@pytest.mark.parametrize("replicas", TABLE)
def test_the_table(replicas):
    """The controller rounds the number of Pods, or adds one, to come close to the weight."""
    for weight, wanted in zip((5, 10, 25), TABLE[replicas], strict=True):
        canary, total = canary_pods(replicas, weight)
        assert abs(canary * 100 / total - wanted) <= 0.051, (replicas, weight, canary, total)


def test_a_tenth_is_not_always_a_tenth():
    """At a weight of 10, the share is at most a tenth with 9 to 14 and 19 to 24 replicas, and higher with 15 to 18 and
    25 to 28."""
    for replicas in range(9, 29):
        canary, total = canary_pods(replicas, 10)
        assert (canary * 10 <= total) is (replicas in range(9, 15) or replicas in range(19, 25)), replicas


def test_one_pod_that_may_not_surge_gets_nothing_until_all():
    """Without a surge, a single replica is replaced only at full weight."""
    assert canary_pods(1, 10, surge=False) == (0, 1)
    assert canary_pods(1, 100, surge=False)[0] == 1


def test_a_weight_is_out_of_its_own_maximum():
    """A weight of 10 out of 1000 is a hundredth."""
    assert canary_pods(100, 10, max_weight=1000) == (1, 100)
    assert canary_pods(0, 10) == (0, 0)


def test_percent_rounds_up():
    """A value above a limit stays above it."""
    assert (percent_rounded_up(3, 11), percent_rounded_up(1, 4), percent_rounded_up(0, 0)) == (28, 25, 0)
