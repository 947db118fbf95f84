"""Import the modules that a verification needs, while the page waits for a file.

The build stores these modules as bytecode. A module that is missing here is compiled when it is first used.
"""

import importlib

from auditor import collectors

MODULES = (
    "auditor.browser.session",
    "auditor.collectors.github.changes",
    "auditor.collectors.github.deployments",
    "auditor.collectors.github.listing",
    "auditor.collectors.github.scheduling",
    "auditor.collectors.github.steps",
    "auditor.collectors.kubernetes.policy_kinds",
    "auditor.collectors.registry.collecting",
    "auditor.evidence.upgrade.facts",
    "auditor.evidence.upgrade.policies",
    "auditor.evidence.upgrade.questions",
    "auditor.evidence.upgrade.quotations",
    "auditor.evidence.upgrade.reports",
    "auditor.evidence.upgrade.runs",
    "auditor.policy.assemble",
    "auditor.policy.baseline",
    "auditor.policy.texts.change_text",
    "auditor.policy.texts.deployment_text",
    "auditor.policy.drift",
    "auditor.policy.engine.webassembly",
    "auditor.policy.texts.image_text",
    "auditor.policy.discarded.missing_production",
    "auditor.policy.verdict",
    "auditor.reports.common.baseline",
    "auditor.reports.csv",
    "auditor.reports.html.pages",
    "auditor.reports.oscal",
    "auditor.reports.xlsx",
    "auditor.runs.assessment.assessing",
    "auditor.runs.assessment.page",
    "auditor.runs.assessment.tables",
    "encodings.cp437",
    "gzip",
    "importlib.resources.readers",
    "tarfile",
    "xlsxwriter",
)


def preload() -> None:
    """Import `MODULES` and the descriptions of the collectors."""
    for name in MODULES:
        importlib.import_module(name)
    collectors.load_all()
