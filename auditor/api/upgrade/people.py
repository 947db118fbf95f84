"""Name the people whose waivers and confirmations accept nothing, because they are not in the organization."""

from collections import Counter

from auditor.model.evidence import Evidence
from auditor.policy.current_people import CurrentPeople
from auditor.reports.common.words import one_line
from auditor.words import plural

_HEADING = "The waivers and confirmations of a leaver or an unknown person accept nothing:"
_STEP = "Write the logins of two current people, or add `NAME: [LOGIN]` to `scope.people`. Then run this command again."


def describe_former_people(evidence: Evidence) -> list[str]:
    """Return a line for each such name, with a heading and the next step. Without such a name, return no lines."""
    people, configuration = CurrentPeople.of(evidence), evidence.configuration
    names: Counter[str] = Counter()
    for entry in (*configuration.waivers, *(configuration.confirmations or ())):
        if entry.expires >= evidence.as_of[:10]:  # the register checks an expired waiver by the people of its time
            names.update([entry.requested_by, entry.approved_by])
    lines = [
        f"  `{one_line(name)}` {fault}, for {plural(count, 'exception')}"
        for name, count in names.items()
        if name and (fault := people.check_name(name))
    ]
    return [_HEADING, *lines, _STEP] if lines else []
