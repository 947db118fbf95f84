"""How directly a finding lets somebody change production. This orders the plans, and problems of equal severity."""

from typing import Literal, get_args

from auditor.analysis.vocabulary.purposes import stages_of_title
from auditor.model.control import PEOPLE_CONTROL, SEVERITIES
from auditor.model.ids import id_prefix, local_name, pipeline_of
from auditor.model.place import At
from auditor.model.report import AskedControl, Report, Result
from auditor.reports.common import same_fix, services

Tier = Literal["unreviewed", "outsider", "one_person", "credential", "prerequisite", "hygiene", "other_stage"]
TIERS: tuple[Tier, ...] = get_args(Tier)
"""The most important first."""

_PATH_CONTROLS = (
    same_fix.GATED,
    "duties.gate_quorum",
    PEOPLE_CONTROL,
    "branches.pull_request_required",
    "branches.no_bypass",
    "credentials.no_direct_access",
    "duties.environments_guarded",
    "branches.approvals_required",
    "branches.last_push_approved",
    "branches.stale_approvals_dismissed",
    "duties.only_production_pipeline_deploys",
    "pipelines.production_manual_only",
    "duties.author_excluded",
    "pipelines.definition_drift",
    "pipelines.reviewed_definition_only",
)
"""Controls whose findings can let one person change production, the most direct first."""
_UNREVIEWED_CONTROLS = frozenset(
    {"duties.running_code_merged", "duties.synced_commit_merged", "audit.containers_accounted"}
)
"""Controls whose findings prove that production already runs unreviewed content. Others show only that it could."""
_CREDENTIAL_CONTROLS = frozenset({same_fix.UNREVIEWED_CODE, "signatures.key_custody"})
"""Controls about exposed credentials in other families than `credentials`."""
_ON_ARGV = "credentials.not_on_argv"
_PEOPLE_TIERS: tuple[Tier, ...] = ("unreviewed", "outsider", "one_person")
_REVIEW_CONTROLS = frozenset(
    {
        "duties.code_owners_valid",
        "duties.code_owners_cover_risk",
        "duties.code_owner_review_required",
        "audit.rules_owned",
        "audit.check_required",
        "audit.check_blocks",
    }
)
"""Controls that require a code owner or the check, without which a pull request can undo the other fixes."""


class Tiers:
    """The tiers of the findings of a report. Custom controls have the tier of their family or prerequisite."""

    def __init__(self, report: Report) -> None:
        self._report = report
        self._production_jobs = {result.subject for result in report.results if result.control == same_fix.GATED}
        self._production_pipelines = set(map(pipeline_of, self._production_jobs))
        self._with_third_parties = {
            _job_of(step.at)
            for service in report.services.values()
            for path in service.paths
            if path.actor == "third_party"
            for step in path.steps
            if step.at.pointer.endswith("/uses")
        }

    def admits_third_party(self, result: Result) -> bool:
        """Return whether a finding is about a job whose unpinned action lets a third party change production."""
        jobs = (_job_of(finding.at) for finding in result.findings)
        return result.control == "digests.plugins_pinned" and not self._with_third_parties.isdisjoint(jobs)

    def of(self, result: Result) -> Tier:
        """Return the tier of a finding."""
        report = self._report
        control, service = report.controls[result.control], report.services.get(result.container)
        if result.control in _UNREVIEWED_CONTROLS:
            return "unreviewed"
        if result.control == PEOPLE_CONTROL:
            return "outsider" if service is not None and service.open_paths else "one_person"
        if result.control == "credentials.auth_enabled" or same_fix.is_open_to_outsiders(result):
            return "outsider"
        is_critical = control.severity == "critical"
        if result.control in _PATH_CONTROLS or (is_critical and control.family in ("branches", "duties")):
            is_protected = service is not None and service.least >= services.minimum(report)
            is_unused = service is None and bool(report.services) and control.family == "branches"
            return "hygiene" if (is_protected or is_unused) and not is_critical else "one_person"
        if self.admits_third_party(result):
            return "credential"
        if (control.family != "credentials" or result.control == _ON_ARGV) and self._is_for_other_stage(result):
            return "other_stage"
        if control.severity == "low" or (result.control == _ON_ARGV and result.subject not in self._production_jobs):
            return "hygiene"
        is_urgent = control.step < 3 or is_critical
        if result.control in _CREDENTIAL_CONTROLS or (control.family == "credentials" and is_urgent):
            return "credential"
        return "prerequisite" if control.prerequisite else "hygiene"

    def _is_for_other_stage(self, result: Result) -> bool:
        """Return whether a finding is about a pipeline for another environment that has no production job."""
        return (
            result.subject.startswith(id_prefix(result.container))
            and result.control not in _CREDENTIAL_CONTROLS
            and self._report.controls[result.control].family not in ("signatures", "attestations")  # of releases
            and pipeline_of(result.subject) not in self._production_pipelines
            and stages_of_title(local_name(result.subject)) == {"other"}
        )

    def is_urgent(self, result: Result) -> bool:
        """Return whether the fix of a finding adds a second person, is critical, or belongs to a prerequisite. The
        lists of edits and settings contain the other fixes only with `-v`."""
        control = self._report.controls[result.control]
        adds_person = self.of(result) in _PEOPLE_TIERS or self.admits_third_party(result)
        return adds_person or _is_dangerous(control) or bool(control.prerequisite) or result.control in _REVIEW_CONTROLS

    def position(self, tier: Tier, result: Result) -> int:
        """Return where a tier is sorted. Hygiene that is dangerous is among the prerequisites."""
        if tier == "hygiene" and _is_dangerous(self._report.controls[result.control]):
            return TIERS.index("prerequisite")
        return TIERS.index(tier)

    def weigh(self, result: Result) -> tuple[int, bool, int, int, int, int, str, bool]:
        """Return a sort key for findings, the most important first. A secret in a command is last in its tier, because
        only other programs on the runner can read it."""
        name, control = result.control, self._report.controls[result.control]
        directness = _PATH_CONTROLS.index(name) if name in _PATH_CONTROLS else len(_PATH_CONTROLS)
        position, severity = self.position(self.of(result), result), SEVERITIES.index(control.severity)
        order = directness, control.step, control.prerequisite or 0, name
        return position, name == _ON_ARGV, -severity, *order, result.subject not in self._production_jobs


def _is_dangerous(control: AskedControl) -> bool:
    """Return whether a control is critical, or is high and among the first that a new user should work on."""
    return control.severity == "critical" or (control.step == 1 and control.severity == "high")


def _job_of(at: At) -> tuple[str, str]:
    """Return the file and the path of the job or composite action that contains a location."""
    return at.source, at.pointer.partition("/steps/")[0]
