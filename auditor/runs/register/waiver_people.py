"""Remove the waivers of leavers and unknown people from the settings of the register, as an audit does.

A bundle records the settings without these waivers. `auditor verify` therefore needs no list of people.
"""

from collections.abc import Callable
from functools import cache

from msgspec.structs import replace

from auditor.model.configuration import WaiverSpec
from auditor.model.evidence import Evidence
from auditor.model.register import RegisterSettings
from auditor.policy import waivers
from auditor.policy.current_people import CurrentPeople, PeopleFault
from auditor.reports.common.words import one_line
from auditor.runs.store import Store
from auditor.runs.store.origin import select_official

_HINT = "Write the logins of two current people, or add `NAME: [LOGIN]` to `scope.people`."


def with_valid_people(
    settings: RegisterSettings,
    store: Store,
    warn: Callable[[str, str], None] = lambda _message, _hint: None,
    audit: Callable[[], Evidence] | None = None,
) -> RegisterSettings:
    """Return the settings with the waivers whose people are valid according to the runs of a store. If it has none,
    `audit` reads the people. Raises StoreError."""
    if not settings.waivers:
        return settings
    pruned = store.pruned_months()
    stored = store.runs()
    runs = [run for run in select_official(stored) or stored if run.month not in pruned]

    def list_people(evidence: Evidence) -> CurrentPeople:
        # A name that was added to `scope.people` counts at once, like the waiver that needs it.
        scope = replace(evidence.scope, people=settings.people, machine_accounts=settings.machine_accounts)
        return CurrentPeople.of(replace(evidence, scope=scope))

    @cache
    def load_people(index: int) -> CurrentPeople:
        return list_people(store.evidence(runs[index]))

    if runs:
        latest = load_people(len(runs) - 1)
    else:
        latest = list_people(audit()) if audit else CurrentPeople()

    def find_fault(waiver: WaiverSpec) -> PeopleFault | None:
        fault = latest.find_fault(waiver)
        if not fault or not runs:
            return fault
        # An expired waiver keeps covering its past changes, also if one of its people has left since.
        until_expiry = [index for index, run in enumerate(runs) if run.as_of[:10] <= waiver.expires]
        return load_people(max(until_expiry, default=0)).find_fault(waiver)

    valid = []
    for waiver in settings.waivers:
        if fault := find_fault(waiver):
            warn(
                f"The waiver `{one_line(waivers.name(waiver))}` {fault}, so it accepts nothing in the register.", _HINT
            )
        else:
            valid.append(waiver)
    return replace(settings, waivers=valid)
