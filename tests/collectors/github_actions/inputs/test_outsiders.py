"""Which inputs a person without write access can choose. Most entries have a repaired twin."""

import json
import subprocess
import sys

import pytest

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

LABELED = {TARGET: {"types": ["labeled"]}}
AFTER = {"workflow_run": {"workflows": ["build"]}}
MEMBERS = """contains(fromJSON('["OWNER", "MEMBER"]'), github.event.comment.author_association)"""
FORK = "github.event.pull_request.head.repo.fork"
BRANCH = {"ref": "${{ github.head_ref }}", "repository": "${{ github.event.pull_request.head.repo.full_name }}"}


def download(path):
    return uses(
        "actions/download-artifact@v4", path=path, name="out", **{"run-id": "${{ github.event.workflow_run.id }}"}
    )


BODY = [run('echo "${{ github.event.comment.body }}"')]
TITLE = [run('echo "${{ github.event.pull_request.title }}"')]
TEMP = download("${{ runner.temp }}/out")
READ = 'N=$(cat "$RUNNER_TEMP/out/number")\n'
ARCHIVE = script("await github.rest.actions.downloadArtifact({run_id: context.payload.workflow_run.id})")
AGENT = "anthropics/claude-code-action@v1"
SECRET = {"token": "${{ secrets.BOT }}"}
OWN_RUN = "github.event.workflow_run.head_repository.fork == false"
MODULE = script("await require('./bot.js')(core)") | {"id": "a"}
MATCH = "const found = /bug/.test(process.env.BODY)\ncore.setOutput('found', found)\n"
PULL = run("gh pr checkout 1 && make")
SAME = '[[ "$PR" == "$NAMED"* ]] || exit 1'
NAMES_HEAD = "contains(github.event.comment.body, steps.a.outputs.sha)"
FOUND = run("echo ${{ steps.a.outputs.found }}")


def read_body(text):
    return script(text) | {"id": "a", "env": {"BODY": "${{ github.event.issue.body }}"}}


def after_check(check):
    return [run(f"PR=$(gh pr view 1 --json headRefOid -q .headRefOid)\n{check}"), PULL]


def deploy(release):
    return run(f"helm upgrade {release} out/pay.tgz --namespace prod")


