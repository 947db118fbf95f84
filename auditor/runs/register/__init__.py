"""The register of changes: store what was read, and test each change.

storing.py      the readings in the run store
planning.py     what must still be read
patterns.py     descriptions that were read with another ticket pattern
facts.py        the first known value of each fact, and contradictions
imports.py      readings from a file in the repository, which only supply missing values
differences.py  how two readings of a fact differ
rules.py        the branch rules at a time
shipping.py     the deployments and the release that contain a change
processes.py    the process and the other system of a change
requests.py, approvals.py, checks.py, deployments.py    the tests
ancestry.py     deployed commits that are on no production branch
excerpt.py      the readings of one period, for a bundle
building.py     the rows and the sample
waiver_people.py    the waivers whose requester and approver are valid
completeness.py whether the sources agree, and how far back they reach

The register uses neither the evidence document nor policies. Collectors yield readings (auditor/model/readings.py),
which the store keeps unchanged. The register is derived from them without a clock or a network, so that
`auditor verify` can derive it again.
"""

from auditor.runs.register.building import build_register
from auditor.runs.register.settings import register_settings
from auditor.runs.register.storing import has_register, load_readings

__all__ = ["build_register", "has_register", "load_readings", "register_settings"]
