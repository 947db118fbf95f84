"""Create a store with thirty daily runs of a small organization: `python -m tests.runs.history.thirty_days FOLDER`.

Two repositories follow the recommended release process. `apply_changes` defines what happens to them.
"""

import shutil
import sys
from datetime import date, timedelta
from pathlib import Path

from auditor import collect, config
from auditor.api import Runtime
from auditor.api.store.runs import Runs
from auditor.model.report import Report
from auditor.model.run import Provenance
from auditor.policy import evaluation
from auditor.runs.store import Store
from tests import auditing

BASE = auditing.FIXTURES / "base/gocdnext-0.93"
FIRST = date(2026, 11, 1)
DAYS = 30
MISSED = 14
"""Day of the month without a run."""
SETTINGS = """\
organization: my-org
scope: {production: {images: ["ghcr.io/my-org/*"]}}
sources:
  repository: {path: my-org/*}
  gocdnext: {path: my-org/*/.gocdnext, version: "0.93"}
controls:
  ignore: [duties.author_excluded]     # only the server knows who is in an approver group
store: {place: runs, every: 24h}
"""
WAIVER = """\
waivers:
  - control: credentials.workload_identity
    subjects: ["my-org/*"]
    items: [PROD_KUBECONFIG]
    reason: The cluster learns to trust our pipelines with its next version (OPS-311).
    requested_by: sam
    approved_by: ada
    expires: 2027-02-28
"""


def apply_changes(folder: Path, day: int) -> None:
    """Apply the changes before the run of this day of the month."""
    shop, pay = folder / "my-org/shop/.gocdnext/prod.yaml", folder / "my-org/pay/.gocdnext/prod.yaml"
    settings = folder / config.NAME
    if day == 6:  # one person may release the shop, for four days
        shop.write_text(shop.read_text().replace("required: 2", "required: 1"))
    elif day == 10:
        shop.write_text(shop.read_text().replace("required: 1", "required: 2"))
    elif day == 12:
        settings.write_text(settings.read_text() + WAIVER)
    elif day == 18:  # for one day nobody can read a pipeline of `pay`
        pay.write_text("stages: [\n" + pay.read_text())
    elif day == 19:
        pay.write_text(pay.read_text().removeprefix("stages: [\n"))
    elif day == 23:
        (folder / "my-org/shop").rename(folder / "my-org/store")
        renamed = "store: {place: runs, every: 24h, renamed: {my-org/shop: my-org/store}}"
        settings.write_text(settings.read_text().replace("store: {place: runs, every: 24h}", renamed))


def create_organization(folder: Path, days: int = DAYS) -> Path:
    """Create the organization and its runs. The store is in the folder `runs`, and each run takes place at 02:10."""
    for name in ("pay", "shop"):
        left_out = shutil.ignore_patterns(config.NAME, "base.yaml")
        shutil.copytree(BASE, folder / "my-org" / name, ignore=left_out)
    (folder / config.NAME).write_text(SETTINGS)
    with evaluation.LoadedPolicies() as loaded:
        for number in range(days):
            day = FIRST + timedelta(days=number)
            apply_changes(folder, day.day)
            if day.day != MISSED:
                audit(folder, f"{day}T02:10:00Z", loaded)
    return folder


def audit(folder: Path, as_of: str, loaded: evaluation.LoadedPolicies) -> Report:
    """Run an audit as `auditor audit --as-of` does, save the run, and return the report."""
    library, configuration = auditing.library(), config.load(folder / config.NAME)
    assert configuration.store is not None
    store = Store(str(folder / configuration.store.place))
    runs = Runs(
        store, configuration.store, next(reversed(store.runs()), None), Runtime(as_of=as_of), None, Provenance(), None
    )
    evidence = collect.collect(runs.with_previous_schedule(configuration), library, as_of=as_of)
    report, _ = runs.with_earlier_runs(evaluation.evaluate(evidence, library, loaded=loaded), evidence, library)
    runs.save(report, evidence, library)
    return report


if __name__ == "__main__":
    print(create_organization(Path(sys.argv[1])))
