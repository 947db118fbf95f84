"""Name the proven paths to production that need too few people, so that waivers and baselines can list them.

A name contains no line, sentence or example person. It contains the pipeline and not the job, because one path stands for
all jobs of a pipeline that are reached in the same way.
"""

import re
from collections import Counter
from collections.abc import Iterable, Iterator, Sequence

from auditor.analysis.extents import HIDDEN_MODE, PART, Extent, exceeds
from auditor.model.evidence import Evidence
from auditor.model.facts.hosting import Way
from auditor.model.facts.services import OUTSIDER, ProductionPath
from auditor.model.ids import repository_of_branch

_LABEL = re.compile(r" \([^()]*\)")
"""Matches the events of a workflow, or the leg of a matrix."""
_WORKFLOW = re.compile(r"([^/]+\.ya?ml)(?:\?.*)?$")
_PIPELINE = re.compile(r"(^| to )pipeline ([^\s/:]+)")
"""Matches what `_name_target` returns for a pipeline."""
_NO_REVIEW = frozenset({"checks", "linear history", "no force push", "no deletion"})
"""Requirements of a branch that need no second person."""
_BYPASS = "bypass by "
_ALL_WRITERS = frozenset({"role write", "workflows"})
_MODES: dict[Way, tuple[str, ...]] = {
    "pull requests": ("pull requests",),
    "always": ("pull requests", "always"),
    "unseen": ("pull requests", "always", HIDDEN_MODE),
}
"""Each mode includes the weaker ones, so that a change to a weaker mode adds no item."""


def name_paths(identity: str, evidence: Evidence, minimum: int) -> list[str]:
    """Return the items of a service that needs fewer than `minimum` people."""
    service = evidence.service[identity]
    entries = Counter(_name_entry(path, evidence) for path in service.open_paths)
    items = {name + f" ({number + 1})" * bool(number) for name, count in entries.items() for number in range(count)}
    paths = [path for path in service.paths if 0 < path.most < minimum and path not in service.open_paths]
    if service.declared_bypass:
        paths = _without_keys(paths)
    for path in paths:
        target = _name_target(path)
        items |= {f"{target}: {people} people" for people in range(max(path.most, 2), minimum)}
        items |= set(_name_ways(target, path, identity, evidence) if path.most == 1 else ())
    return sorted(items)


def _without_keys(paths: list[ProductionPath]) -> list[ProductionPath]:
    """Return the paths of declared bypasses without those that use a key, if others remain. A waiver for a bypass
    also accepts the keys that it reveals, and tokens that read less list other paths for them."""
    return [path for path in paths if path.actor != "machine" or path.entry == "bypass"] or paths


def _name_target(path: ProductionPath) -> str:
    """Return what a path reaches, and the input through which it does so."""
    if path.type in {"cluster", "CI server"} or path.other_system:
        return f"{'system' if path.other_system else path.type} {path.name}"
    target = f"pipeline {_LABEL.sub('', path.name).partition('/')[0]}"
    names = [_LABEL.sub("", name).partition("@")[0] or name for name in (path.input or "").split("`")[1::2]]
    return f"{target} through {', '.join(names) or 'an input'}" if path.input else target


def list_pipelines(items: Iterable[str]) -> set[str]:
    """Return the pipelines that these items reach."""
    return {match[2] for item in items for match in _PIPELINE.finditer(item)}


def rename_pipeline(item: str, former: str, name: str) -> str:
    """Return an item that reaches the pipeline `name` instead of `former`."""
    return _PIPELINE.sub(lambda match: f"{match[1]}pipeline {name}" if match[2] == former else match[0], item)


def _name_entry(path: ProductionPath, evidence: Evidence) -> str:
    """Return the name of a path for outsiders."""
    source = evidence.sources.get(path.steps[0].at.source) if path.steps else None
    file = _WORKFLOW.search(source.uri) if source else None
    return f"{OUTSIDER}{f'from {file[1]} ' if file else ''}to {_name_target(path)}"


def _name_ways(target: str, path: ProductionPath, service: str, evidence: Evidence) -> Iterator[str]:
    """Yield how one person reaches a target. If any writer can, the name includes all other ways."""
    bypasses = [
        each
        for each in (evidence.bypass.values() if path.entry == "bypass" else ())
        if repository_of_branch(each.target) == service and not _NO_REVIEW.issuperset(each.lets_off)
    ]
    # In a small team, every writer can happen to be one of the actors.
    needs_more_access = bypasses and not path.actor and _ALL_WRITERS.isdisjoint(each.actor for each in bypasses)
    if path.alone and path.alone.any_writer and not needs_more_access:
        yield target
        return
    yield f"{target}: {path.entry or 'direct'}{f' ({path.actor})' if path.actor else ''}"
    for bypass in bypasses:
        yield from (f"{target}: {_BYPASS}{bypass.actor}: {mode}" for mode in _MODES[bypass.way])


def accepts_bypass(items: Sequence[str], actor: str, way: Way) -> bool:
    """Return whether these items accept a bypass for each target for which they name bypasses."""
    targets = {item.partition(PART)[0] for item in items if list_bypass_actors([item])}
    needed = frozenset(f"{target}: {_BYPASS}{actor}: {mode}" for target in targets for mode in _MODES[way])
    return not exceeds(Extent(needed), Extent(frozenset(items)))


def list_bypass_actors(items: Iterable[str]) -> set[str]:
    """Return the actors whose bypasses these items name."""
    return {part.removeprefix(_BYPASS) for item in items for part in item.split(PART) if part.startswith(_BYPASS)}
