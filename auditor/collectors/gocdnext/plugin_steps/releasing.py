"""Plugins for tags, releases and versions, and for the check of another pipeline's run."""

from msgspec import UNSET

from auditor.analysis.tools.hooks import git
from auditor.collectors.gocdnext.plugin_steps.step import Step
from auditor.model.facts.actions import DigestCheck, RunCheck, Trace
from auditor.model.record import Remark
from auditor.words import clip

_REQUIRE = "require-digest-match"


def tag(step: Step) -> None:
    revision = git.normalize_revision(step.value("revision"))
    git.record_creation(step.context, step.at, "tag", "tag", revision, forced=step.is_enabled("force"))


def release(step: Step) -> None:
    # upstream: klinux/gocdnext plugins/github-release/entrypoint.sh, up to 0.93
    git.record_creation(step.context, step.at, "github-release", "release", revision=None)


def bump(step: Step) -> None:
    """Record the outputs of `semver-bump`. NEXT is the version to release."""
    for alias, variable in step.context.outputs.items():
        step.context.actions.outputs[alias] = Trace(kind="other", job=step.context.identity, text=variable)
        if variable == "NEXT":
            step.context.actions.versions.add(alias)


def run_check(step: Step) -> None:
    context = step.context
    by = "revision" if step.has_input("revision") else "tag" if step.has_input("tag") else "none"
    statuses = [part.strip() for part in step.value("expected-status").split(",") if part.strip()]
    context.actions.run_checks.append(
        RunCheck(
            pipeline=step.value("pipeline"),
            project=step.value("project"),
            by=by,  # type: ignore[arg-type]
            tag=step.value("tag") if by == "tag" else UNSET,
            statuses=statuses,
            fails=True,
            doubts=_find_run_check_doubts(step),
            at=step.at,
        )
    )
    requires_match = step.is_enabled(_REQUIRE)
    if step.has_input(_REQUIRE) and requires_match:
        version = step.pipeline_context.version
        honoured = version == "documented"
        reason = (
            "" if honoured else f"gocdnext {version} ignores `require-digest-match`, so the digests are not compared"
        )
        output = next((alias for alias, variable in context.outputs.items() if variable == "IMAGE_DIGEST"), "")
        context.actions.digest_checks.append(
            DigestCheck(
                tool="check-pipeline-run",
                honoured=honoured,
                output=output if honoured else "",
                why=reason,
                at=step.input_location(_REQUIRE),
            )
        )
    manifest = step.plugin.manifest
    for alias, variable in context.outputs.items():
        if manifest is None or manifest.outputs is None or variable not in manifest.outputs:
            continue
        kind = ("check" if requires_match else "artifact") if variable == "IMAGE_DIGEST" else "other"
        context.actions.outputs[alias] = Trace(
            kind=kind,  # type: ignore[arg-type]
            job=context.identity if kind == "check" else "",
            text=variable,
        )


def _find_run_check_doubts(step: Step) -> list[Remark]:
    """Return the reasons why the check may accept the wrong run."""
    revision, project = step.value("revision"), step.value("project")
    doubts = []
    if step.has_input("revision") and revision != "${CI_COMMIT_SHA}":
        is_shortened = "SHORT" in revision or (
            revision and set(revision) <= set("0123456789abcdef") and len(revision) < 40
        )
        message = (
            "The check compares only the first characters of the commit."
            if is_shortened
            else "The check does not look for the commit of this run."
        )
        doubts.append(Remark(message=message, at=step.input_location("revision")))
    trusted = step.pipeline_context.trusted_projects
    if trusted and project.lower() not in trusted and "$" not in project:
        others = ", ".join(sorted(trusted))
        message = f"The check uses the project {clip(project)}, but other checks in this repository use {others}."
        doubts.append(Remark(message=message, at=step.input_location("project")))
    return doubts
