"""Audits in this process, with the engines kept between tests: loading policies once is most of what an audit costs."""

import atexit
import functools
import shutil
from collections.abc import Container, Iterable, Mapping
from pathlib import Path
from typing import Any

import msgspec

from auditor import api, config, package_data
from auditor import evidence as documents
from auditor.api.collection import collect_project
from auditor.api.projects import Project
from auditor.collect.defaults import assume, with_detected_sources
from auditor.evidence.consistency import inconsistencies
from auditor.model import Evidence, Report
from auditor.model.gap import contains_kind
from auditor.model.report import Result
from auditor.policy import library as policies
from auditor.policy.discarded.unknown_results import controls_of_production
from auditor.policy.engine import Policies, open_engine
from auditor.policy.evaluation import LoadedPolicies
from auditor.policy.library import Library
from auditor.policy.parameters import resolve
from auditor.policy.run_controls import ControlRun, Evaluation
from auditor.readers import git_example
from auditor.readers.http.response_store import ResponseStore, default_folder
from auditor.readers.text import memo
from auditor.readers.text.durations import parse_duration
from auditor.runs.store import Store
from auditor.runs.store.previous_run import find_previous_run
from tests import answering
from tests.helpers import patching
from tests.plugins.cached_policies import CachedPolicies

ROOT = Path(__file__).resolve().parent.parent
FIXTURES = ROOT / "fixtures"
AS_OF = "2026-11-24T14:30:00Z"


@functools.cache
def library(*folders: Path) -> Library:
    return policies.load(folders)


@functools.cache
def _loaded(engine: str, data: bytes, folders: tuple[Path, ...]) -> Policies:
    own = {"coverage": False} if engine == "embedded" else {}  # tests/plugins/speedups.py then shares no engine
    loaded = open_engine(engine).load(library(*folders).modules, data, built_in=library(*folders).ours, **own)
    atexit.register(loaded.close)
    return CachedPolicies(loaded) if engine == "embedded" else loaded


def project(folder: Path) -> Project:
    """Return the folder with its auditor.yaml, or with what is assumed without one, and with the shared policies."""
    path = folder / "auditor.yaml"
    configuration, assumed = with_detected_sources(config.load(path)) if path.exists() else assume(folder)
    if configuration.store is not None and (every := parse_duration(configuration.store.every)):
        store = Store(str(folder / configuration.store.place))
        last = find_previous_run(store, next(reversed(store.runs()), None), every, AS_OF)
        configuration = msgspec.structs.replace(configuration, before=last)
    return Project(configuration, library(*configuration.policies), assumed)


def collect(
    folder: Path, *, as_of: str = AS_OF, jobs: int = 0, responses: ResponseStore | None = None, **settings: Any
) -> Evidence:
    """Return the evidence of a folder, with `responses` or those that are recorded in it. Probes run if auditor.yaml
    declares them."""
    path = folder / "auditor.yaml"
    with api.Runtime(as_of=as_of, jobs=jobs) as runtime, memo.share_caches():
        runtime.responses = responses or answering.recorded(folder) or ResponseStore(default_folder())
        return collect_project(
            project(folder), runtime, **{"probe": path.exists() and b"probe:" in path.read_bytes(), **settings}
        )


def loaded(evidence: Evidence, engine: str = "embedded", folders: tuple[Path, ...] = ()) -> Policies:
    """The policies with the parameters that the evidence was collected with."""
    return _loaded(engine, data(evidence, folders), folders)


def data(evidence: Evidence, folders: tuple[Path, ...] = ()) -> bytes:
    """Return the data document with the parameters of the evidence."""
    parameters = resolve(library(*folders).controls, evidence.configuration.controls.parameters)
    return msgspec.json.encode({"parameters": parameters}, order="sorted")


def demo(otherwise: Mapping[str, Any] = frozendict()) -> Evidence:
    """The evidence of the packaged organisation, as `auditor audit --demo` collects it. `otherwise`: what servers
    answer in place of what was recorded."""
    with api.Runtime(demo=True) as runtime:
        answering.keep(ResponseStore(runtime.demo_folder / package_data.RESPONSES, now=AS_OF), otherwise)
        return api.collect(None, runtime)


@functools.cache
def _controls_naming(kind: str, folders: tuple[Path, ...]) -> list[str]:
    controls = library(*folders).controls
    return [name for name, control in controls.items() if not kind or contains_kind(control.kinds(), kind)]


def evaluation(
    evidence: Evidence,
    engine: str = "embedded",
    folders: tuple[Path, ...] = (),
    policies: Policies | None = None,
    kind: str = "",
    without: Container[str] = (),
) -> Evaluation:
    """What the controls answer; of a kind of fact, those that name it: no other sees such a fact (the lint holds them
    to that). Of a field, those that name it. `without`: IDs of controls to omit."""
    known = library(*folders).controls
    parameters = resolve(known, evidence.configuration.controls.parameters)
    asked = {name: known[name] for name in _controls_naming(kind, folders) if name not in without}
    in_production = controls_of_production(asked.values(), library(*folders).rules)
    policies = policies or loaded(evidence, engine, folders)
    return ControlRun(evidence, asked, policies, parameters, in_production=in_production, jobs=1).conclude()


