"""Give an ID to each instance of a trust policy.

The configured folders alone determine the IDs, so that waivers and baselines do not depend on other files. If variable
files or outside module calls produce several instances of such a policy, the worst one has its ID.
"""

import re
from collections.abc import Iterator
from dataclasses import dataclass, replace
from itertools import product

import msgspec

from auditor.collectors.terraform.accepted import NOT_UNDERSTOOD
from auditor.collectors.terraform.formulas import EXACT
from auditor.collectors.terraform.issuers import GOCDNEXT
from auditor.model.facts.federation import FederationTrust
from auditor.model.gap import Gap
from auditor.model.ids import join_id
from auditor.model.record import group_by

_KEY = re.compile(r'\[(?:\d+|"(?:[^"\\]|\\.)*")\]')
_BROAD, _UNKNOWN, _EXACT = range(3)
_PURPOSES = ("production", "", "another")


@dataclass(frozen=True, slots=True)
class Entry:
    """A trust policy with its gaps. Its ID is `FILE#MODULE ADDRESS PART`, without spaces."""

    file: str
    module: str
    address: str
    part: str
    fact: FederationTrust
    gaps: list[Gap]
    variable_files: str = ""

    @property
    def identity(self) -> str:
        return join_id(self.file, f"{self.module}{self.address}{self.part}")

    def outputs(self, identity: str) -> Iterator[tuple[str, FederationTrust] | Gap]:
        """Yield the gaps and the fact with an ID."""
        yield from (msgspec.structs.replace(gap, path=identity) for gap in self.gaps)
        yield identity, msgspec.structs.replace(self.fact, variable_files=self.variable_files)

    def without_roles(self) -> Entry:
        """Return the entry without the fields that only connect it with jobs or name its input."""
        return replace(
            self, fact=msgspec.structs.replace(self.fact, roles=[], installations=[], accepts=[]), variable_files=""
        )


def merge_roles(entries: list[Entry]) -> Entry:
    """Return the first entry with the roles of all. An alternative that only some of them have may apply to each role."""
    trusts = [entry.fact for entry in entries]
    roles = list(dict.fromkeys(role for trust in trusts for role in trust.roles))
    common = [item for item in trusts[0].accepts if all(item in trust.accepts for trust in trusts)]
    others = {repr(item): [*item, NOT_UNDERSTOOD] for trust in trusts for item in trust.accepts if item not in common}
    installations = list({repr(item): item for trust in trusts for item in trust.installations}.values())
    fact = msgspec.structs.replace(trusts[0], roles=roles, installations=installations)
    return replace(entries[0], fact=msgspec.structs.replace(fact, accepts=[*common, *others.values()]))


def name_instances(instances: list[Entry], plain: list[Entry]) -> Iterator[tuple[str, Entry]]:
    """Yield each instance with its ID. `plain`: the entries that the configured folders alone produce."""
    known = {entry.identity for entry in plain}
    for base, group in group_by(instances, lambda entry: _find_base(entry, known)).items():
        ordered = sorted(group, key=lambda entry: (_rank(entry.fact), _PURPOSES.index(entry.fact.serves)))
        first, *others = map(merge_roles, group_by(ordered, _describe_effect).values())
        yield base, first
        for entry in others:
            is_unique = not entry.variable_files and entry.identity != base
            yield entry.identity if is_unique else f"{entry.identity}@{entry.variable_files or 'defaults'}", entry


def _find_base(entry: Entry, known: set[str]) -> str:
    """Return the known ID that an instance belongs to, or its own."""
    modules = (entry.module, _KEY.sub("", entry.module), "")
    names = product(modules, (entry.address, _KEY.sub("", entry.address)), (entry.part, ""))
    return next((name for parts in names if (name := join_id(entry.file, "".join(parts))) in known), entry.identity)


def _rank(trust: FederationTrust) -> int:
    if trust.pins is None:
        return _UNKNOWN
    needed = {"project", "ref", "pipeline"} if trust.product == GOCDNEXT else {"project", "ref"}
    exact = {pin.of for pin in trust.pins if pin.how in EXACT}
    return _EXACT if needed <= exact and all(pin.real for pin in trust.pins) else _BROAD


def _describe_effect(entry: Entry) -> str:
    """Return a text that is the same for instances which are reported as one."""
    trust, rank = entry.fact, _rank(entry.fact)
    return repr((trust.acts_as, trust.product, rank, (trust.pins, trust.accepts) if rank == _EXACT else None))