CASES = {
    "discussion": ("open", "discussion", "", [run('echo "${{ github.event.discussion.body }}"')]),
    "label of a discussion": ("closed", "discussion", "", [run('echo "${{ github.event.label.name }}"')]),
    "comment": ("open", "discussion_comment", "", BODY),
    "comment of a member": ("closed", "discussion_comment", MEMBERS, BODY),
    "comment on the issue of a member": ("open", COMMENT, MEMBERS.replace("comment", "issue"), BODY),
    "member starts a pull request": ("open", COMMENT, MEMBERS, [PULL]),
    "member names the commit": ("unknown", COMMENT, MEMBERS, after_check(SAME)),
    "commit in a test": ("unknown", COMMENT, MEMBERS, after_check('test "$NAMED" = "$PR" || exit 1')),
    "commit in JavaScript": ("unknown", COMMENT, MEMBERS, [script("if (pr.head.sha !== sha) throw Error()"), PULL]),
    "commit in a condition": ("unknown", COMMENT, MEMBERS, [run("exit 1", **{"if": f"${{{{ !{NAMES_HEAD} }}}}"}), PULL]),
    "anyone names the commit": ("open", COMMENT, "", after_check(SAME)),
    "commit only exists": ("open", COMMENT, MEMBERS, after_check('if [ "$PR" == "" ]; then exit 1; fi')),
    "other comparison": ("open", COMMENT, MEMBERS, after_check('[ "$A" != "$B" ] || exit 1')),
    "contributors": ("open", COMMENT, "github.event.comment.author_association != 'NONE'", BODY),
    "part of a login": ("open", COMMENT, "startsWith(github.actor, 'release')", BODY),
    "whole login": ("closed", COMMENT, "github.actor == 'release'", BODY),
    "bot as actor": ("open", TARGET, "github.actor == 'dependabot[bot]'", BUILD),
    "bot as author": ("closed", TARGET, "github.event.pull_request.user.login == 'dependabot[bot]'", BUILD),
    "same ID": ("closed", TARGET, "github.event.pull_request.head.repo.id == github.event.repository.id", BUILD),
    "label, then branch": ("open", LABELED, "", [uses(OLD, **BRANCH), TEST]),
    "label, then commit": ("closed", LABELED, "", BUILD),
    "branch of the own repository": ("closed", TARGET, "", [uses(OLD, ref=BRANCH["ref"]), TEST]),
    "old checkout": ("open", TARGET, "", BUILD),
    "current checkout": ("closed", TARGET, "", [uses("actions/checkout@v4", ref=HEAD), TEST, *TITLE]),
    "unknown checkout": ("unknown", TARGET, "", [uses(f"actions/checkout@{'a' * 40}", ref=HEAD), TEST]),
    "current checkout for a comment": (
        "open", COMMENT, "", [uses("actions/checkout@v7", ref="refs/pull/${{ github.event.issue.number }}/head"), TEST],
    ),
    "step ends forks": ("closed", TARGET, "", [run("echo no\nexit 1", **{"if": FORK}), *BUILD]),
    "step ends members": ("open", TARGET, "", [run("exit 1", **{"if": f"{FORK} == false"}), *BUILD]),
    "script checks": ("unknown", COMMENT, "", [run('gh api "repos/a/b/collaborators/$A" || exit 1'), *BODY]),
    "folder is built": ("open", TARGET, "", [uses(OLD, ref=HEAD, path="pr"), run("cd pr && make")]),
    "folder is data": ("closed", TARGET, "", [uses(OLD, ref=HEAD, path="pr"), run("diff -r docs pr/docs"), TEST]),
    "folder is an argument": ("unknown", TARGET, "", [uses(OLD, ref=HEAD, path="pr"), run("hugo -s pr")]),
    "local action": ("open", TARGET, "", [uses(OLD, ref=HEAD), uses("./.github/actions/a")]),
    "action may only read": ("unknown", TARGET, "", [uses(OLD, ref=HEAD), uses("a/b@v1", **SECRET)]),
    "action builds": ("open", TARGET, "", [uses(OLD, ref=HEAD), uses("cypress-io/github-action@v6", **SECRET)]),
    "action runs a command": ("open", TARGET, "", [uses(OLD, ref=HEAD), uses("a/b@v1", command="make", **SECRET)]),
    "only labels": ("closed", TARGET, "", [uses(OLD, ref=HEAD), uses("actions/labeler@v5"), run("git diff HEAD~")]),
    "module of the fork": ("open", TARGET, "", [uses(OLD, ref=HEAD), script("require('./a.js')")]),
    "artifact is run": ("open", AFTER, "", [TEMP, run('bash "$RUNNER_TEMP/out/a.sh"')]),
    "artifact of a push": ("closed", AFTER, "github.event.workflow_run.event == 'push'", [download("."), TEST]),
    "artifact in the workspace": ("open", AFTER, "", [download("."), TEST]),
    "artifact elsewhere": ("closed", AFTER, "", [TEMP, TEST]),
    "artifact is copied": ("open", AFTER, "", [TEMP, run('cp -r "$RUNNER_TEMP"/out/* .'), TEST]),
    "one file is copied": ("closed", AFTER, "", [TEMP, run('cp "$RUNNER_TEMP/out/number" .'), TEST]),
    "artifact for a preview": ("closed", AFTER, "", [download("site"), run("aws s3 sync site s3://preview")]),
    "artifact in a variable": ("open", AFTER, "", [TEMP, run(READ + 'echo "N=$N" >> "$GITHUB_ENV"')]),
    "checked artifact": (
        "closed", AFTER, "", [TEMP, run(READ + '[[ "$N" =~ ^[0-9]+$ ]] || exit 1\necho "N=$N" >> "$GITHUB_ENV"')],
    ),
    "artifact from gh": ("open", AFTER, "", [run("gh run download 1 -D out && ./out/tool")]),
    "archive is run": ("open", AFTER, "", [ARCHIVE, run("unzip a.zip"), run("python3 report.py")]),
    "archive elsewhere": ("closed", AFTER, "", [ARCHIVE, run("unzip a.zip -d out"), run("python3 report.py")]),
    "forks get main": ("closed", TARGET, "", [uses(OLD, ref=HEAD.replace("{{", f"{{{{ {FORK} && 'main' ||")), TEST]),
    "members get main": ("open", TARGET, "", [uses(OLD, ref=HEAD.replace("{{", f"{{{{ !{FORK} && 'main' ||")), TEST]),
    "artifact for production": ("open", AFTER, "", [download("out"), deploy("pay")]),
    "target depends on the fork": (
        "unknown", AFTER, "", [download("out"), deploy(f"${{{{ {OWN_RUN} && 'pay' || 'preview' }}}}")],
    ),
    "check before production": (
        "unknown", AFTER, "", [run('gh api "repos/a/b/collaborators/$A" || exit 1'), download("out"), deploy("pay")],
    ),
    "launched program reads": ("closed", AFTER, "", [download("out"), run("uv run --frozen report out; npx report out")]),
    "launched script": ("open", AFTER, "", [download("out"), run("poetry run python out/a.py")]),
    "launched project": ("open", AFTER, "", [download("out"), run("uv run --project out report")]),
    "launched tests": ("open", AFTER, "", [download("out"), run("uv run pytest out")]),
    "built program reads": ("closed", AFTER, "", [download("out"), run("cargo run -- out")]),
    "module decides": ("unknown", COMMENT, "", [MODULE, BODY[0] | {"if": "steps.a.outputs.allowed"}]),
    "module greets": ("open", COMMENT, "", [MODULE, *BODY]),
    "file checks": ("unknown", COMMENT, "", [run("python3 ci/check_permission.py"), *BODY]),
    "commit in an output": (
        "closed", COMMENT, "", [script("run()") | {"id": "a"}, run("echo ${{ steps.a.outputs.headSha }}")],
    ),
    "output is a comparison": ("closed", "issues", "", [read_body(MATCH), FOUND]),
    "output is also a text": ("unknown", "issues", "", [read_body(f"{MATCH}core.setOutput('found', process.env.BODY)"), FOUND]),
    "agent for anyone": ("open", "issues", "", [uses(AGENT, allowed_non_write_users="*")]),
    "agent for writers": ("closed", "issues", "", [uses(AGENT, **SECRET)]),
    "unread action": ("unknown", "issues", "", [uses("a/b@v1", **SECRET)]),
    "unread action after a label": ("closed", LABELED, "", [uses(OLD), uses("a/b@v1", **SECRET)]),
    "unread action on a labeled fork": ("unknown", LABELED, "", [uses(OLD, ref=HEAD), uses("a/b@v1", **SECRET)]),
    "unread action for members": ("closed", COMMENT, MEMBERS, [uses("a/b@v1", **SECRET)]),
}  # fmt: skip


