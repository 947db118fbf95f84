"""The work after the collectors grows linearly with the deployments. It is counted, not timed."""

import json

import pytest

from auditor.collect.resolve.services import inputs
from auditor.collect.resolve.services.credentials import outsider_credentials
from auditor.collect.resolve.services.inputs import registries
from auditor.policy.engine import opa
from tests import auditing
from tests.policy.engines import engine

HEAD = "on: {push: {branches: [main]}}\njobs:\n"
BUILD = "docker build -t ghcr.io/my-org/NAME:v1 --push ."
DEPLOY = "kubectl --token ${{ secrets.TOKEN }} -n production set image deploy/NAME app=ghcr.io/my-org/NAME:v1"


def job(name, script):
    return f"  {name}: {{runs-on: ubuntu-24.04, steps: [{{run: '{script.replace('NAME', name)}'}}]}}\n"


def one_workflow(names, script=f"{BUILD} && {DEPLOY}", head=HEAD):
    return {"deploy": head + "".join(job(name, script) for name in names)}


def many_workflows(names):
    return {name: HEAD + job(name, f"{BUILD} && {DEPLOY}") for name in names}


def after_builds(names):
    head = "on: {workflow_run: {workflows: [%s]}}\njobs:\n"
    builds = {f"build-{name}": f"name: {name}\n{HEAD}{job(name, BUILD)}" for name in names}
    return builds | {name: head % name + job(name, DEPLOY) for name in names}


def collect(folder, shape, count):
    workflows = folder / f"app{count}/.github/workflows"
    workflows.mkdir(parents=True)
    for name, text in shape([f"s{index:02}" for index in range(count)]).items():
        (workflows / f"{name}.yml").write_text(text)
    return auditing.collect(workflows.parents[1], jobs=1)


@pytest.mark.opa
@pytest.mark.slow
@pytest.mark.parametrize("shape", [one_workflow, many_workflows, after_builds])
def test_no_expression_is_evaluated_for_each_pair_of_deployments(tmp_path, monkeypatch, request, shape):
    modules = auditing.library().modules
    paths = {f"m{number}.rego": path for number, path in enumerate(modules)}
    evidence = {size: collect(tmp_path, shape, size) for size in (8, 16)}
    monkeypatch.setattr(opa.OpaServer, "start", lambda *_: None)  # only `opa eval` has a profiler
    policies = engine("opa", monkeypatch).load(modules, auditing.data(evidence[8]), built_in=auditing.library().ours)
    request.addfinalizer(policies.close)
    run, counts = opa._run, {}

    def run_with_profile(command, *arguments):
        if "eval" not in command:
            return run(command, *arguments)
        result = run([*command, "--profile", "--profile-limit", "100000"], *arguments)
        for entry in json.loads(result.stdout)["profile"]:
            line = paths.get(entry["location"]["file"]), entry["location"]["row"]
            counts.setdefault(line, {8: 0, 16: 0})[size] += entry["num_eval"]
        return result

    monkeypatch.setattr(opa, "_run", run_with_profile)
    for size in (8, 16):
        auditing.judge(evidence[size], "opa", policies=policies)
    assert any(count[16] == 2 * count[8] > 0 for count in counts.values())
    assert {line: count for line, count in counts.items() if count[16] > max(3 * count[8], 200)} == {}


@pytest.mark.parametrize(
    ("module", "function", "script", "head"),
    [
        (registries, "by_any_writer", f"{BUILD} && {DEPLOY}".replace("my-org/NAME", "my-org/app"), HEAD),
        (outsider_credentials, "_copy_job", "echo ${{ github.event.issue.title }} && " + DEPLOY, "on: issues\njobs:\n"),
    ],
    ids=["publishers", "outsiders"],
)
def test_paths_are_not_built_for_each_pair_of_jobs(tmp_path, monkeypatch, module, function, script, head):
    calls, original = [], getattr(module, function)
    monkeypatch.setattr(module, function, lambda *arguments: calls.append(1) or original(*arguments))
    collect(tmp_path, lambda names: one_workflow(names, script, head), 20)
    assert 0 < len(calls) <= 100


def test_the_search_for_outsiders_omits_the_owners_of_downloads(tmp_path, monkeypatch):
    searches = set()
    monkeypatch.setitem(inputs.WRITERS, "download", lambda use: searches.add(use.only_outsiders) or ())
    script = "curl https://example.com/a.sh | sh && echo ${{ github.event.issue.title }} && " + DEPLOY
    collect(tmp_path, lambda names: one_workflow(names, script, "on: issues\njobs:\n"), 1)
    assert searches == {False}
