"""Derive the facts about access reviews and leavers. They compare this run with stored runs.

`reviews` checks the files in `access-reviews` and who decided, and `removals` follows what they order.
`leavers` follows the people who have left, and `secrets` finds what they could read. `snapshots` looks up the accounts of
a person in one run.
"""

from collections.abc import Iterator

from auditor.collect.access.leavers import describe_leavers, is_list_unread
from auditor.collect.access.removals import describe_removals
from auditor.collect.access.reviews import read_reviews
from auditor.collect.access.snapshots import Snapshot, StoredRuns
from auditor.collect.runner import EvidenceBuilder
from auditor.config import Configuration
from auditor.evidence.context import CollectContext
from auditor.evidence.redaction import without_secrets
from auditor.model.access import AccessRecord
from auditor.model.gap import Gap
from auditor.model.record import Fact


def add_facts(
    configuration: Configuration, context: CollectContext, gathered: EvidenceBuilder, stored: StoredRuns | None
) -> None:
    """Add the reviews, removals and leavers. `stored` is None for a command that does not use the run store."""
    facts = gathered.facts
    record = AccessRecord(
        accounts=dict(facts["access_account"].items()),
        groups=dict(facts["account_group"].items()),
        services=dict(facts["service_access"].items()),
    )
    current = Snapshot(record, context.as_of, [gap.path for gap in gathered.gaps if gap.kind == "service"])
    runs = stored or StoredRuns(error="This command does not read the run store.", is_optional=True)

    def describe() -> Iterator[tuple[str, Fact] | Gap]:
        items = [*describe_leavers(configuration, context, gathered, current, runs)] if configuration.leavers else []
        if configuration.has_reviews():
            leavers = [item[1] for item in items if not isinstance(item, Gap)]
            unread = next((item for item in items if isinstance(item, Gap) and is_list_unread(item)), None)
            reviews, gaps = read_reviews(context, runs, leavers, unread)
            yield from reviews.items()
            yield from gaps
            yield from describe_removals(reviews, current, runs, configuration.resolved.renamed or {})
        yield from items

    gathered.replace_facts(
        [without_secrets(item) if isinstance(item, Gap) else (item[0], without_secrets(item[1])) for item in describe()]
    )
