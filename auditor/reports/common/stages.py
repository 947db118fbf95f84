"""A path to production as five stages, for comparisons and diagrams."""

from typing import Literal

from msgspec import Struct

from auditor.model.facts.services import UNREAD_FILES, PathStep, ProductionPath, Service
from auditor.model.place import At
from auditor.reports.common.assumptions import add_condition
from auditor.reports.common.services import describe_people
from auditor.reports.common.words import one_line

StageType = Literal["change", "review", "job", "approval", "production"]
StageState = Literal["person", "open", "automatic", "unknown"]
_GATED = "duties.production_gated"
_NO_RULES = "No branch rule applies to this path."


class Stage(Struct, frozen=True):
    """One of the five stages of a path. All texts are on one line, without control characters."""

    type: StageType
    state: StageState
    """`person`: someone could stop the change here; `open`: a protection is missing or bypassed; `automatic`: nothing
    is decided here; `unknown`: the protection could not be read."""
    label: str
    """A key for comparing stages, such as `admin` or `1 person`, or the name of the job. Reports show `title`."""
    title: str
    """Such as `Review bypassed`."""
    detail: str
    """What happens, in sentences."""
    at: At | None

    @property
    def phrase(self) -> str:
        """Return the title as a part of a sentence."""
        if self.type == "job":
            return f"through `{self.label}`" if self.title == self.label else self.title
        return self.title[:1].lower() + self.title[1:]


def stages(path: ProductionPath, service: Service | None = None) -> list[Stage]:
    """Return the five stages of a path. Pass its service, so that administrators and approval gates that the change
    removes are recognized."""
    steps = [step for step in path.steps if step.type != "earlier"] or path.steps
    authors = set(steps[0].people) if steps else set()
    return [
        _change(path, steps[:1], service),
        _review(path, authors),
        _job(path),
        _approval(path, authors, service),
        _production(path, service),
    ]


def _stage(kind: StageType, state: StageState, label: str, title: str, steps: list[PathStep], text: str = "") -> Stage:
    """Return a stage with the location of the first step. Without `text`, the steps are its detail."""
    detail = text or " ".join(one_line(step.text) for step in steps)
    return Stage(kind, state, label, title, detail, steps[0].at if steps else None)


def _steps(path: ProductionPath, *types: str) -> list[PathStep]:
    return [step for step in path.steps if step.type in types]


def _change(path: ProductionPath, edit: list[PathStep], service: Service | None) -> Stage:
    steps = _steps(path, "earlier", "edit", "apply")
    text = " ".join(one_line(step.text) for step in steps)
    if path.actor == "outsider":
        return _stage("change", "open", "anyone", one_line(path.outsider or "Anyone"), steps, text)
    if path.actor == "third_party":
        return _stage("change", "open", "3rd party", "A third party", edit, text)
    if path.type in ("cluster", "CI server"):
        return _stage("change", "person", "user", f"A user of the {path.type}", edit, text)
    if path.entry == "bypass" and _is_administrator(path, service):
        return _stage("change", "person", "admin", "An administrator", edit, text)
    title = "A writer with a machine account" if path.actor == "machine" else "A writer"
    return _stage("change", "person", "writer", title, edit, text)


def _is_administrator(path: ProductionPath, service: Service | None) -> bool:
    """Return whether an administrator bypasses the branch rules."""
    names = {name for entry in (service.administrators if service else ()) for name in entry.people}
    return any(
        step.at.pointer.startswith("/enforce_admins") or (step.people and names.issuperset(step.people))
        for step in _steps(path, "edit", "merge")[-1:]
    )


def _review(path: ProductionPath, authors: set[str]) -> Stage:
    reviews, last = _steps(path, "review"), _steps(path, "edit", "merge", "apply")[-1:]
    if others := {name for step in _steps(path, "review", "merge") for name in step.people} - authors:
        number = describe_people(len(others))
        return _stage("review", "person", number, f"Review by {number}", reviews or last)
    if not path.entry:
        return _stage("review", "open", "NONE", "No review", last, _NO_RULES)
    if not path.most:
        text = "It is not proven that a second person must review the change."
        return _stage("review", "unknown", "unknown", "Review unknown", last, text)
    if path.entry == "bypass":
        return _stage("review", "open", "BYPASSED", "Review bypassed", last, "The branch rules allow a bypass.")
    if reviews:
        return _stage("review", "open", "SELF", "No independent review", reviews)
    return _stage("review", "open", "NONE", "No review", last, "No second person reviews the final change.")


def _job(path: ProductionPath) -> Stage:
    name, start = one_line(path.name), _steps(path, "start")
    if path.name == UNREAD_FILES:
        return Stage("job", "unknown", "unread file", "Unread file", one_line(path.summary), path.at)
    if path.type in ("cluster", "CI server"):
        label = "no job" if path.type == "cluster" else "CI server"
        return Stage("job", "automatic", label, name, "The change does not pass through Git.", path.at)
    if path.other_system:
        return Stage("job", "automatic", name, f"Deployed by {name}", one_line(path.summary), path.at)
    label = name.rpartition("/")[2] or name
    stage = _stage("job", "automatic", label, label, start)
    return stage if start else Stage("job", "automatic", label, label, one_line(path.summary), path.at)


def _approval(path: ProductionPath, authors: set[str], service: Service | None) -> Stage:
    gates = _steps(path, "gate")
    is_reviewed = service is not None and service.process == "reviewed"
    if path.other_system and not is_reviewed:
        text = f"The settings of {one_line(path.name)} were not read."
        return Stage("approval", "automatic", "not read", "Not evaluated", text, None)
    if path.approvals and (others := {name for step in gates for name in step.people} - authors):
        number = describe_people(len(others))
        return _stage("approval", "person", number, f"Approval by {number}", gates)
    if gates and not path.most:
        return _stage("approval", "unknown", "unknown", "Approval unknown", gates)
    if gates:
        label, title = ("SELF", "No independent approval") if path.approvals else ("BYPASSED", "Approval bypassed")
        return _stage("approval", "open", label, title, gates)
    same_job = [other for other in (service.paths if service else ()) if other.name == path.name]
    if is_reviewed and not any(other.approvals for other in same_job):
        text = "With the process `reviewed`, the review of the pull request is the approval."
        return Stage("approval", "automatic", "not needed", "No gate required", text, None)
    if path.evades_approval:
        text = "An approval of the job does not cover the changed input."
        return Stage("approval", "open", "no effect", "Approval without effect", text, path.at)
    if not path.most and not any(_GATED in other.closed_by for other in (path, *same_job)):
        text = "It is not proven that an approval gate stops the change."
        return Stage("approval", "unknown", "unknown", "Approval unknown", text, path.at)
    if path.type == "job file" and any(other.approvals for other in same_job):
        text = "The same change removes the approval gate from the pipeline file."
        return Stage("approval", "open", "removable", "Author can remove the approval", text, path.at)
    return Stage("approval", "open", "NONE", "No approval", "No approval gate stops the change.", path.at)


def _production(path: ProductionPath, service: Service | None) -> Stage:
    outcome = "The change reaches production." if path.most else "It is not proven that the change reaches production."
    if service is not None and path.name in service.assumed_jobs:
        text = add_condition(outcome, [f"#{path.name}"])
        return Stage("production", "automatic", "prod?", "Production (assumed)", text, None)
    return Stage("production", "automatic", "prod", "Production", outcome, None)
