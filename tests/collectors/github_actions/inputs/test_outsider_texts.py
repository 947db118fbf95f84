"""The texts and files of outsiders that pass through actions, scripts, downloads and other jobs."""

import pytest
import yaml

from tests.collectors.github_actions.inputs.outsiders import (
    BUILD,
    COMMENT,
    HEAD,
    OLD,
    TARGET,
    TEST,
    evaluate,
    run,
    script,
    uses,
)

ISSUES = "issues"
BODY = {"env": {"B": "${{ github.event.issue.body }}"}}
JSON = "${{ toJSON(github.event.issue.title) }}"
NUMBER = "${{ github.event.issue.number }}"
BASE = "${{ github.event.pull_request.base.sha }}"
ISSUE = "context.payload.issue"


def echo(step, name="x"):
    return [step | {"id": "a"}, run(f"echo ${{{{ steps.a.outputs.{name} }}}}")]


def output(value, before=""):
    return echo(run(f'{before}echo "x={value}" >> "$GITHUB_OUTPUT"', **BODY))


CASES = {
    "issue form": ("open", ISSUES, echo(uses("a/github-issue-parser@v3"))),
    "form of another text": ("closed", ISSUES, echo(uses("issue-ops/parser@v4", body="text"))),
    "unread action": ("unknown", COMMENT, echo(uses("a/b@v2"))),
    "number of an unread action": ("closed", COMMENT, echo(uses("a/b@v2"), "number")),
    "found comment": ("unknown", ISSUES, echo(uses("peter-evans/find-comment@v3"), "comment-body")),
    "known action": ("closed", TARGET, echo(uses("dorny/paths-filter@v3"), "changes")),
    "language model": ("unknown", ISSUES, echo(uses("actions/ai-inference@v1", prompt=BODY["env"]["B"]))),
    "copy": ("open", ISSUES, echo(script(f"core.setOutput('x', {ISSUE}.title)"))),
    "result": ("open", "discussion", echo(script("return context.payload.discussion.body"), "result")),
    "part": ("open", COMMENT, echo(script(f"const a = {ISSUE}.body;\ncore.setOutput('x', a.split(' ')[1]);"))),
    "checked copy": (
        "unknown", ISSUES, echo(script(f"const a = {ISSUE}.body\nif (!/^a$/.test(a)) return\ncore.setOutput('x', a)")),
    ),
    "copy of a number": ("closed", COMMENT, echo(script(f"core.setOutput('x', {ISSUE}.number)"))),
    "number or computed": (
        "unknown", ISSUES, echo(script(f"core.setOutput('x', {ISSUE}.number)\ncore.setOutput('x', f({ISSUE}))")),
    ),
    "variable": ("open", ISSUES, [script(f"core.exportVariable('X', {ISSUE}.title)"), run("echo ${{ env.X }}")]),
    "child process": ("unknown", ISSUES, [script(f"execSync(`echo ${{{ISSUE}.title}}`)")]),
    "JSON in JavaScript": ("closed", ISSUES, [script(f"// it's data\nconst a = 'b', c = {JSON};")]),
    "JSON in a template": ("open", ISSUES, [script(f"const a = `\ntitle: {JSON}`;")]),
    "JSON in a quoted document": ("closed", ISSUES, [run(f"cat > a.json <<'END'\n{JSON}\nEND\n")]),
    "JSON in a document": ("open", ISSUES, [run(f"cat > a.json <<END\n{JSON}\nEND\n")]),
    "program sets outputs": ("unknown", ISSUES, echo(run("python3 parse.py", **BODY))),
    "program without the text": ("closed", ISSUES, echo(run("python3 parse.py"))),
    "program prints": ("unknown", ISSUES, output('$(python3 parse.py "$B")')),
    "captured text": ("open", ISSUES, output("${BASH_REMATCH[1]}", '[[ "$B" =~ /run(.*) ]] && ')),
    "captured number": ("closed", ISSUES, output("${BASH_REMATCH[1]}", '[[ "$B" =~ /run([0-9]+) ]] && ')),
    "PowerShell": ("unknown", ISSUES, [run('"X=$env:B" >> $env:GITHUB_ENV', shell="pwsh", **BODY)]),
    "agent": ("open", ISSUES, [run('claude -p "$B"', **BODY)]),
    "file names of a fork": ("open", TARGET, [uses(OLD, ref=HEAD), *output("$(git diff --name-only main | xargs)")]),
    "own file names": ("closed", TARGET, [uses(OLD), *output("$(git diff --name-only HEAD~ | xargs)")]),
    "patch": ("open", COMMENT, [uses(OLD), run(f"gh pr diff {NUMBER} | git apply"), TEST]),
    "patch is only read": ("closed", COMMENT, [uses(OLD), run(f"gh pr diff {NUMBER} | wc -l"), TEST]),
    "mail": ("open", TARGET, [uses(OLD), run("curl ${{ github.event.pull_request.patch_url }} | git am"), TEST]),
    "archive": ("open", TARGET, [run(f"curl -o a.tgz https://github.com/a/b/archive/{HEAD}.tar.gz; tar xf a.tgz"), TEST]),
    "raw file": ("open", TARGET, [run(f"curl https://raw.githubusercontent.com/a/b/{HEAD}/a.sh | bash")]),
    "raw file of the base": ("closed", TARGET, [run(f"curl https://raw.githubusercontent.com/a/b/{BASE}/a.sh | bash")]),
    "package": ("open", TARGET, [run(f"pip install git+https://github.com/a/b@{HEAD}")]),
    "checkout by an action": ("open", COMMENT, [uses(OLD), uses("a/action-checkout-pr@v1", pr=NUMBER), TEST]),
    "checkout by hub": ("open", COMMENT, [uses(OLD), run(f"hub pr checkout {NUMBER}"), TEST]),
}  # fmt: skip