class _SharedPolicies(LoadedPolicies):
    """Policies that are already loaded. Their engine is named `any`, so that the reports of two engines are equal."""

    def __init__(self, policies: Policies) -> None:
        self._shared = policies

    def start(self, engine):
        pass

    def identity(self, engine):
        return {"name": "any"}

    def load(self, engine, library, data):
        return None, self._shared


def judge(
    evidence: Evidence, engine: str = "embedded", folders: tuple[Path, ...] = (), policies: Policies | None = None
) -> Report:
    """Return the report of the evidence, as `auditor evaluate` creates it."""
    shared = _SharedPolicies(policies or loaded(evidence, engine, folders))
    return api.evaluate(evidence, api.Runtime(engine=engine, jobs=1), library=library(*folders), loaded=shared)


def audit(folder: Path, engine: str = "embedded") -> Report:
    """Collect and judge a folder with its auditor.yaml. What is collected can be read again."""
    return judge(consistent_evidence(folder), engine)


def audit_control(folder: Path, *controls: str) -> list[Result]:
    """Return the results of some controls. This is faster than `audit`, because no other control is evaluated."""
    evidence, runtime = consistent_evidence(folder), api.Runtime(controls=list(controls), jobs=1)
    report = api.evaluate(evidence, runtime, library=library(), loaded=_SharedPolicies(loaded(evidence)))
    return [result for result in report.results if result.control in controls]


def consistent_evidence(folder: Path) -> Evidence:
    """Return the evidence of a folder after asserting that it can be evaluated again."""
    evidence = collect(folder)
    check_reloading(evidence)
    assert not [gap for gap in evidence.gaps if gap.reason.startswith("Internal error while counting")]
    return evidence


def check_reloading(evidence: Evidence) -> None:
    """Assert that evidence is consistent, and the same after it is saved and loaded. `auditor verify` needs both."""
    assert not list(inconsistencies(evidence))
    data = documents.encode(evidence)
    assert documents.encode(documents.decode(data)) == data


def changes(trap: Path) -> dict[str, Any]:
    """Return the `changes` of a misconfiguration: path -> merge patch (tests/helpers/patching.py)."""
    return patching.load((trap / "trap.yaml").read_text("utf-8"))[0].get("changes") or {}


def changing(name: str, folders: str = "*/*") -> list[Path]:
    """Return the misconfigurations that change a certain file of their base."""
    paths = sorted((FIXTURES / "traps").glob(f"{folders}/trap.yaml"))
    return [path.parent for path in paths if name in path.read_text("utf-8") and name in changes(path.parent)]


def changed_file(trap: Path, name: str) -> str:
    """Return the text of a file of the base after the `changes` of a misconfiguration."""
    base = FIXTURES / "base" / msgspec.yaml.decode((trap / "trap.yaml").read_bytes())["base"]
    return patching.patched_file(_base_file(base, name), changes(trap)[name], name)


def _base_file(base: Path, name: str) -> str:
    """Return the text of a file of a base, which can be a changed file of the base that it extends."""
    if (base / name).exists():
        return (base / name).read_text("utf-8")
    about = patching.load((base / "base.yaml").read_text("utf-8"))[0]
    text, edits = _base_file(base.parent / about["extends"], name), (about.get("changes") or {}).get(name)
    return patching.patched_file(text, edits, name) if edits else text


def _copy_base(base: Path, target: Path) -> None:
    """Copy a base. If its `base.yaml` has `extends`, copy that base first, and apply the `changes`."""
    about = patching.load((base / "base.yaml").read_text("utf-8"))[0] if (base / "base.yaml").exists() else {}
    if "extends" in about:
        _copy_base(base.parent / about["extends"], target)
        patching.patch_folder(target, about.get("changes") or {})
    shutil.copytree(base, target, symlinks=True, dirs_exist_ok=True)


def lay(base: Path, trap: Path | None, target: Path) -> Path:
    """Copy `base` to `target`.  With a misconfiguration, apply its `changes` and copy its other files."""
    _copy_base(base, target)
    if trap is not None:
        patching.patch_folder(target, changes(trap))
        for path in sorted(path for path in trap.rglob("*") if not path.is_dir() and path != trap / "trap.yaml"):
            copy = target / path.relative_to(trap)
            copy.parent.mkdir(parents=True, exist_ok=True)
            shutil.copy2(path, copy, follow_symlinks=False)
    git_example.create_histories(target)
    return target


def statuses(report: Report) -> dict[tuple[str, str, str], str]:
    """(control, aspect, subject) -> status."""
    return {(result.control, result.aspect, result.subject): result.status for result in report.results}


def controls_with(report: Report, status: str) -> set[str]:
    return {result.control for result in report.results if result.status == status}


def describe(report: Report, wanted: Iterable[str]) -> str:
    """The findings and reasons of some controls, for a failing test's message."""
    lines = []
    for result in report.results:
        if result.control in set(wanted):
            said = [finding.message for finding in result.findings] + [
                reason.text or report.gaps[reason.gap].reason for reason in result.reasons
            ]
            lines.append(f"{result.status} {result.control} {result.subject}: {said}")
    return "\n".join(lines)
