"""Find the freezes that a deployment violated.

gocdnext holds a job only if its environment has exactly the name of the freeze. A deployment can therefore start during
a freeze if its job has no `deploy` marker or the freeze has another name, or while the freeze is briefly lifted.
"""

import contextlib
from collections.abc import Iterator
from datetime import datetime, timedelta
from itertools import pairwise

from msgspec import Struct

from auditor.analysis.scope.declared import matches_any
from auditor.analysis.vocabulary.stages import names_production
from auditor.collectors.gocdnext.server.admin import MISSING_EVENTS_HINT
from auditor.collectors.gocdnext.server.deployments.finding import Finder, PastDeployment
from auditor.collectors.gocdnext.server.deployments.texts import moment, time_of_day
from auditor.collectors.gocdnext.server.missing import Missing, Once
from auditor.collectors.gocdnext.server.records import Event
from auditor.model.place import At
from auditor.model.record import Remark
from auditor.readers.text.times import parse_time

MAX_PAUSE = timedelta(hours=3)
"""A freeze that is set again within this time was only lifted for the deployments in between."""


class _Freeze(Struct):
    name: str
    start: datetime
    location: At
    end: datetime | None = None
    """None if it has not ended, or if its end is missing."""
    is_end_missing: bool = False


class Freezes:
    """The freezes of a project."""

    def __init__(self, finder: Finder) -> None:
        self._finder, self._server = finder, finder.project.server
        self._all = Once(self._read)
        self._environments = Once(finder.known_environments)

    def _read(self) -> list[_Freeze]:
        end = self._server.admin.source().end
        events = self._server.admin.log(end, end).find(
            self._finder.project.id, "environment.freeze", "environment.unfreeze"
        )
        freezes: list[_Freeze] = []
        active: dict[str, _Freeze] = {}
        for event in events:
            name = event.detail("name")
            if event.action == "environment.freeze":
                if name in active:
                    active[name].is_end_missing = True
                active[name] = _Freeze(name, event.when, event.location)
                freezes.append(active[name])
            elif name in active:
                active.pop(name).end = event.when
            else:
                freezes.append(_Freeze(name, self._earlier_start(event), event.location, event.when))
        current = {freeze.name: freeze for freeze in self._current()}
        for name, freeze in active.items():
            is_same = name in current and current[name].start <= freeze.start + timedelta(minutes=1)
            freeze.is_end_missing = not is_same
            if is_same:
                del current[name]
        return sorted([*freezes, *current.values()], key=lambda freeze: freeze.start)

    def _earlier_start(self, unfreeze: Event) -> datetime:
        """Return the start of a freeze that began before the audit log."""
        with contextlib.suppress(ValueError):
            return parse_time(unfreeze.detail("was_frozen_at"))
        reason = "The audit log does not show when a freeze began."
        raise Missing(reason, "", unfreeze.location.source, code="freeze.unknown-start")

    def _current(self) -> list[_Freeze]:
        frozen = [environment for environment in self._finder.environments() if environment.frozen]
        return [_Freeze(entry.name, entry.frozen_at, entry.location) for entry in frozen if entry.frozen_at is not None]

    def violated_by(self, deployment: PastDeployment) -> list[Remark]:
        """Return the freezes that a deployment violated. Raises Missing."""
        self._server.admin.log(deployment.when, deployment.times[-1])
        freezes = [freeze for freeze in self._all() if self._applies(freeze.name, deployment)]
        violations = {
            remark.message: remark for time in deployment.times for remark in _violations(freezes, time, deployment)
        }
        for freeze in () if violations else freezes:
            if freeze.is_end_missing and freeze.start <= deployment.times[-1]:
                reason = (
                    f"The audit log does not show when the freeze of `{freeze.name}` from {moment(freeze.start)} ended."
                )
                values = (freeze.name, moment(freeze.start))
                raise Missing(
                    reason, MISSING_EVENTS_HINT, freeze.location.source, code="freeze.unknown-end", values=values
                )
        return list(violations.values())

    def _applies(self, name: str, deployment: PastDeployment) -> bool:
        """Return whether a freeze is meant for the environment of a deployment. A name that means production counts if
        no job uses it, or if the job of the deployment names no environment."""
        if name == deployment.environment:
            return True
        production = self._server.context.scope.production
        is_production = matches_any(production.environments, name) or names_production(name)
        return is_production and (deployment.attempt is None or name not in self._environments())


def _violations(freezes: list[_Freeze], time: datetime, deployment: PastDeployment) -> Iterator[Remark]:
    for freeze in freezes:
        if freeze.start <= time and not freeze.is_end_missing and (freeze.end is None or time < freeze.end):
            message = f"started during the freeze of `{freeze.name}` that began on {moment(freeze.start)}"
            if deployment.attempt is None:
                message += ". gocdnext did not hold the job, because it has no `deploy` marker"
            elif freeze.name != deployment.environment:
                message += f". gocdnext did not hold the job, because its environment is `{deployment.environment}`"
            yield Remark(message=message, at=freeze.location)
    for lifted, resumed in pairwise(freezes):
        if lifted.end is not None and lifted.end <= time < resumed.start <= lifted.end + MAX_PAUSE:
            message = (
                f"started while the freeze of `{lifted.name}` was briefly lifted, from "
                f"{time_of_day(lifted.end, time)} to {time_of_day(resumed.start, time)}"
            )
            yield Remark(message=message, at=resumed.location)
