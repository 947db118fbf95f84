"""Clones that lack objects, and their files."""

import re
import subprocess

CI = ".github/workflows/ci.yml"
WORKFLOW = "on: issues\npermissions: {}\njobs:\n  a:\n    runs-on: ubuntu-latest\n    steps:\n      - run: echo a\n"
HARMLESS = {CI: WORKFLOW.replace("echo a", "echo b")}
SOURCES = {"auditor.yaml": "sources: {repository: {path: .}, github_actions: {path: .github/workflows}}\n"}


def run_hint(error):
    subprocess.run(["sh", "-c", re.search(r"run `(.*)`\.", error)[1]], check=True, capture_output=True)


def missing_objects(folder):
    command = ["git", "rev-list", "--objects", "--all", "--missing=print"]
    return subprocess.run(command, cwd=folder, check=True, capture_output=True, text=True).stdout.count("?")
