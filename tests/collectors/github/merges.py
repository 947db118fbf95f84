"""Read the merged changes of a repository."""

PAY, SHOP = "my-org/pay", "my-org/shop"


def of(evidence, repository=PAY):
    """Return the changes of a repository in the order in which they entered."""
    return sorted(
        (change for name, change in evidence.change.items() if name.startswith(repository)),
        key=lambda change: (change.when, change.number),
    )


def counts(change):
    return any(approval.independent and approval.current for approval in change.approvals)
