"""Who could change production in the period: the access list, its changes, the reviews and the leavers.

Everything is derived from the stored reports, so that `auditor verify` gets the same tables.
"""
