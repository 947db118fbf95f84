"""List the runs of `auditor` in a pipeline."""

from collections.abc import Iterator, Mapping

from msgspec import UNSET, UnsetType
from msgspec.structs import asdict, replace

from auditor.analysis.production.signs import JobSigns
from auditor.collectors.gocdnext.pipeline import Pipeline
from auditor.model.facts.actions import AuditRun
from auditor.readers.text.cron import count_longest_pause


def list_audit_runs(pipeline: Pipeline, jobs: Mapping[str, JobSigns]) -> Iterator[AuditRun]:
    """Yield a run for each event and each command that runs `auditor`."""
    for job in jobs.values():
        for step in job.context.actions.audits:
            for cause in dict.fromkeys(start.cause for start in pipeline.starts):
                is_filtered = all(start.paths for start in pipeline.starts if start.cause == cause)
                why = step.why or ("the filter `paths` can skip the pipeline" if is_filtered else "")
                fields = asdict(replace(step, blocks=not why, why=why))
                pause = _count_pause(pipeline) if cause == "schedule" else UNSET
                yield AuditRun(**fields, job=job.identity, name=pipeline.name, event=cause, every_days=pause)


def _count_pause(pipeline: Pipeline) -> int | UnsetType:
    """Return the days between scheduled runs. gocdnext also accepts forms such as `@daily`, which are not read."""
    crons = [material.value("expression") for material in pipeline.materials if material.kind == "cron"]
    return count_longest_pause(crons) if crons and all(len(each.split()) == 5 for each in crons) else UNSET
