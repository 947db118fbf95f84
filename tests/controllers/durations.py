"""Shorten the pauses and analyses of a Rollout, and the timeout of its watch."""

import math
import re
from collections.abc import Iterable
from typing import Any

SPEEDUP = 30
SHORTEST_RANGE = 5
"""Seconds in the range of a query. It must contain two samples, also on a busy machine."""
_DURATION = r"(?:\d+[hms]?)+"


def parse_seconds(duration: str | int) -> int:
    units = {"h": 3600, "m": 60, "s": 1, "": 1}
    return sum(int(number) * units[unit] for number, unit in re.findall(r"(\d+)([hms]?)", str(duration)))


def shorten_manifest(text: str) -> str:
    """Divide pauses, intervals and the ranges of queries by SPEEDUP."""

    def shorten(duration: str) -> int:
        return math.ceil(parse_seconds(duration) / SPEEDUP)

    text = re.sub(
        rf'\b((?:duration|interval|initialDelay): "?)({_DURATION})', lambda m: f"{m[1]}{shorten(m[2])}s", text
    )
    return re.sub(r"\[(\d+[hms])\]", lambda m: f"[{max(shorten(m[1]), SHORTEST_RANGE)}s]", text)


def shorten_timeout(seconds: int, rollout: dict[str, Any], templates: Iterable[dict[str, Any]]) -> float:
    """Divide the part of a timeout that pauses and analyses use. The rest is for Pods, which do not start faster."""
    analyses = {each["metadata"]["name"]: max(map(_count_seconds, each["spec"]["metrics"])) for each in templates}
    shortened = 0
    for step in rollout["spec"]["strategy"]["canary"].get("steps", ()):
        names = [template["templateName"] for template in step.get("analysis", {}).get("templates", ())]
        shortened += parse_seconds(step.get("pause", {}).get("duration", 0))
        shortened += max((analyses[name] for name in names), default=0)
    used = min(seconds, shortened * SPEEDUP)
    return used / SPEEDUP + seconds - used


def _count_seconds(metric: dict[str, Any]) -> int:
    intervals = int(metric.get("count", 1)) - 1
    return parse_seconds(metric.get("initialDelay", 0)) + intervals * parse_seconds(metric.get("interval", 0))
