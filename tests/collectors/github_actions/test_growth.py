"""The work for a workflow grows linearly with its size, and a workflow beyond a limit is a gap. Work is counted in calls."""

import shutil
import sys

import pytest

from auditor.analysis.steps.files import path_patterns
from auditor.collectors.github_actions import budget, collecting, forecast
from auditor.collectors.github_actions.calls import expand
from auditor.collectors.github_actions.credentials import secrets
from auditor.collectors.github_actions.events import event_scripts, pipelines
from auditor.collectors.github_actions.parsing import oversized
from auditor.collectors.github_actions.values import certain_values, lookup
from auditor.model.place import At
from auditor.readers.shell import run
from auditor.readers.shell.runners.make_parsing import Makefile
from auditor.readers.shell.state import Repository, Script, State
from auditor.readers.text import recent_results

PUSH = "on: {push: {branches: [main]}}\njobs:\n"
DEPLOY = "helm upgrade app ./chart -n production"


def job(name, needs=(), more="", script="make test"):
    return f"  {name}: {{runs-on: x, needs: [{', '.join(needs)}], {more} steps: [{{run: '{script}'}}]}}\n"


def chain(count, more="", head=PUSH, script="make test"):
    return head + "".join(job(f"j{index}", [f"j{index - 1}"][:index], more, script) for index in range(count))


def accepts_skipped(count):
    return chain(count, "if: '!failure() && !cancelled()',")


def fails_for_outsiders(count):
    return chain(count, "if: always(),", "on: issue_comment\njobs:\n", "exit 1")


def reads_all_results(count):
    names = [f"j{index}" for index in range(count)]
    tests = " && ".join(f"(needs.{name}.result == 'success' || needs.{name}.result == 'skipped')" for name in names)
    last = job("deploy", names, f'if: "always() && {tests}",', DEPLOY)
    return PUSH + "".join(job(name, more="if: vars.TEST, environment: test,") for name in names) + last


def reads_inputs(count):
    head = "on: {workflow_dispatch: {inputs: {go: {type: boolean}}}}\njobs:\n"
    return head + "".join(job(f"j{index}", more="if: inputs.go,", script=DEPLOY) for index in range(count))


def deploys_over_ssh(count):
    inputs = "host: prod, key: '${{ secrets.SSH_KEY }}', script: git pull && pm2 restart app && curl -f localhost"
    step = f"      - {{uses: appleboy/ssh-action@v1, with: {{{inputs}}}}}\n"
    return PUSH + "  deploy:\n    runs-on: x\n    steps:\n" + step * count


def scans(count, condition="vars.SCAN", push="success()"):
    steps = ["run: docker build -t my-org/app:1 ."]
    steps += [f"if: '{condition}', run: trivy image --exit-code 1 my-org/app:1"] * count
    steps.append(f"if: '{push}', run: docker push my-org/app:1")
    return PUSH + "  build:\n    runs-on: x\n    steps:\n" + "".join(f"      - {{{step}}}\n" for step in steps)


@pytest.fixture
def count_calls(collect_jobs, tmp_path):
    """Return how often a function, or any function, is called for a workflow."""

    def count_calls(text, function=None):
        calls = 0

        def count(frame, event, _):
            nonlocal calls
            calls += event == "call" and (function is None or frame.f_code is function.__code__)

        shutil.rmtree(tmp_path / ".github", ignore_errors=True)
        outer = sys.getprofile()
        sys.setprofile(count)
        try:
            assert collect_jobs(text)
        finally:
            sys.setprofile(outer)
        return calls

    return count_calls


@pytest.mark.parametrize(
    "shape",
    [
        chain,
        accepts_skipped,
        fails_for_outsiders,
        reads_all_results,
        reads_inputs,
        deploys_over_ssh,
        scans,
    ],
)
def test_ten_times_the_jobs_take_at_most_twelve_times_the_calls(count_calls, shape):
    count_calls(shape(2))  # imports modules and compiles patterns
    assert count_calls(shape(80)) <= 12 * count_calls(shape(8))


