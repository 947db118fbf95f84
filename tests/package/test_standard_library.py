"""A program that calls `auditor` keeps its standard library and its import system."""

import subprocess
import sys

from tests import auditing

PROGRAM = """
import os, re, sys

def describe():
    return dict(vars(os)), dict(vars(re)), list(sys.meta_path)

before = describe()
from auditor import api

runtime = api.Runtime(offline=True, on_progress=lambda _: states.append(describe()))
states = [describe()]
assert api.audit(sys.argv[1], runtime).results
assert len(states) > 1
assert all(state == before for state in [*states, describe()])
"""


def test_an_audit_patches_neither_os_nor_re_nor_the_import_system(tmp_path):
    folder = auditing.lay(auditing.FIXTURES / "base/flow", None, tmp_path / "tree")
    done = subprocess.run([sys.executable, "-c", PROGRAM, folder], capture_output=True, text=True, check=False)
    assert (done.returncode, done.stderr) == (0, "")