@pytest.mark.parametrize("name", CASES)
def test_an_entry(collect_jobs, name):
    expected, on, condition, steps = CASES[name]
    job = {"steps": steps, "if": condition} if condition else {"steps": steps}
    assert evaluate(collect_jobs, on, {"work": job}) == expected


@pytest.mark.parametrize(
    ("guard", "condition", "expected"),
    [
        ({"if": f"{FORK} == false", "steps": [TEST]}, "success()", "closed"),
        ({"if": f"{FORK} == false", "steps": [TEST]}, "always()", "open"),
        ({"steps": [run("exit 1", **{"if": FORK})]}, "success()", "closed"),
        ({"environment": f"${{{{ {FORK} && 'forks' || 'own' }}}}", "steps": [TEST]}, "success()", "unknown"),
    ],
)
def test_a_needed_job_guards(collect_jobs, guard, condition, expected):
    jobs = {"guard": guard, "work": {"needs": "guard", "if": condition, "steps": BUILD}}
    assert evaluate(collect_jobs, TARGET, jobs) == expected


@pytest.mark.parametrize(("first", "expected"), [(BUILD, "open"), ([TEST], "closed")])
def test_an_artifact_of_the_same_run(collect_jobs, first, expected):
    steps = [uses("actions/download-artifact@v4", name="out"), TEST]
    assert evaluate(collect_jobs, TARGET, {"a": {"steps": first}, "work": {"needs": "a", "steps": steps}}) == expected


def test_an_unread_action_without_access_may_write_the_artifact(collect_jobs):
    first = {"permissions": {}, "steps": [uses(OLD, ref=HEAD), uses("a/b@v1")]}
    second = {"needs": "a", "steps": [uses("actions/download-artifact@v4", name="out"), TEST]}
    assert evaluate(collect_jobs, TARGET, {"a": first, "work": second}) == "open"


def test_sarif_shows_the_steps_of_an_entry(tmp_path):
    path = tmp_path / ".github" / "workflows" / "greet.yml"
    path.parent.mkdir(parents=True)
    path.write_text(
        "on: issues\njobs:\n  greet:\n    runs-on: ubuntu-24.04\n    env:\n      TITLE: ${{ github.event.issue.title }}\n"
        "    steps:\n      - run: echo ${{ env.TITLE }}\n"
    )
    command = [sys.executable, "-m", "auditor", "audit", "--format", "sarif"]
    log = json.loads(subprocess.run(command, cwd=tmp_path, capture_output=True, check=False).stdout)
    (flow,) = [flow for result in log["runs"][0]["results"] for flow in result.get("codeFlows", ())]
    steps = [step["location"]["physicalLocation"] for step in flow["threadFlows"][0]["locations"]]
    assert [step["region"]["startLine"] for step in steps] == [1, 6, 8]
