"""Audit a folder of Git checkouts offline with two builds, and print the facts and results that differ.

Each line has a path, the earlier value and the later value. The exit code is 1 if anything differs or a build fails.
"""

import argparse
import json
import os
import subprocess
import sys
import tempfile
from difflib import SequenceMatcher
from pathlib import Path

AS_OF = "2027-01-01T00:00:00Z"
ABSENT = "(absent)"
UNSET_VARIABLES = ("AUDITOR_", "GIT", "PYTHONDONTWRITEBYTECODE")
"""Prefixes of the variables that change an audit, or that make each process compile its modules again."""
WIDTH = 200
"""Characters that are printed of each value."""


class BuildError(Exception):
    """A build wrote no evidence or no report."""


def find_checkouts(folder, filters):
    """Return the checkouts in the first two levels of a folder by name, if the name contains one of the filters."""
    paths = [git.parent for git in folder.glob("*/.git")] or [git.parent for git in folder.glob("*/*/.git")]
    named = {"+".join(path.relative_to(folder).parts): path for path in sorted(paths)}
    return {name: path for name, path in named.items() if any(part.lower() in name.lower() for part in filters or [""])}


def run_build(executable, arguments, checkout, output):
    """Run a command that writes `output`, unless this file exists, and return its content."""
    if not output.exists():
        output.parent.mkdir(parents=True, exist_ok=True)
        environment = {name: value for name, value in os.environ.items() if not name.startswith(UNSET_VARIABLES)}
        command = [executable, *arguments, "--quiet", "--jobs=1"]
        process = subprocess.run(command, cwd=checkout, env=environment, capture_output=True, text=True, check=False)
        if not output.exists():
            raise BuildError(f"`{executable} {arguments[0]}` failed: {process.stderr.strip()[-600:]}")
    return json.loads(output.read_bytes())


def audit(executable, checkout, folder, options):
    """Return the jobs, pipelines, gaps, assumptions and results of a checkout. Files in `folder` are reused."""
    path = folder / ("pipelines.json" if options.fast else "evidence.json")
    sources = ["--source=github_actions"] * options.fast
    collect = ["collect", "--offline", f"--as-of={AS_OF}", f"--output={path}", *sources]
    evidence = run_build(executable, collect, checkout, path)
    found = {kind: evidence.get(kind, {}) for kind in ("job", "pipeline", "scope")}
    found["gaps"] = [gap if options.messages else [gap["kind"], gap["path"]] for gap in evidence.get("gaps", [])]
    found["assumed"] = evidence.get("assumed", [])
    if not options.fast:
        output = folder / "report.json"
        report = run_build(executable, ["evaluate", path, f"--format=json={output}"], checkout, output)
        found["result"] = {
            f"{result['control']} {result['aspect']} {result['subject']}": summarize_result(result, options.messages)
            for result in report["results"]
        }
    return remove_fields(found, options.ignore)


def summarize_result(result, with_messages):
    if not with_messages:
        return result["status"]
    findings = [{name: finding[name] for name in ("message", "fix")} for finding in result["findings"]]
    return {"status": result["status"], "findings": findings, "reasons": result["reasons"]}


def remove_fields(value, names):
    """Return a JSON value without the named fields, at any depth."""
    if isinstance(value, dict):
        return {name: remove_fields(item, names) for name, item in value.items() if name not in names}
    return [remove_fields(item, names) for item in value] if isinstance(value, list) else value


def format_value(value):
    """Return a value in one line. A record loses its empty fields, and its location becomes a line number."""
    if isinstance(value, dict):
        value = {name: item for name, item in value.items() if item not in ("", [], {})}
        if isinstance(value.get("at"), dict):
            value["line"] = value.pop("at").get("line")
    text = value if value is ABSENT else json.dumps(value, ensure_ascii=False)
    return text if len(text) <= WIDTH else f"{text[:WIDTH]}…"


def find_differences(earlier, later, path=""):
    """Yield one line for each difference between two JSON values. An inserted item does not shift the others."""
    if earlier == later:
        return
    if isinstance(earlier, dict) and isinstance(later, dict):
        for name in sorted(earlier.keys() | later.keys()):
            step = f".{name}" if name.isidentifier() else f"[{name}]"
            yield from find_differences(earlier.get(name, ABSENT), later.get(name, ABSENT), path + step)
    elif isinstance(earlier, list) and isinstance(later, list):
        texts = ([json.dumps(item, sort_keys=True) for item in items] for items in (earlier, later))
        for _, start, end, later_start, later_end in SequenceMatcher(None, *texts, autojunk=False).get_opcodes():
            before, after = dict(enumerate(earlier[start:end])), dict(enumerate(later[later_start:later_end]))
            for index in sorted(before.keys() | after.keys()):
                pair = before.get(index, ABSENT), after.get(index, ABSENT)
                yield from find_differences(*pair, f"{path}[{start + index}]")
    else:
        yield f"{path.lstrip('.')}: {format_value(earlier)} -> {format_value(later)}"


def parse_arguments(arguments):
    def absolute(text):
        return Path(text).absolute()

    parser = argparse.ArgumentParser(prog="python -m tests.compare_builds", description=__doc__)
    parser.add_argument("checkouts", type=absolute, help="Folder with checkouts, as NAME or OWNER/NAME.")
    parser.add_argument("earlier", type=absolute, help="The `auditor` executable of the earlier build.")
    parser.add_argument("later", type=absolute, help="The `auditor` executable of the later build.")
    parser.add_argument("--cache", type=absolute, help="Outputs of the earlier build. Empty it if an input changes.")
    parser.add_argument("--keep", type=absolute, help="Folder for the outputs of the later build.")
    parser.add_argument("--only", nargs="+", metavar="TEXT", help="Compare the checkouts whose name has such a text.")
    parser.add_argument("--ignore", nargs="+", default=[], metavar="FIELD", help="Fields to ignore, at any depth.")
    parser.add_argument("--fast", action="store_true", help="Read only GitHub Actions, and evaluate no policies.")
    parser.add_argument("--messages", action="store_true", help="Also compare the texts of findings and gaps.")
    return parser.parse_args(arguments)


def main(arguments=None):
    options = parse_arguments(arguments)
    checkouts = find_checkouts(options.checkouts, options.only)
    if options.fast:
        checkouts = {name: path for name, path in checkouts.items() if any(path.glob(".github/workflows/*.y*ml"))}
    if not checkouts:
        sys.exit(f"{options.checkouts} has no checkout to compare. Check the folder and `--only`.")
    differing = 0
    for name, checkout in checkouts.items():
        with tempfile.TemporaryDirectory() as scratch:
            cached, kept = (options.cache or Path(scratch, "earlier")) / name, (options.keep or Path(scratch)) / name
            for output in ("pipelines.json", "evidence.json", "report.json"):
                (kept / output).unlink(missing_ok=True)
            try:
                earlier = audit(options.earlier, checkout, cached, options)
                lines = list(find_differences(earlier, audit(options.later, checkout, kept, options)))
            except BuildError as error:
                lines = [str(error)]
        if lines:
            differing += 1
            print(name, *lines, sep="\n  ", flush=True)
    print(f"{differing} of {len(checkouts)} checkouts differ.")
    return int(differing > 0)


if __name__ == "__main__":
    sys.exit(main())
