"""Results for stacks of CloudFormation: their images, and containers that run only on a schedule."""

import pytest

from tests.analysis.steps.effects.servers import results
from tests.helpers.workflows import job, step, write

IMAGE = "ghcr.io/my-org/shop:${{ github.sha }}"
FUNCTION = "Resources:\n  Report: {Type: 'AWS::Lambda::Function'}\n"
RULE = "  Daily: {Type: 'AWS::Events::Rule', Properties: {ScheduleExpression: rate(1 day), Targets: [{Arn: %s}]}}\n"
SCHEDULED = FUNCTION + RULE % "!GetAtt Report.Arn"
SAM = "Resources:\n  Report: {Type: 'AWS::Serverless::Function', Properties: {Events: {Start: {Type: %s}}}}\n"
COMMAND = f"aws cloudformation deploy --template-file stack.yml --parameter-overrides ImageUri={IMAGE}"


def action(parameters: str) -> dict:
    inputs = {"name": "shop", "template": "./stack.yml", "parameter-overrides": parameters}
    return step("aws-actions/aws-cloudformation-github-deploy@v1", **{"with": inputs})


@pytest.mark.parametrize(
    "text", [f"size=1, imageUri={IMAGE},a=b", f'AppImageUrl="{IMAGE}"', f"A: b\nImageUri: {IMAGE}"]
)
def test_a_tag_in_the_parameters_of_a_stack_is_no_digest(tmp_path, text):
    write(tmp_path, {"deploy": job(action(text), environment="production")})
    assert results(tmp_path, "digests.deploy_by_digest") == {"deploy": "fail"}


@pytest.mark.parametrize("deployment", [action(f"ImageUri={IMAGE}"), step(COMMAND)])
@pytest.mark.parametrize(
    ("template", "expected"),
    [
        (SCHEDULED, None),
        (FUNCTION + RULE % "{'Fn::GetAtt': [Report, Arn]}", None),
        (SAM % "Schedule", None),
        (SAM % "Api", "fail"),
        (FUNCTION, "fail"),
        (SCHEDULED + "  Address: {Type: 'AWS::Lambda::Url'}\n", "fail"),
        (SCHEDULED + "  Other: {Type: 'AWS::Lambda::Function'}\n", "fail"),
        ("[", "fail"),
    ],
)
def test_a_container_that_runs_only_on_a_schedule_needs_no_smoke_test(tmp_path, deployment, template, expected):
    write(tmp_path, {"deploy": job(deployment, environment="production")})
    (tmp_path / "stack.yml").write_text(template)
    assert results(tmp_path, "rollouts.smoke_and_rollback").get("deploy") == expected
