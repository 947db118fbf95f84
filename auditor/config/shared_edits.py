"""Write and change single waivers and confirmations, also inside the entries that several of them share.

An index counts the waivers or confirmations as `shared_entries.py` expands them, not the entries of the file.
"""

import contextlib
from collections.abc import Collection, Iterable, Mapping, Sequence
from pathlib import Path
from typing import Any

import yaml
from msgspec import UNSET
from msgspec.structs import replace

from auditor.config import editing
from auditor.config.baseline import quote, render_extent
from auditor.config.shared_entries import APPROVAL_KEYS, FORMS
from auditor.model.configuration import ConfirmationSpec, WaivedFinding, WaiverSpec
from auditor.model.record import group_by
from auditor.readers.text.encoding import decode_text

_WAIVERS = "waivers"
_WIDTH = 200
"""Characters after which a line continues on the next one. Evidence quotes only the first 400 of each line."""


def render_shared(key: str, approval: WaiverSpec | ConfirmationSpec, members: Iterable[str]) -> str:
    """Return an entry of `key` with one approval for these mappings in flow style."""
    lines = "".join("      - " + member.replace("\n", "\n        ") + "\n" for member in members)
    return f"  - {_render_approval(approval).lstrip()}    {FORMS[key].inner}:\n{lines}"


def render_statement(entry: ConfirmationSpec, text: str) -> str:
    """Return a confirmation without its approval, in flow style. `text`: what its question does not show."""
    parts = [f"question: {quote(entry.question)}", f'fingerprint: "{entry.fingerprint}"']
    if entry.bypass_actors:
        parts += _enclose("bypass_actors: {", [f"{quote(it)}: {way}" for it, way in entry.bypass_actors.items()], "}")
    return _wrap([*parts, *[f"text: {quote(text)}"] * bool(text)], 360)


def render_waiver_entry(waivers: Sequence[WaiverSpec], approval: WaiverSpec) -> str:
    """Return one entry of `waivers` that accepts what these waivers name, with this approval."""
    if len(waivers) > 1 or not waivers[0].subject or waivers[0].authors or waivers[0].approvers:
        return render_shared(_WAIVERS, approval, map(_render_finding, waivers))
    [waiver] = waivers
    head = f"  - control: {waiver.control}\n    subject: {quote(waiver.subject)}\n"
    return head + _render_bounds(waiver) + _render_approval(approval)


def _render_bounds(waiver: WaiverSpec) -> str:
    inline = f"    items: [{', '.join(map(quote, waiver.items or ()))}]"
    is_short = bool(waiver.items) and len(inline) <= _WIDTH
    lines = [inline, *render_extent(replace(waiver, items=UNSET))] if is_short else render_extent(waiver)
    return "".join(f"{line}\n" for line in lines)


def _render_approval(approval: WaiverSpec | ConfirmationSpec) -> str:
    texts = {key: getattr(approval, key) for key in APPROVAL_KEYS}
    return "".join(f"    {key}: {_render_value(key, text) if text else 'TODO'}\n" for key, text in texts.items())


def _render_value(key: str, value: str | float) -> str:
    if isinstance(value, str):
        return value if key in {"control", "expires"} else quote(value)
    return str(value).removesuffix(".0")


def _render_finding(waiver: WaiverSpec) -> str:
    parts: list[str] = []
    for key in WaivedFinding.__struct_fields__:
        value = getattr(waiver, key)
        if isinstance(value, list):
            parts += _enclose(f"{key}: [", list(map(quote, value)), "]") if value or key == "items" else ()
        elif value not in {UNSET, ""}:
            parts.append(f"{key}: {_render_value(key, value)}")
    return _wrap(parts, _WIDTH)


def _enclose(start: str, items: list[str], end: str) -> list[str]:
    """Return a collection in flow style, as one part if it is short, or else as one for each item."""
    if len(whole := start + ", ".join(items) + end) <= _WIDTH or len(items) == 1:
        return [whole]
    return [start + items[0], *items[1:-1], items[-1] + end]


def _wrap(parts: Sequence[str], width: int) -> str:
    lines = ["{" + parts[0]]
    for part in parts[1:]:
        if len(lines[-1]) + len(part) > width:
            lines[-1:] = [f"{lines[-1]},", f" {part}"]
        else:
            lines[-1] += f", {part}"
    return "\n".join(lines) + "}"


