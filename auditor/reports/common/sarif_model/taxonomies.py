"""Compliance frameworks as taxonomies in SARIF. Rules are always `relevant` to a clause; no relationship claims that a
clause is met."""

import sarif_om

from auditor.model.framework import Framework
from auditor.model.report import Report


def taxonomies(report: Report) -> list[sarif_om.ToolComponent]:
    """Return a taxonomy for each framework edition in the report, sorted by ID."""
    return [_taxonomy(key, framework) for key, framework in sorted(report.frameworks.items())]


def _taxonomy(key: str, framework: Framework) -> sarif_om.ToolComponent:
    """Return a framework with its clauses."""
    return sarif_om.ToolComponent(
        name=key,
        full_name=framework.title,
        version=framework.edition,
        information_uri=framework.url,
        short_description=sarif_om.MultiformatMessageString(
            text=f"{framework.title}, {framework.edition}: clauses, summarized by auditor"
        ),
        taxa=[
            sarif_om.ReportingDescriptor(id=name, short_description=sarif_om.MultiformatMessageString(text=clause.text))
            for name, clause in framework.clauses.items()
        ],
    )


def taxonomy_references(report: Report) -> list[sarif_om.ToolComponentReference]:
    return [
        sarif_om.ToolComponentReference(name=key, index=index) for index, key in enumerate(sorted(report.frameworks))
    ]


def relate(report: Report, rules: list[sarif_om.ReportingDescriptor]) -> None:
    """Add the related clauses to each rule."""
    numbers = {key: index for index, key in enumerate(sorted(report.frameworks))}
    for rule in rules:
        control = report.controls[rule.id]
        relationships = []
        for key, names in control.frameworks.items():
            if key not in numbers:
                continue
            clauses = report.frameworks[key].clauses
            component = sarif_om.ToolComponentReference(name=key, index=numbers[key])
            for name in (name for name in names if name in clauses):
                relation = clauses[name].families.get(control.family, "evidence_for")
                relationships.append(_relationship(name, list(clauses).index(name), component, relation))
        rule.relationships = relationships or None


def _relationship(
    clause: str, index: int, component: sarif_om.ToolComponentReference, relation: str
) -> sarif_om.ReportingDescriptorRelationship:
    return sarif_om.ReportingDescriptorRelationship(
        target=sarif_om.ReportingDescriptorReference(id=clause, index=index, tool_component=component),
        kinds=["relevant"],
        description=sarif_om.Message(text=f"evidence relevant to {clause} ({relation.replace('_', ' ')})"),
        properties={"relationship": relation},
    )