@pytest.mark.parametrize("name", CASES)
def test_a_text_keeps_its_origin(collect_jobs, name):
    expected, on, steps = CASES[name]
    assert evaluate(collect_jobs, on, {"work": {"steps": steps}}) == expected


SIZE = run('echo "size=$(du -s)" >> "$GITHUB_OUTPUT"', id="a")
OUTPUT = "${{ needs.build.outputs.size }}"


@pytest.mark.parametrize(
    ("first", "step", "expected"),
    [
        ([*BUILD, SIZE], run(f"echo {OUTPUT}"), "open"),
        ([*BUILD, SIZE], run('echo "$A"', env={"A": OUTPUT}), "closed"),
        ([SIZE, *BUILD], run(f"echo {OUTPUT}"), "closed"),
    ],
)
def test_the_code_of_a_fork_chooses_later_outputs(collect_jobs, first, step, expected):
    build = {"steps": first, "outputs": {"size": "${{ steps.a.outputs.size }}"}}
    assert evaluate(collect_jobs, TARGET, {"build": build, "work": {"needs": "build", "steps": [step]}}) == expected


def test_the_finding_has_the_line_in_the_script_of_an_action(collect_jobs):
    (job,) = collect_jobs(
        "on: issues\njobs:\n  a:\n    runs-on: ubuntu-24.04\n    steps:\n      - uses: actions/github-script@v8\n"
        "        with:\n          script: |\n            a()\n            b('${{ github.event.issue.title }}')\n"
    )
    assert [item.at.line for item in job.inputs if item.outsiders] == [10]


NPM = {"env": {"NPM_TOKEN": "${{ secrets.NPM_TOKEN }}"}}


@pytest.mark.parametrize(
    ("step", "publishes"),
    [
        (run("npx semantic-release", **NPM), True),
        (run("npx semantic-release --dry-run", **NPM), False),
        (run("npx semantic-release"), False),
        (uses("cycjimmy/semantic-release-action@v4") | NPM, True),
        (run("maturin publish"), True),
        (run("npx jsr publish"), True),
        (run("bundle exec rake release"), True),
        (run("dotnet pack\ndotnet nuget push a.nupkg", shell="pwsh"), True),
        (run("# npm publish\nnpm publish --dry-run", shell="pwsh"), False),
        (uses("rubygems/release-gem@v1"), True),
        (uses("PyO3/maturin-action@v1", command="upload"), True),
        (uses("PyO3/maturin-action@v1", command="build"), False),
    ],
)
def test_a_step_publishes_a_package(collect_jobs, step, publishes):
    (job,) = collect_jobs(yaml.safe_dump({"on": "push", "jobs": {"a": {"runs-on": "ubuntu-24.04", "steps": [step]}}}))
    assert bool(job.uploads) == publishes
