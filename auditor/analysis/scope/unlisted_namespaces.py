"""Namespaces that auditor.yaml assigns to no stage, and the answers to a question about them."""

from collections.abc import Sequence

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary.stages import names_other_environment, names_preview
from auditor.model.configuration import Scope
from auditor.model.question import Answer
from auditor.readers.text.flow_style import flow_style


def is_other_stage(namespace: str, scope: Scope) -> bool:
    """Return whether auditor.yaml, or else the name, shows that a namespace is not production."""
    if matches_any(scope.production.namespaces, namespace):
        return False
    is_named = names_other_environment(namespace) or names_preview(namespace)
    return is_named or matches_any(scope.stage.namespaces, namespace)


def list_answers(namespaces: Sequence[str], scope: Scope) -> tuple[Answer, ...]:
    """Return the lines of auditor.yaml that add the namespaces to production, and to the other stages."""
    return tuple(
        Answer(
            type="declaration",
            text=f"If a namespace {condition}, add it to `scope.{stage}.namespaces` in auditor.yaml.",
            example=f"scope: {{{stage}: {{namespaces: {flow_style([*listed, *namespaces])}}}}}",
        )
        for condition, stage, listed in (
            ("is production", "production", scope.production.namespaces),
            ("is not production", "stage", scope.stage.namespaces),
        )
    )
