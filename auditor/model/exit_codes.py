"""The exit codes of an audit and of a comparison. `policy/verdict.py` decides which one applies."""

OK = 0
FAILED = 1
"""A finding or a regression fails the run."""
ERROR = 2
"""A control could not be evaluated."""
UNKNOWN = 3
"""No finding fails the run, but a result is unknown or missing."""
NOTHING = 4
"""Nothing was evaluated, or production is unknown."""
