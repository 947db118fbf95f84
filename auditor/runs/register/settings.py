"""The settings of the register in `auditor.yaml`."""

from auditor.analysis.extents import has_bounds
from auditor.config import Configuration
from auditor.model.configuration import ChangeSettings
from auditor.model.register import RegisterSettings
from auditor.policy.run_controls import DEFAULT_MAXIMUM_DAYS, WAIVER_CONTROL
from auditor.policy.waivers import lists_events
from auditor.readers.text.scalars import unquote


def register_settings(configuration: Configuration | None) -> RegisterSettings:
    """Return the settings for `build_register`. Without a configuration, return the defaults."""
    if configuration is None:
        return RegisterSettings()
    changes = configuration.changes or ChangeSettings()
    days = unquote(configuration.resolved.controls.parameters.get(WAIVER_CONTROL, {}).get("maximum_days"))
    return RegisterSettings(
        ticket=changes.ticket,
        standard=changes.standard,
        emergency=changes.emergency,
        waivers=[
            each for each in configuration.resolved.waivers if has_bounds(each) or lists_events(each, "operation")
        ],
        waiver_days=days if isinstance(days, int) else DEFAULT_MAXIMUM_DAYS,
        people=configuration.scope.people,
        machine_accounts=configuration.scope.machine_accounts,
        renamed=configuration.store.renamed if configuration.store is not None else {},
        services=configuration.scope.services,
        process=configuration.scope.process,
    )
