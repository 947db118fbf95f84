"""Select the remediation examples for the CI systems that the audited repositories use."""

from collections.abc import Collection, Iterable, Mapping

from auditor.model.control import with_named_examples
from auditor.model.place import Source
from auditor.model.report import AskedControl

CI_SYSTEMS = {"gocdnext": "gocdnext", "github_actions": "GitHub Actions"}
"""Collector -> CI system. Names of `remediation_examples` start with the name of the CI system."""


def used_ci_systems(sources: Iterable[Source]) -> set[str]:
    """Return the CI systems whose pipeline files were read."""
    return {CI_SYSTEMS[source.collector] for source in sources if source.collector in CI_SYSTEMS}


def select_examples(examples: Mapping[str, str], ci_systems: Collection[str]) -> dict[str, str]:
    """Return the examples for these CI systems, and those that do not depend on a CI system. Returns all examples if no
    CI system is known."""
    return {
        name: example
        for name, example in examples.items()
        if not ci_systems or _ci_system(name) == "" or _ci_system(name) in ci_systems
    }


def fix_for_source(control: AskedControl, source: Source | None) -> tuple[str, str]:
    """Return the remediation and the text to paste for a finding in a pipeline file. Returns ("", "") if the remediation
    of the control has no examples for other CI systems."""
    ci_system = CI_SYSTEMS.get(source.collector, "") if source else ""
    if not ci_system:
        return "", ""
    examples = select_examples(control.remediation_examples, [ci_system])
    if len(examples) == len(control.remediation_examples):
        return "", ""
    if len(examples) == 1:
        return control.remediation, next(iter(examples.values())).strip("\n")
    return with_named_examples(control.remediation, examples), ""


def _ci_system(name: str) -> str:
    """Return the CI system to which an example belongs, "" if there is none."""
    return next((ci_system for ci_system in CI_SYSTEMS.values() if f"{name} ".startswith(f"{ci_system} ")), "")
