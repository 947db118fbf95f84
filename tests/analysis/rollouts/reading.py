"""Parse rollouts in the tests."""

from auditor.analysis import rollouts
from auditor.analysis.rollouts.evaluation import rollout_facts
from auditor.model.facts.rollouts import Analysis, Rollout
from auditor.model.gap import Gap
from auditor.model.place import At
from auditor.readers.text.yaml import parse


def items(text: str) -> list[rollouts.Item]:
    found = []
    for node in parse(text):
        group, _, _ = node.get("apiVersion").text.rpartition("/")
        kind, name = node.get("kind").text, node.get("metadata", "name").text
        namespace = node.get("metadata", "namespace")
        where = namespace.text if namespace is not None else "prod"
        found.append(
            rollouts.Item(
                group, kind, where, name, node, lambda n: At(source="s", line=n.line), f"c/{where}/{kind}/{name}"
            )
        )
    return found


def read(text: str) -> tuple[dict[str, object], list[Gap]]:
    facts, gaps = {}, []
    for item in rollout_facts(items(text)):
        if isinstance(item, Gap):
            gaps.append(item)
        else:
            facts[item[0]] = item[1]
    return facts, gaps


def rollout(text: str) -> Rollout:
    return next(fact for fact in read(text)[0].values() if isinstance(fact, Rollout))


def analysis(text: str) -> Analysis:
    return next(fact for fact in read(text)[0].values() if isinstance(fact, Analysis))
