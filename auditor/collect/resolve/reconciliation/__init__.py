"""Give a ✓ only for what was accounted for.

The collectors list the items in manifests and charts with `analysis/reconciliation`, and `jobs` those in pipelines.
`accounting` finds the items that a control evaluates. Each other item stays in the evidence, and `questions` gives it
a gap. Results that would pass are then unknown, and findings stay.
"""

from collections.abc import Mapping, Sequence
from typing import Any

from msgspec.structs import replace

from auditor.collect.resolve.reconciliation.accounting import Accounts
from auditor.collect.resolve.reconciliation.jobs import list_changed_workloads, list_job_items
from auditor.collect.resolve.reconciliation.proofs import build_script_topic, list_proof_items
from auditor.collect.resolve.reconciliation.questions import list_gaps
from auditor.model.configuration import Scope
from auditor.model.facts.reconciliation import Unaccounted
from auditor.model.gap import Gap


def reconcile(
    facts: Mapping[str, Mapping[str, Any]], gaps: Sequence[Gap], scope: Scope
) -> tuple[dict[str, Unaccounted], list[Gap]]:
    """Return the items that no control evaluates, and their gaps."""
    found = dict(list_job_items(facts["job"], scope, has_migrations=bool(facts["migration"])))
    added = [gap for name, item in found.items() for gap in list_gaps(name, item, facts)]
    for name, item in list_proof_items(facts["job"]):
        found[name] = item
        for gap in list_gaps(name, item, facts):
            added.append(replace(gap, topic=build_script_topic(item, gaps)) if item.rule == "script" else gap)
    if not (facts["unaccounted"] or facts["rollout"]):
        return found, added
    from auditor.collect.resolve.reconciliation.shapes import Shapes

    accounts, shapes = Accounts(facts, gaps, scope), Shapes(facts, scope)
    asked = list(shapes.list_queries())
    for name, item in (*facts["unaccounted"].items(), *list_changed_workloads(facts["job"], scope)):
        if item.rule == "bypass":
            asked += shapes.list_bypassed(item)
        elif item.rule in ("setting", "client", "volume"):
            asked.append((name, item, shapes.list_gaps(name, item)))
        elif not accounts.covers(item):
            asked.append((name, item, list(list_gaps(name, item, facts, accounts.find_cause(item)))))
    found |= {name: item for name, item, own in asked if own}
    added += [gap for _, _, own in asked for gap in own]
    return found, added
