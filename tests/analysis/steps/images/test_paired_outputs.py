"""The condition of a job selects the branch of the script that has written its image tag."""

import json

import pytest

from tests.analysis.steps.effects.surrounding_steps import results


def outputs(*lines):
    return "".join(f'echo "{line}" >> "$GITHUB_OUTPUT"\n' for line in lines)


def branches(first, second):
    return f'if [ -n "${{{{ inputs.version }}}}" ]; then\n{first}else\n{second}fi\n'


VERSION, COMMIT = "tag=${{ inputs.version }}", "tag=${{ github.sha }}"
OLD, NEW = outputs(VERSION, "new=false"), outputs(COMMIT, "new=true")
IS_NEW = "needs.plan.outputs.new == 'true'"


@pytest.mark.parametrize(
    ("script", "condition", "is_release"),
    [
        (branches(OLD, NEW), IS_NEW, False),
        (branches(OLD, NEW), f"${{{{ success() && {IS_NEW} }}}}", False),
        (branches(OLD, NEW), "success()", True),
        (branches(OLD, NEW), f"{IS_NEW} || inputs.version", True),
        (branches(OLD, NEW), IS_NEW.replace("==", "!="), True),
        (branches(OLD, NEW), IS_NEW.replace("true", "false"), True),
        (branches(outputs(VERSION, "new=TRUE"), NEW), IS_NEW, True),
        (branches(outputs(VERSION, "new=$FORCE"), NEW), IS_NEW, True),
        (branches(OLD, NEW) + outputs("new=true"), IS_NEW, True),
        (branches(OLD, NEW) + outputs(VERSION), IS_NEW, True),
        (branches(OLD, NEW) + 'cat more >> "$GITHUB_OUTPUT"', IS_NEW, True),
        (OLD + branches(outputs("new=true"), outputs(COMMIT)), IS_NEW, True),
        (OLD + f"case $MODE in a) {outputs('new=true')};; *) {outputs(COMMIT)};; esac", IS_NEW, True),
        (branches(OLD, outputs("tag=${{ inputs.version || github.sha }}", "new=true")), IS_NEW, True),
        (branches(OLD, f"T=$GITHUB_SHA\n[ -f a ] && T=v1.2.3\n{outputs('tag=$T', 'new=true')}"), IS_NEW, True),
        (branches(OLD, f"T=v1.2.3\n[ -f a ] && T=$GITHUB_SHA\n{outputs('tag=$T', 'new=true')}"), IS_NEW, True),
        (OLD + "test -f a && " + NEW, IS_NEW, True),
    ],
)
def test_a_build_gets_only_the_tag_of_the_branch_that_starts_it(tmp_path, script, condition, is_release):
    passed = {name: f"${{{{ steps.pick.outputs.{name} }}}}" for name in ("tag", "new")}
    build = "docker buildx build --push -t ghcr.io/acme/shop:${{ needs.plan.outputs.tag }} ."
    jobs = {
        "plan": {"runs-on": "ubuntu-latest", "outputs": passed, "steps": [{"id": "pick", "run": script}]},
        "build": {"runs-on": "ubuntu-latest", "needs": "plan", "if": condition, "steps": [{"run": build}]},
    }
    path = tmp_path / ".github/workflows/image.yml"
    path.parent.mkdir(parents=True)
    path.write_text(
        json.dumps({"on": {"workflow_dispatch": {"inputs": {"version": {"type": "string"}}}}, "jobs": jobs})
    )
    assert ("fail" in results(tmp_path, "pipelines.scan_before_publish")) is is_release
