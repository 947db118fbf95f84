"""Deployments whose exit code is ignored, but whose output a later command reads."""

import pytest

from tests.analysis.steps.effects.servers import WATCHED, results
from tests.helpers.workflows import job, step, write

CAPTURE = "OUT=$(netlify deploy --prod | tr -d x)\n"
TO_OUTPUT, TO_VARIABLE = (f'{CAPTURE}echo "LOG=$OUT" >> $GITHUB_{name}' for name in ("OUTPUT", "ENV"))
LOG = "${{ steps.ship.outputs.LOG }}"


def script(code: str) -> dict:
    return step("actions/github-script@v7", "", **{"with": {"script": code}})


@pytest.mark.parametrize(
    ("deployment", "later", "expected"),
    [
        (TO_OUTPUT, script(f"if (!`{LOG}`) throw new Error()"), "unknown"),
        (TO_OUTPUT, step(f'echo "{LOG}" | grep -q url', ""), "unknown"),
        (TO_OUTPUT, step("exit 1", "", **{"if": "steps.ship.outputs.LOG == ''"}), "unknown"),
        (TO_VARIABLE, step('test -n "$LOG"', ""), "unknown"),
        ("netlify deploy --prod | tee out.log", step("grep -q url out.log", ""), "unknown"),
        (f'{CAPTURE}echo "$OUT" | grep -q url', step("echo done", ""), "unknown"),
        (TO_OUTPUT, script(f"console.log(`{LOG}`)"), "fail"),
        (TO_OUTPUT, step(f'echo "{LOG}" >> $GITHUB_STEP_SUMMARY', ""), "fail"),
        (TO_OUTPUT, step(f'test -n "{LOG}"', "", **{"continue-on-error": True}), "fail"),
        (TO_OUTPUT, step(f'test -n "{LOG}"', "", **{"if": "failure()"}), "fail"),
        (TO_OUTPUT, step("someone/comment-action@v1", "", **{"with": {"body": LOG}}), "fail"),
        (TO_OUTPUT, step("test -f other.txt", ""), "fail"),
    ],
)
def test_a_later_step_can_raise_the_failure(tmp_path, deployment, later, expected):
    write(tmp_path, {"deploy": job(step(deployment, id="ship"), later)})
    assert results(tmp_path, WATCHED) == {"deploy": expected}