@pytest.mark.parametrize(
    ("condition", "push", "fails"),
    [
        ("always()", "success()", True),
        ("success()", "always()", False),
        ("vars.SCAN", "vars.SCAN", True),
        ("vars.SCAN", "success()", False),
    ],
)
def test_pairs_of_scans_do_not_count_toward_the_limit(collect_jobs, monkeypatch, condition, push, fails):
    monkeypatch.setattr(budget, "MAX_OPERATIONS", 10_000)
    (build,) = collect_jobs(scans(100, condition, push))
    assert [scan.fails for scan in build.scans] == [fails] * 100


def test_a_script_and_a_makefile_are_evaluated_once_for_all_matrix_values(count_calls, tmp_path):
    (tmp_path / "Makefile").write_text("a b c:\n\tpytest\n")
    matrix = "strategy: {matrix: {to: [a, b, c]}},"
    assert count_calls(PUSH + job("test", more=matrix, script="make a"), run.run) == 1
    assert count_calls(PUSH + job("test", more=matrix, script="make ${{ matrix.to }}"), Makefile.add_file) == 1


@pytest.mark.parametrize(
    ("script", "recipes"),
    [
        ("helm upgrade app ./chart -n $TO", ""),
        ("make deploy", "TO ?= test\ndeploy:\n\thelm upgrade app ./chart -n $(TO)\n"),
        ("make deploy", "deploy:\nifeq ($(TO),production)\n\t" + DEPLOY + "\nelse\n\tpytest\nendif\n"),
    ],
)
def test_a_script_is_evaluated_again_if_it_reads_what_differs(collect_jobs, tmp_path, script, recipes):
    (tmp_path / "Makefile").write_text(recipes)
    head = (
        "on: [schedule, push]\nenv: {TO: \"${{ github.event_name == 'push' && 'production' || 'staging' }}\"}\njobs:\n"
    )
    jobs = collect_jobs(head + job("deploy", script=script))
    assert ["production" in {touch.namespace for touch in each.touches} for each in jobs] == [False, True]


@pytest.mark.parametrize(
    ("module", "limit", "reason"),
    [
        (expand, "MAX_RUN_JOBS", "more than 4 jobs"),
        (pipelines, "MAX_RUN_STEPS", "more than 4 steps"),
        (pipelines, "MAX_PAIRS", "more than 4 pairs of jobs"),
        (budget, "MAX_OPERATIONS", "more than 4 operations"),
    ],
)
def test_a_workflow_beyond_a_limit_is_a_gap(collect_jobs, monkeypatch, module, limit, reason):
    monkeypatch.setattr(module, limit, 4)
    assert collect_jobs(chain(5)) == []
    assert {gap.kind for gap in collect_jobs.gaps if reason in gap.reason} >= {"pipeline", "job", "gate", "deployment"}


@pytest.mark.parametrize(
    ("text", "is_refused"),
    [
        (deploys_over_ssh(3), True),
        (chain(3, script=f"{DEPLOY} && curl -f https://example.com/health"), True),
        (chain(3, script=f"npx prisma migrate deploy && {DEPLOY}"), True),
        (chain(5, script=DEPLOY), False),
        (chain(1, "strategy: {matrix: {to: [a, b, c]}},", script=DEPLOY + "-${{ matrix.to }} && curl -f $URL"), False),
    ],
    ids=["steps", "jobs", "migrations", "untested", "matrix"],
)
def test_too_many_tested_deployments_are_a_gap(collect_jobs, monkeypatch, text, is_refused):
    monkeypatch.setattr(collecting, "MAX_TEST_PAIRS", 4)
    assert (collect_jobs(text) == []) == is_refused
    assert any("more than 4 pairs of a deployment" in gap.reason for gap in collect_jobs.gaps) == is_refused


@pytest.mark.parametrize(
    ("text", "is_refused"),
    [
        (chain(3, script=f"docker push my-org/a:1 && {DEPLOY}"), True),
        (chain(2, script=f"docker push my-org/a:1 && {DEPLOY}"), False),
        (chain(5, script="docker push my-org/a:1"), False),
        (chain(1, "strategy: {matrix: {n: [a, b, c]}},", script="docker push o/${{ matrix.n }} && " + DEPLOY), False),
    ],
    ids=["many", "few", "undeployed", "matrix"],
)
def test_too_many_pushes_before_deployments_are_a_gap(collect_jobs, monkeypatch, text, is_refused):
    monkeypatch.setattr(budget, "MAX_IMAGE_PAIRS", 4)
    assert (collect_jobs(text) == []) == is_refused
    assert any("4 pairs of a deployment and a pushed image" in gap.reason for gap in collect_jobs.gaps) == is_refused


