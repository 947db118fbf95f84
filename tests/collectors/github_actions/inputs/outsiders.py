"""Workflows with inputs that a person without write access can choose."""

import yaml

OLD = "actions/checkout@v4.2.2"
HEAD = "${{ github.event.pull_request.head.sha }}"
TARGET, COMMENT = "pull_request_target", "issue_comment"


def run(script, **keys):
    return {"run": script, **keys}


def uses(action, **inputs):
    return {"uses": action, "with": inputs}


def script(text):
    return uses("actions/github-script@v8", script=text)


TEST = run("npm ci && npm test")
BUILD = [uses(OLD, ref=HEAD), TEST]


def evaluate(collect_jobs, on, jobs):
    jobs = {name: {"runs-on": "ubuntu-24.04", **job} for name, job in jobs.items()}
    build = "name: build\non: [push, pull_request]\njobs: {a: {runs-on: ubuntu-24.04, steps: [{run: make}]}}"
    found = collect_jobs(yaml.safe_dump({"on": on, "jobs": jobs}, width=1000), build=build)
    if any(item.outsiders for job in found if job.name == "work" for item in job.inputs or ()):
        return "open"
    return "unknown" if any(gap.kind == "job.inputs.outsiders" for gap in collect_jobs.gaps) else "closed"
