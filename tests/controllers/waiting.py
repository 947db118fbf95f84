"""Wait for a state of a server."""

import time
from collections.abc import Callable

from tests.cluster.server import PATIENCE, Refused


def wait_until(description: str, condition: Callable[[], object], seconds: float = PATIENCE) -> None:
    """Poll until the condition is true. A failed request counts as false."""
    deadline, last_error = time.monotonic() + seconds, ""
    while time.monotonic() < deadline:
        try:
            if condition():
                return
        except (OSError, Refused) as error:
            last_error = str(error)
        time.sleep(0.2)
    raise AssertionError(f"Waited {seconds:.0f} s until {description}. {last_error}")
