"""Says for each folder what an audit of it finds, as a hash: `python -m tests.helpers.ordering FOLDER...`, and for the demo.
Python orders sets in another way in each process, or as PYTHONHASHSEED says."""

import hashlib
import json
import sys
from pathlib import Path

import msgspec

from auditor.model import Evidence
from tests import auditing


def found(evidence: Evidence) -> str:
    """The hash of the report, which holds that of the evidence."""
    return hashlib.sha256(msgspec.json.encode(auditing.judge(evidence))).hexdigest()


if __name__ == "__main__":
    seen = {name: found(auditing.collect(Path(name))) for name in sys.argv[1:]}
    print(json.dumps({**seen, "demo": found(auditing.demo())}))