def test_a_script_is_evaluated_again_if_the_variable_with_its_folder_differs():
    def find_script(path):
        return Script('cd "$(dirname "$TOOL")"', locate) if path == "run.sh" else None

    def locate(line):
        return At(source="workflow", line=line + 1)

    def list_words(tool):
        start = State(locate, find_script, str, repository, variables={"TOOL": (tool,)})
        state, _ = run.run_once("bash run.sh", start, needs_all_variables=False, note_work=lambda _: None)
        return state.commands[-1].words

    repository = Repository()
    assert list_words("/workspace/a/tool") == ["cd", "/workspace/a"]
    assert list_words("/workspace/b/tool") == ["cd", "/workspace/b"]


def test_the_results_that_were_not_used_for_the_longest_time_are_removed_at_the_limit():
    results, computed = recent_results.Memo(), []
    for key in "abacab":
        results.evaluate(key, {}, lambda _, key=key: (computed.append(key), recent_results.MAX_BYTES * 2 // 5))
    assert computed == ["a", "b", "c", "b"]


def test_the_size_of_a_result_includes_its_texts():
    def estimate(text):
        state = State(lambda _: At(source="workflow"), lambda _: None, str)
        run.run(f"echo {text} >> file\n" * 10, state)
        return state.estimate_bytes()

    assert estimate("a" * 1000) > estimate("a") + 50_000


@pytest.mark.parametrize(("count", "evaluated"), [(8, 8), (16, 2), (60, 2)])
def test_repeated_scripts_are_refused_from_an_estimate(collect_jobs, tmp_path, monkeypatch, scripts, count, evaluated):
    (tmp_path / "test.sh").write_text("pytest $1\n" * 100)
    monkeypatch.setattr(budget, "MAX_OPERATIONS", 6000)
    jobs = collect_jobs(PUSH + "".join(job(f"j{index}", script=f"bash test.sh {index}") for index in range(count)))
    assert len(scripts) == evaluated
    assert bool(jobs) == (count == evaluated) != any("6,000 operations" in gap.reason for gap in collect_jobs.gaps)


@pytest.mark.parametrize(
    ("name", "calls", "evaluated"), [("two", 2, 4), ("two", 3, 0), ("wrapper", 2, 2), ("wrapper", 3, 0)]
)
def test_called_workflows_are_evaluated_completely_or_not_at_all(collect_jobs, monkeypatch, name, calls, evaluated):
    monkeypatch.setattr(expand, "MAX_RUN_JOBS", 4)
    head = "on: workflow_call\njobs:\n"
    text = PUSH + "".join(f"  c{index}: {{uses: ./.github/workflows/{name}.yml}}\n" for index in range(calls))
    wrapper = head + "  call: {uses: ./.github/workflows/one.yml}\n"
    files = {"two": chain(2, head=head)} if name == "two" else {"wrapper": wrapper, "one": chain(1, head=head)}
    assert len(collect_jobs(text, **files)) == evaluated
    assert any("more than 4 jobs" in gap.reason for gap in collect_jobs.gaps) == (not evaluated)


@pytest.mark.parametrize(
    ("text", "is_refused"),
    [
        (chain(12, script=DEPLOY), True),
        (chain(12, script="docker push my-org/a:1"), True),
        (chain(12, script="kubectl rollout status deploy/app -n production"), False),
        (chain(1, f"strategy: {{matrix: {{n: {list(range(12))}}}}},", script=DEPLOY + "-${{ matrix.n }}"), False),
    ],
    ids=["deployments", "pushes", "waits", "matrix"],
)
def test_the_limit_includes_the_controls_for_each_job_with_changes(collect_jobs, monkeypatch, text, is_refused):
    monkeypatch.setattr(budget, "MAX_OPERATIONS", 6000)
    assert (collect_jobs(text) == []) == is_refused
    assert any("6,000 operations" in gap.reason for gap in collect_jobs.gaps) == is_refused


def test_the_system_of_a_runner_is_not_determined_for_each_step(collect_jobs, monkeypatch):
    calls = []
    monkeypatch.setattr(event_scripts, "runs_on_windows", calls.append)
    steps = ", ".join(f"{{id: s{index}, run: 'echo a=b >> $GITHUB_OUTPUT'}}" for index in range(40))
    outputs = "{a: '${{ steps.s39.outputs.a }}'}"
    later = job("b", ["a"], "if: needs.a.outputs.a == 'b',", DEPLOY)
    collect_jobs(f"{PUSH}  a: {{runs-on: x, outputs: {outputs}, steps: [{steps}]}}\n{later}")
    assert 0 < len(calls) < 5


def test_a_written_variable_is_not_resolved_again_for_each_later_step(count_calls):
    steps = "".join(f"      - {{if: vars.GO, run: echo V{index}=1 >> $GITHUB_ENV}}\n" for index in range(30))
    assert count_calls(f"{PUSH}  a:\n    runs-on: x\n    steps:\n{steps}", certain_values._replace_unset) <= 2 * 30


@pytest.mark.parametrize(
    ("function", "plain", "other"),
    [
        (secrets._evaluate_secrets, "${{ secrets.A }}", "${{ secrets.A || secrets.B }}"),
        (lookup.Lookup._globalize, "tool ${{ github.sha }}", "tool ${{ env.A }}"),
    ],
)
def test_plain_texts_are_not_evaluated(count_calls, function, plain, other):
    assert count_calls(chain(1, script=plain), function) == 0 < count_calls(chain(1, script=other), function)


def test_global_expressions_count_by_their_length():
    assert lookup._measure_global_text("${{ github.run_attempt }} ${{ vars.A }} ${{ github.run_attempt }}") == 2


@pytest.mark.parametrize(
    ("pattern", "name", "matches"),
    [("{app,web}", "web", True), ("{app,web}", "we", False), ("{app,w*}", "web", True), ("x{a,b}", "xb", True)],
)
def test_a_list_of_artifacts_matches_each_of_its_names(pattern, name, matches):
    assert path_patterns.matches(pattern, name) is matches


@pytest.mark.parametrize(("count", "script", "is_refused"), [(5, DEPLOY, True), (4, DEPLOY, False), (5, "make", False)])
def test_too_many_deployments_are_a_gap(collect_jobs, monkeypatch, count, script, is_refused):
    monkeypatch.setattr(budget, "MAX_DEPLOYMENTS", 4)
    assert (collect_jobs(chain(count, script=script)) == []) == is_refused
    assert any("more than 4 deployments" in gap.reason for gap in collect_jobs.gaps) == is_refused


@pytest.fixture
def scripts(monkeypatch):
    """The texts of the evaluated scripts."""
    texts, run_script = [], run.run
    monkeypatch.setattr(run, "run", lambda text, state: (texts.append(text), run_script(text, state)))
    return texts


@pytest.mark.parametrize(
    ("count", "script", "most"),
    [(90, "toolN;" * 15, 8), (8, "echo N " + "a" * 4000, 0), (100, "toolN " + "a" * 100, 0)],
    ids=["commands", "text", "text and steps"],
)
def test_different_scripts_are_refused_early(collect_jobs, monkeypatch, scripts, count, script, most):
    monkeypatch.setattr(budget, "MAX_OPERATIONS", 7500)
    monkeypatch.setattr(forecast, "MIN_SAMPLE", 5)
    assert not collect_jobs(PUSH + "".join(job(f"j{n}", script=script.replace("N", str(n))) for n in range(count)))
    assert any("7,500 operations" in gap.reason for gap in collect_jobs.gaps)
    assert len(scripts) <= most


def test_deployments_are_refused_early(collect_jobs, monkeypatch, scripts):
    monkeypatch.setattr(budget, "MAX_OPERATIONS", 10_000)
    monkeypatch.setattr(budget, "MAX_DEPLOYMENTS", 20)
    steps = "".join(f"      - run: {DEPLOY}-{index}\n" for index in range(21))
    assert not collect_jobs(f"{PUSH}  a:\n    runs-on: x\n    steps:\n{steps}")
    assert any("20 deployments" in gap.reason for gap in collect_jobs.gaps)
    assert len(scripts) < 10


def test_one_long_script_is_not_expected_of_other_steps(collect_jobs, tmp_path, monkeypatch):
    (tmp_path / "test.sh").write_text("pytest $1\n" * 400)
    monkeypatch.setattr(budget, "MAX_OPERATIONS", 10_000)
    monkeypatch.setattr(forecast, "MIN_SAMPLE", 1)
    others = "".join(job(f"j{index}", script=f"tool{index}") for index in range(70))
    assert len(collect_jobs(PUSH + job("a", script="bash test.sh") + others)) == 71


def test_a_workflow_that_exceeds_the_limit_at_its_end_is_finished():
    work = budget.Budget(is_limited=True)
    work.spend(budget.MAX_OPERATIONS + 1)
    with pytest.raises(budget.TooLargeError):
        work.spend(budget.MAX_OPERATIONS // 5)


def test_only_the_files_of_an_oversized_workflow_are_not_parsed(collect_jobs, monkeypatch):
    def call(*names):
        return "".join(f"  {name}:\n    uses: ./.github/workflows/{name}.yml\n" for name in names)

    monkeypatch.setattr(oversized, "MAX_RUN_BYTES", 1000)
    head = "on: workflow_call\njobs:\n"
    files = {
        "huge": PUSH + call("outer", "shared", "own"),
        "outer": head + call("inner"),
        "inner": chain(20, head=head),
    }
    own = chain(1, head="on: [workflow_call, workflow_dispatch]\njobs:\n")
    assert len(collect_jobs(PUSH + call("shared"), shared=chain(2, head=head), own=own, **files)) == 3
    reasons = {gap.reason for gap in collect_jobs.gaps if gap.kind == "job"}
    cause = "was not evaluated, because huge.yml and its called workflows have more than 1,000 bytes."
    assert reasons == {f".github/workflows/{name}.yml {cause}" for name in files}


def test_deployments_are_not_expected_of_other_steps(collect_jobs, monkeypatch):
    monkeypatch.setattr(budget, "MAX_OPERATIONS", 10_000)
    monkeypatch.setattr(budget, "MAX_DEPLOYMENTS", 20)
    monkeypatch.setattr(forecast, "MIN_SAMPLE", 2)
    others = "".join(job(f"z{index}", script=f"echo {index}") for index in range(50))
    assert len(collect_jobs(chain(3, script=DEPLOY) + others)) == 53


def test_an_action_evaluates_each_input_once_for_each_call(count_calls, collect_jobs, tmp_path):
    def call(reads):
        steps = ", ".join(["{shell: bash, run: 'helm upgrade app ./chart -n ${{ inputs.to }}'}"] * reads)
        (tmp_path / "action.yml").write_text(f"inputs: {{to: {{}}}}\nruns: {{using: composite, steps: [{steps}]}}")
        calls = "{uses: actions/checkout@v4}, {uses: ./, with: {to: staging}}, {uses: ./, with: {to: production}}"
        return f"{PUSH}  deploy: {{runs-on: x, steps: [{calls}]}}\n"

    assert count_calls(call(5), lookup.Lookup._evaluate_input) == 2
    shutil.rmtree(tmp_path / ".github")
    (deploy,) = collect_jobs(call(1))
    assert [touch.namespace for touch in deploy.touches] == ["staging", "production"]


def test_a_repeated_argument_discloses_a_secret_that_was_written_in_between(collect_jobs):
    script = 'tool "$(base64 f)"; echo "$API_TOKEN" > f; tool "$(base64 f)"'
    (build,) = collect_jobs(PUSH + job("build", more="env: {API_TOKEN: '${{ secrets.API_TOKEN }}'},", script=script))
    assert [each.secret for each in build.disclosures] == ["API_TOKEN"]
