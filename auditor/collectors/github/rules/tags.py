"""Read who can create, move and delete release tags. GitHub does not return which rulesets apply to a tag, so their
conditions are evaluated here."""

from collections.abc import Iterator
from typing import Any

from auditor.collectors.github.accounts.people import bypass_facts
from auditor.collectors.github.repository import GithubRepository, Item, build_gaps
from auditor.collectors.github.rules import bypass_lists, rulesets
from auditor.collectors.github.rules.rule_types import AppliedRule
from auditor.collectors.github.settings import release_tags
from auditor.model.facts.hosting import TagBypass, TagRule
from auditor.model.ids import join_id
from auditor.readers.http.errors import RequestError
from auditor.readers.text.ref_patterns import matches

_BLOCKS = {"creation": "blocks_creation", "update": "blocks_update", "deletion": "blocks_deletion"}
_REQUIREMENTS = {"creation": "no new tags", "update": "no moved tags", "deletion": "no deleted tags"}
KINDS = ("tag_rule", "tag_bypass")


def read(repository: GithubRepository) -> Iterator[Item]:
    """Yield the rulesets for release tags and their bypasses. Raises RequestError."""
    active = rulesets.list_active(repository, "tag")
    tags = release_tags(repository) if active else []
    applied_rules: list[AppliedRule] = []
    for number in active:
        try:
            applied_rules += _build_rule(repository, number, tags)
        except RequestError as error:
            yield from build_gaps(KINDS, repository.name, error)
    yield from ((applied_rule.identity, applied_rule.rule) for applied_rule in applied_rules)
    yield from bypass_facts(repository, repository.name, join_id(repository.name, "tags/"), applied_rules, TagBypass)


def _build_rule(repository: GithubRepository, identity: int, tags: list[str]) -> Iterator[AppliedRule]:
    detail = rulesets.read_ruleset(repository, identity)
    conditions = rulesets.read_condition(detail)
    covered = [tag for tag in tags if covers(conditions, f"refs/tags/{tag}")]
    if not covered:
        return
    name, bypass_actors, doubt, _ = bypass_lists.read(repository, identity, detail)
    kinds = {str(rule.get("type")) for rule in detail.value.get("rules") or []}
    blocks = {field: kind in kinds for kind, field in _BLOCKS.items()}
    rule = TagRule(at=detail.at("rules"), origin="live", repository=repository.name, name=name, tags=covered, **blocks)
    requirements = frozenset((_REQUIREMENTS[kind], tag) for kind in kinds & _REQUIREMENTS.keys() for tag in covered)
    yield AppliedRule(join_id(repository.name, f"tags/{identity}"), rule, requirements, bypass_actors, doubt)


def covers(condition: dict[str, Any], ref: str) -> bool:
    """Return whether the condition `ref_name` includes a full ref. Excluded refs never match. An empty `include` means
    all others, and two empty lists mean none."""
    include, exclude = ([str(pattern_) for pattern_ in condition.get(key) or []] for key in ("include", "exclude"))

    def matches_any(patterns: list[str]) -> bool:
        return any(pattern == "~ALL" or matches(pattern, ref) for pattern in patterns)

    return (matches_any(include) if include else bool(exclude)) and not matches_any(exclude)
