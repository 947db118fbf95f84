"""The order of the jobs in a pipeline.

A job precedes another one if its stage is earlier, or if the other one needs it, directly or through other jobs.
"""

from functools import cached_property

from auditor.collectors.gocdnext.pipeline import Job, Pipeline


class JobOrder:
    """The order of the jobs in a pipeline. Cycles and unknown names, which gocdnext rejects, have no effect: a job
    never precedes itself."""

    def __init__(self, pipeline: Pipeline) -> None:
        self.jobs = pipeline.jobs
        self._first: dict[str, int] = {}
        self._last: dict[str, int] = {}
        for index, stage in enumerate(pipeline.stages):
            self._first.setdefault(stage.text, index)
            self._last[stage.text] = index
        self._bit = {name: 1 << index for index, name in enumerate(self.jobs)}

    @cached_property
    def _in_earlier_stages(self) -> dict[str, int]:
        """Return for each declared stage that has jobs a bit set of the jobs in earlier stages."""
        in_stage: dict[str, int] = {}
        for name, job in self.jobs.items():
            if job.stage is not None and job.stage.text in self._first:
                in_stage[job.stage.text] = in_stage.get(job.stage.text, 0) | self._bit[name]
        return {
            stage: sum(jobs for other, jobs in in_stage.items() if self._last[other] < self._first[stage])
            for stage in in_stage
        }

    @cached_property
    def _needed(self) -> dict[str, int]:
        """Return for each job a bit set of the jobs that it needs, directly or through other jobs."""
        needs = {name: [need.text for need in job.needs if need.text in self.jobs] for name, job in self.jobs.items()}
        closed = dict.fromkeys(needs, 0)
        order = sort_by_needs(needs)
        changed = True
        while changed:  # without cycles, the second round changes nothing
            changed = False
            for name in order:
                needed = closed[name]
                for need in needs[name]:
                    needed |= self._bit[need] | closed[need]
                if needed != closed[name]:
                    closed[name], changed = needed, True
        return closed

    def needs(self, after: str, before: str) -> bool:
        """Return whether job `after` needs job `before`, directly or through other jobs."""
        return before != after and bool(self._needed.get(after, 0) & self._bit.get(before, 0))

    def precedes(self, before: str, after: str) -> bool:
        """Return whether job `before` must have succeeded when job `after` starts. Undeclared stages have no order. For
        a stage that is listed twice, the less favorable position counts."""
        return after in self.jobs and bool(self._preceding(after) & self._bit.get(before, 0))

    def jobs_before(self, name: str) -> list[Job]:
        """Return the jobs that precede a job, in the order of the file."""
        preceding = self._preceding(name) if name in self.jobs else 0
        return [self.jobs[other] for other, bit in self._bit.items() if preceding & bit]

    def _preceding(self, name: str) -> int:
        """Return a bit set of the jobs that precede a job."""
        stage = self.jobs[name].stage
        by_stage = self._in_earlier_stages.get(stage.text, 0) if stage is not None else 0
        return (by_stage | self._needed[name]) & ~self._bit[name]

    def jobs_in_cycles(self) -> list[str]:
        """Return the names of the jobs that need themselves, directly or through other jobs, in the order of the
        file."""
        return [name for name in self.jobs if self._needed[name] & self._bit[name]]


def sort_by_needs(needs: dict[str, list[str]]) -> list[str]:
    """Sort names so that a job comes after the jobs that it needs. Cycles are ignored. It does not use recursion."""
    order: list[str] = []
    seen: set[str] = set()
    for root, needed in needs.items():
        if root not in seen and seen.issuperset(needed):  # most files already have this order
            seen.add(root)
            order.append(root)
            continue
        stack = [(root, False)]
        while stack:
            name, finished = stack.pop()
            if finished:
                order.append(name)
            elif name not in seen:
                seen.add(name)
                stack.append((name, True))
                stack += [(need, False) for need in needs[name] if need not in seen]
    return order
