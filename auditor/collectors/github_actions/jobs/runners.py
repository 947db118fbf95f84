"""Determine the runners of a job."""

import itertools
import re
from collections.abc import Iterable, Iterator

from auditor.collectors.github_actions.values.lookup import Lookup
from auditor.model.facts.inputs import Input
from auditor.readers.text.located import Text

MAX_RUNNERS = 256
"""GitHub runs at most this many jobs for a matrix."""
_HOSTED = re.compile(r"(?:ubuntu|windows|macos)-[\w.-]+|(?:blacksmith|depot|buildjet|namespace|warp)-.*")
_MACHINE_TYPE = re.compile(r"(?i)\$|codebuild|\d.?(?:core|v?cpu)|large|medium|runs-on|small|ubicloud|ubuntu")
"""An expression, or a label that describes a pool of machines for builds."""
_STANDARD = re.compile(
    r"(?i)(?:ubuntu|windows|macos)-(?:latest|slim|\d[\d.]*)(?:-(?:arm|intel|vs\d+))?|macos-(?:latest|\d+)-x?large"
)
_CMDLET = re.compile(r"(?>\s*#.*\n)*+\s*(?:\$\w+ = )?[A-Z][a-z]+-[A-Z][a-z]\w*\s")
"""The start of a script that only PowerShell can run. Later lines can be a script for another machine."""


def is_hosted(label: str) -> bool:
    """Return whether GitHub or a provider creates the machine with this label for each job."""
    return _HOSTED.fullmatch(label.lower()) is not None


def runs_on_windows(lookup: Lookup) -> bool:
    """Return whether a job runs on Windows. If no label names a system, a cmdlet in the default shell shows this."""
    job = lookup.node.job
    labels = " ".join([lookup.fill(text.text) for text in job.runs_on]).lower()
    if "ubuntu" in labels or "windows" in labels or "linux" in labels or "macos" in labels or job.shell:
        return "windows" in labels
    return any(_CMDLET.match(step.run.text) for step in job.steps if step.run and not (step.shell or step.condition))


def has_own_runner(lookup: Lookup) -> bool:
    """Return whether a job runs on a machine of the organization. Its label need not be `self-hosted`."""
    labels = [lookup.fill(text.text) for text in lookup.node.job.runs_on]
    has_own_name = bool(labels) and not any(is_hosted(label) or _MACHINE_TYPE.search(label) for label in labels)
    return has_own_name or any("self-hosted" in label for label in labels)


def list_runners(lookups: Iterable[Lookup]) -> list[tuple[str, ...]]:
    """Return the labels of each runner that the variants of a job can select."""
    runners: list[tuple[str, ...]] = []
    for lookup in lookups:
        job = lookup.node.job
        choices = [_list_labels(text, lookup, "group:" if text == job.runner_group else "") for text in job.runs_on]
        selected = itertools.islice(itertools.product(*choices), MAX_RUNNERS)
        runners += [tuple(label for labels in choice for label in labels) for choice in selected]
    return [labels for labels in dict.fromkeys(runners) if labels]


def _list_labels(text: Text, lookup: Lookup, prefix: str) -> list[list[str]]:
    """Return the alternatives for an entry of `runs-on`. An unknown one is the expression."""
    alternatives = []
    for option in lookup.value_of(text).options:
        labels = option if isinstance(option, list) else [option]
        known = [prefix + label for label in labels if isinstance(label, str)]
        alternatives.append(known if len(known) == len(labels) else [prefix + lookup.fill(text.text)])
    return alternatives


def list_runner_inputs(runners: Iterable[tuple[str, ...]], lookup: Lookup) -> Iterator[Input]:
    """Yield the runners other than the standard ones of GitHub, which are new for each job."""
    for labels in runners:
        if not all(map(_STANDARD.fullmatch, labels)):
            yield Input(type="runner", name=", ".join(labels), origin="runner", at=lookup.node.job.runs_on[0].at)