class _Positions:
    """Where each waiver or confirmation is: the index of its entry, and its index in a shared entry or None."""

    def __init__(self, data: bytes, key: str) -> None:
        self.all: list[tuple[int, int | None]] = []
        with contextlib.suppress(yaml.YAMLError, ValueError):  # the edit then reports the layout
            values = editing.load_values(decode_text(data).text) or {}
            for index, entry in enumerate(values.get(key) or ()):
                if isinstance(entry, dict) and "<<" in entry and entry.keys().isdisjoint(FORMS[key]):
                    break  # an anchor can contain several, so the later positions are unknown
                members = entry.get(FORMS[key].inner) if isinstance(entry, dict) else None
                self.all += [(index, number) for number in range(len(members))] if members else [(index, None)]

    def divide(self, path: Path, key: str, indexes: Collection[int]) -> tuple[set[int], dict[tuple[int, int], int]]:
        """Return the entries that consist only of these indexes, and the position of each other one -> its index."""
        if any(index >= len(self.all) for index in indexes):
            raise editing.refuse_layout(path, key)
        selected = set(indexes)
        others = {entry for index, (entry, _) in enumerate(self.all) if index not in selected}
        positions = {self.all[index]: index for index in sorted(selected)}
        partial = {(entry, number or 0): index for (entry, number), index in positions.items() if entry in others}
        return {entry for entry, _ in positions} - others, partial


def replace_acceptances(
    path: Path, data: bytes, key: str, removed: Collection[int], entries: str, *, in_place: bool = False
) -> bytes:
    """Return the content of a file with new entries in `key`, and without the indexes in `removed`. An entry that loses
    all its lines is removed. `in_place`: put the new entries there, not at the end. Raises ConfigurationError."""
    whole, partial = _Positions(data, key).divide(path, key, removed)
    if partial:
        data = editing.replace_members(path, data, key, FORMS[key].inner, dict.fromkeys(partial, ""))
    changes = dict.fromkeys(whole, "") | {min(whole): entries} if in_place and whole else {}
    replaced = editing.replace_entries(data, key, changes, None) if changes else b""
    return replaced or editing.extend_list(path, data, key, entries, whole)


def renew_entries(path: Path, data: bytes, waivers: Mapping[int, WaiverSpec], approval: Mapping[str, Any]) -> bytes:
    """Return the content of a file in which these waivers have other values of their approval. If only some waivers
    of an entry are renewed, they move to a new entry. Raises ConfigurationError."""
    whole, partial = _Positions(data, _WAIVERS).divide(path, _WAIVERS, waivers)
    values = {key: _render_value(key, text) for key, text in approval.items()}
    data = editing.set_values(path, data, _WAIVERS, "", {(entry, None): values for entry in whole})
    moved = group_by((replace(waivers[index], **approval) for index in partial.values()), lambda each: each.reason)
    entries = "".join(render_waiver_entry(same, same[0]) for same in moved.values())
    return replace_acceptances(path, data, _WAIVERS, partial.values(), entries) if entries else data


def rename_entry(path: Path, data: bytes, index: int, old: WaiverSpec, new: WaiverSpec) -> bytes:
    """Return the content of a file in which a waiver has the control and the resources of `new`. Raises
    ConfigurationError."""
    positions = _Positions(data, _WAIVERS)
    positions.divide(path, _WAIVERS, [index])
    entry, number = positions.all[index]
    if number is not None:
        members = {(entry, number): _render_finding(new)}
        return editing.replace_members(path, data, _WAIVERS, FORMS[_WAIVERS].inner, members)
    if new.subjects != old.subjects:
        data = editing.extend_entries(
            path, data, _WAIVERS, {entry: f"subjects: [{', '.join(map(quote, new.subjects))}]\n"}
        )
    keys = [key for key in ("control", "subject") if getattr(new, key) != getattr(old, key)]
    values = {key: _render_value(key, getattr(new, key)) for key in keys}
    return editing.set_values(path, data, _WAIVERS, "", {(entry, None): values})


def rename_confirmations(path: Path, data: bytes, changes: Mapping[int, tuple[str, str]]) -> bytes:
    """Return the content of a file in which these confirmations have another question and fingerprint. Raises
    ConfigurationError."""
    key = "confirmations"
    positions = _Positions(data, key)
    positions.divide(path, key, changes)
    values = {
        positions.all[index]: {"question": quote(question), "fingerprint": f'"{fingerprint}"'}
        for index, (question, fingerprint) in changes.items()
    }
    return editing.set_values(path, data, key, FORMS[key].inner, values)


def narrow_entries(
    path: Path, data: bytes, waivers: Mapping[int, WaiverSpec], bounds: Mapping[int, Mapping[str, Any]]
) -> bytes:
    """Return the content of a file in which these waivers have `bounds` instead of their `items` and `count`. Raises
    ConfigurationError."""
    positions = _Positions(data, _WAIVERS)
    positions.divide(path, _WAIVERS, waivers)
    single, members = {}, {}
    for index, waiver in waivers.items():
        entry, number = positions.all[index]
        if number is None:
            single[entry] = _render_bounds(WaiverSpec(control="", **bounds[index]))
        else:
            members[entry, number] = _render_finding(
                replace(replace(waiver, items=UNSET, count=UNSET), **bounds[index])
            )
    data = editing.extend_entries(path, data, _WAIVERS, single, ("items", "count"))
    return editing.replace_members(path, data, _WAIVERS, FORMS[_WAIVERS].inner, members) if members else data
