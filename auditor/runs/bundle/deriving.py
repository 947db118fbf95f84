"""Derive the pages of a bundle from its runs and its inputs. `auditor export` and `auditor verify` both use this module.

"Pages" are all files that people and their programs read: HTML, tables, workbooks, OSCAL and the register.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TYPE_CHECKING

import msgspec

from auditor.model.assessment import Assessment
from auditor.model.bundle import ExportInputs
from auditor.model.configuration import ManagementResponse
from auditor.model.layout import THIS_BUILD, Layout
from auditor.model.register import Register
from auditor.model.run import Run
from auditor.reports.json import encode_value
from auditor.runs import assessment
from auditor.runs.assessment.period import Period
from auditor.runs.bundle import INPUTS
from auditor.runs.history import Names
from auditor.runs.history.reading import controls_in, load_runs
from auditor.runs.store import Store

if TYPE_CHECKING:
    from auditor.runs.assessment.assessing import Options

type OnUnmatched = Callable[[ManagementResponse], None]
"""Receives each of management's responses that matches no deviation."""
type OnSummary = Callable[[Iterable[str]], None]
"""Receives the lines for the terminal."""


def assessment_files(
    store: Store,
    inputs: ExportInputs,
    register: Register | None,
    on_unmatched: OnUnmatched = lambda _: None,
    on_summary: OnSummary = lambda _: None,
    layout: Layout = THIS_BUILD,
) -> Mapping[str, bytes]:
    """Return the files for the assessor: path -> content. Raises StoreError.

    `store` must contain exactly what the bundle contains, so that both commands get the same files.
    """
    runs = Period.parse(inputs.period).select_runs(store.runs())
    return assessment.files(store, runs, _options(inputs, register, layout), on_unmatched, on_summary)


def assess(store: Store, inputs: ExportInputs, register: Register | None, layout: Layout) -> Assessment:
    """Return the assessment that `assessment_files` renders. Raises StoreError."""
    from auditor.runs.assessment import assessing

    runs = Period.parse(inputs.period).select_runs(store.runs())
    return assessing.assess(store, runs, _options(inputs, register, layout))


def _options(inputs: ExportInputs, register: Register | None, layout: Layout) -> Options:
    from auditor.runs.assessment.assessing import Options

    return Options(
        framework=inputs.framework,
        period=inputs.period,
        names=Names(inputs.renamed, lambda: inputs.renamed_controls),
        sample=inputs.sample,
        pseudonyms=inputs.pseudonyms,
        register=register,
        register_omitted=inputs.register_omitted,
        version=inputs.version,
        responses=inputs.responses,
        company_controls=inputs.company_controls or (),
        signature=inputs.signature,
        layout=layout,
    )


def pack(
    store: Store,
    inputs: ExportInputs,
    register: Register | None,
    on_unmatched: OnUnmatched = lambda _: None,
    on_summary: OnSummary = lambda _: None,
) -> dict[str, bytes]:
    """Return the files for the assessor and `inputs.json`. Raises StoreError."""
    data = f"{encode_value(inputs)}\n".encode()
    # decoding gives mappings the order that `auditor verify` gets
    return {
        **assessment_files(store, msgspec.json.decode(data, type=ExportInputs), register, on_unmatched, on_summary),
        INPUTS: data,
    }


def describe_request(inputs: ExportInputs) -> dict[str, str]:
    """Return `asked` of the manifest."""
    options = {
        "framework": inputs.framework,
        "period": inputs.period,
        "sample": f"sample of {inputs.sample.size}, seed {inputs.sample.seed}" if inputs.sample else "",
        "pseudonyms": "names of people replaced" if inputs.pseudonyms else "",
    }
    return {name: value for name, value in options.items() if value}


def applicable_aliases(store: Store, runs: Sequence[Run], aliases: Mapping[str, str]) -> dict[str, str]:
    """Return the former IDs of controls that occur in these runs, each with its current ID. Raises StoreError.

    An alias is omitted if it gives two controls of one run the same ID, because one would hide the other.
    """
    if not aliases:
        return {}
    entries = [entry for entry in load_runs(store, runs) if entry.pieces is not None]
    distinct = {entry.members.get("controls") or entry.members[""]: entry for entry in entries}
    used: set[str] = set()
    ambiguous: set[str] = set()
    for entry in distinct.values():
        controls = controls_in(store, entry)
        used |= controls
        ambiguous |= {name for name, count in Counter(aliases.get(old, old) for old in controls).items() if count > 1}
    return {old: new for old, new in aliases.items() if old in used and new not in ambiguous}
