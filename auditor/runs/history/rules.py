"""Find the changes of waivers, the baseline and the settings for the exit code."""

from collections.abc import Iterator

import msgspec

from auditor.model.history import Redefined, Seen
from auditor.model.report import WaiverLine
from auditor.policy import waivers
from auditor.runs.history.reading import Reader, RunEntry

type _Settings = dict[tuple[str, str], str]
"""Type and name of a setting -> its value."""
_MEMBERS = ("fail_on", "fail_for", "allow_unknown", "known", "waivers")


class SettingChanges:
    """Compares the settings of each run with those of the previous one."""

    def __init__(self, reader: Reader) -> None:
        self._reader = reader
        self._members: list[bytes] = []
        self._settings: _Settings = {}

    def add_run(self, entry: RunEntry, run: Seen) -> Iterator[Redefined]:
        """Yield the changes in a run."""
        members = [self._reader.member(entry, name) for name in _MEMBERS]
        if members == self._members:
            return
        before, is_first = self._settings, not self._members
        self._members, self._settings = members, _decode_settings(*members)
        for what, name in sorted({*before, *self._settings}) if not is_first else ():
            old, new = before.get((what, name), ""), self._settings.get((what, name), "")
            if old != new:
                yield Redefined(
                    what="waiver" if what == "waiver" else "setting", name=name, before=old, after=new, run=run
                )


def _decode_settings(
    fail_on: bytes, fail_for: bytes, allow_unknown: bytes, known: bytes, waiver_lines: bytes
) -> _Settings:
    settings = {
        ("setting", "fail_on"): msgspec.json.decode(fail_on) or "high",
        ("setting", "fail_for"): msgspec.json.decode(fail_for) or "problems",
        ("setting", "allow_unknown"): ", ".join(msgspec.json.decode(allow_unknown) or ()),
        ("setting", "number of findings in the baseline"): str(len(msgspec.json.decode(known) or ())),
    }
    for waiver in msgspec.json.decode(waiver_lines, type=list[WaiverLine]):
        settings["waiver", waivers.name(waiver)] = waiver.expires or "no date"
    return settings
