"""Connect the controls that have `replaces` in their METADATA with the built-in controls that they replace.

A replaced control still runs, but only to list its resources. If the replacement does not evaluate one of them,
`coverage` gives it an unknown result.
"""

from collections.abc import Mapping

from msgspec import UNSET
from msgspec.structs import replace

from auditor.errors import AnnotationError
from auditor.model.control import PEOPLE_CONTROL, PREREQUISITE_FAMILIES, Control, is_built_in
from auditor.policy.metadata.annotations import suggestion


def apply_replacements(controls: Mapping[str, Control]) -> dict[str, Control]:
    """Return the controls with `replaced_by`. Each replacement has the role of the controls that it replaces. Raises
    AnnotationError."""
    found = dict(controls)
    for control in (each for each in controls.values() if each.replaces):
        replaced = [_find_replaced(control, name, found) for name in dict.fromkeys(control.replaces or ())]
        found |= {each.id: replace(each, replaced_by=control.id) for each in replaced}
        found[control.id] = _inherit(control, replaced)
    return found


def _find_replaced(control: Control, name: str, controls: Mapping[str, Control]) -> Control:
    built_in = {key: each for each in controls.values() if is_built_in(each.id) for key in (each.id, *each.aliases)}
    other = built_in.get(name)
    if other is None:
        raise _error(control, f"`replaces` names `{name}`, which is not a built-in control{suggestion(name, built_in)}")
    if other.id == PEOPLE_CONTROL:
        raise _error(control, f"`{name}` cannot be replaced, because reports take the number of people from it.")
    if other.depends_on_results:
        raise _error(control, f"`{name}` cannot be replaced, because it evaluates the results of other controls.")
    if other.replaced_by:
        raise _error(control, f"`{other.replaced_by}` already replaces `{name}`. Remove it from one of the controls.")
    return other


def _inherit(control: Control, replaced: list[Control]) -> Control:
    """Return a control with the prerequisite, the essential parts and the clauses of those that it replaces."""
    numbers = {each.prerequisite for each in (control, *replaced) if each.prerequisite}
    if len(numbers) > 1:
        names = " and ".join(f"`{PREREQUISITE_FAMILIES[number]}`" for number in sorted(numbers))
        raise _error(control, f"A control belongs to one prerequisite, not to {names}. Write one control for each.")
    if control.depends_on_results:
        raise _error(control, "A control that reads `readiness` or `waiver` cannot replace another one.")
    parts = list(dict.fromkeys(part for each in (control, *replaced) for part in each.essential or ()))
    if parts and control.safeguard:
        raise _error(control, "A control that replaces an essential control cannot be a safeguard. Remove `safeguard`.")
    clauses: dict[str, list[str]] = {}
    for name, own in (entry for each in replaced for entry in each.frameworks.items()):
        clauses[name] = list(dict.fromkeys([*clauses.get(name, ()), *own]))
    is_inherited = bool(numbers) and control.safeguard is UNSET
    return replace(
        control,
        replaces=[each.id for each in replaced],
        prerequisite=min(numbers, default=None),
        essential=parts or UNSET,
        safeguard=not parts and all(each.safeguard for each in replaced) if is_inherited else control.safeguard,
        frameworks=control.frameworks or clauses,
    )


def _error(control: Control, message: str) -> AnnotationError:
    return AnnotationError(control.path, control.line, 0, "metadata", message)
