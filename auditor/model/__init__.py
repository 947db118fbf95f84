"""The records that the other packages use, and the rules that they share, such as who is a person (`accounts`).

`Evidence` contains facts, gaps and the sources that they come from. Each `Control` evaluates it and returns a `Result`
for each resource. A `Report` contains all results.
"""

from auditor.model.control import Control
from auditor.model.evidence import KINDS, Evidence
from auditor.model.gap import Gap
from auditor.model.place import At, Source
from auditor.model.record import Fact, Record
from auditor.model.report import Finding, Report, Result

__all__ = ["KINDS", "At", "Control", "Evidence", "Fact", "Finding", "Gap", "Record", "Report", "Result", "Source"]
