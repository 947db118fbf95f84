"""Evaluate evidence: the second half of an audit, from the evidence document to the report."""

from collections.abc import Callable
from functools import partial
from typing import TYPE_CHECKING, Self

import msgspec

from auditor.model.evidence import Evidence
from auditor.model.report import Report
from auditor.policy.library import Library
from auditor.policy.overview import overview_of
from auditor.policy.parameters import resolve
from auditor.workers import Workers

if TYPE_CHECKING:
    from auditor.policy.confirmations import Confirmations
    from auditor.policy.current_people import CurrentPeople
    from auditor.policy.engine import Engine, Policies

Progress = Callable[[str], None]

CONTAINERS_PER_PROCESS = 5
"""Repositories and clusters from which on it takes less time to start an engine than it saves."""


class LoadedPolicies:
    """Policies that stay loaded to evaluate several documents. Use as a context manager.

    `with_engine_hash`: whether reports identify the engine by its hash, besides its name and version.
    """

    def __init__(self, *, with_engine_hash: bool = True) -> None:
        self._with_engine_hash = with_engine_hash
        self._engines: dict[str, Engine] = {}
        self._identities: dict[str, Callable[[], dict[str, str]]] = {}
        self._policies: dict[tuple[str, str, bytes], Policies] = {}

    def start(self, engine: str) -> Engine:
        """Return the engine. It starts, and its hash is computed, while the caller continues. Raises EngineError."""
        from auditor.policy.engine import open_engine
        from auditor.policy.engine.streaming import in_background

        if engine not in self._engines:
            rego = self._engines[engine] = open_engine(engine, wait=False)
            self._identities[engine] = (
                in_background(rego.identity)
                if self._with_engine_hash
                else lambda: {"name": rego.name, "version": rego.version()}
            )
        return self._engines[engine]

    def identity(self, engine: str) -> dict[str, str]:
        """Return `Engine.identity` of an engine that was started."""
        return dict(self._identities[engine]())

    def load(self, engine: str, library: Library, data: bytes) -> tuple[Engine, Policies]:
        """Return the engine and the loaded policies. Raises PolicyError, EngineError."""
        rego = self.start(engine)
        key = (engine, library.sha256, data)
        if key not in self._policies:
            self._policies[key] = rego.load(library.modules, data, built_in=library.ours)
        return rego, self._policies[key]

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_: object) -> None:
        for policies in self._policies.values():
            policies.close()
        self._policies.clear()


def evaluate(
    evidence: Evidence,
    library: Library,
    *,
    loaded: LoadedPolicies | None = None,
    engine: str = "embedded",
    timeout: float = 60.0,
    jobs: int = 0,
    progress: Progress = lambda _: None,
    workers: Workers | None = None,
    people: CurrentPeople | None = None,
    on_confirmations: Callable[[Confirmations], None] = lambda _: None,
) -> Report:
    """Return the report of the evidence. `on_confirmations` receives the object that drafts new confirmations.
    `people`: see `ControlRun`. Raises PolicyError, EngineError, WorkerError."""
    if loaded is None:
        with LoadedPolicies() as new:
            return evaluate(
                evidence,
                library,
                loaded=new,
                engine=engine,
                timeout=timeout,
                jobs=jobs,
                progress=progress,
                workers=workers,
                people=people,
                on_confirmations=on_confirmations,
            )
    parameters = resolve(library.controls, evidence.configuration.controls.parameters)
    workers = workers or Workers()
    loaded.start(engine)  # the engine starts during these imports
    from auditor.policy.build_report import build_report
    from auditor.policy.discarded.unknown_results import controls_of_production
    from auditor.policy.run_controls import ControlRun
    from auditor.policy.same_defects import link_findings

    data = msgspec.json.encode({"parameters": parameters}, order="sorted")
    rego, policies = loaded.load(engine, library, data)
    jobs = jobs or workers.jobs_for(len(evidence.containers), CONTAINERS_PER_PROCESS)
    if workers.scheduler:
        from auditor.policy.engine.remote import RemotePolicies

        policies = RemotePolicies(policies, rego, library.modules, data, workers, built_in=library.ours)
    run = ControlRun(
        evidence,
        library.controls,
        policies,
        parameters,
        in_production=controls_of_production(library.controls.values(), library.rules),
        people=people,
        timeout=timeout,
        jobs=jobs,
        progress=progress,
    )
    finish = partial(build_report, evidence, library, run, parameters, loaded.identity(engine), overview_of(evidence))
    report, confirmations, table = finish()
    if run.needs_table:
        from auditor.analysis.questions.missing_marks import join_questions
        from auditor.analysis.readiness.identities import find_former_ids

        marks = table.list_facts(report)
        run.evaluate_table(marks.facts, marks.gaps, find_former_ids(report.readiness, marks.facts))
        report, confirmations, _ = finish()
        report = join_questions(report, marks.questions)
    on_confirmations(confirmations)
    return link_findings(report, evidence)
