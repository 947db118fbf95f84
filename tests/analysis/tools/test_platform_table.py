"""The rows of platforms.yaml, which determine whether a deployment tool waits."""

import re
from pathlib import Path

import pytest
import yaml

from auditor.analysis.steps.commands import platforms
from tests.analysis.steps.effects.surrounding_steps import CHECKOUT, results
from tests.workflows import job, write

TABLE = Path(platforms.__file__).with_name("platforms.yaml").read_text(encoding="utf-8")


def deploy(text):
    key = {"DEPLOY_KEY": "${{ secrets.DEPLOY_KEY }}"}
    return {"name": "Deploy", "uses" if text.endswith("@v1") else "run": text, "env": key}


def test_rows_are_sorted_and_unique():
    keys = [key.value for key, _ in yaml.compose(TABLE).value]
    assert keys == sorted(set(keys))


def test_each_row_can_match_and_has_a_valid_rule():
    for key, row in yaml.safe_load(TABLE).items():
        program, *words = key.split()
        assert set(row) <= set(platforms.Target.__struct_fields__), key
        assert platforms.find_target(program, words).waits == row.get("waits", ""), key
        assert re.fullmatch(r"|always|never|(?:unless|with)(?: \S+)+", row.get("waits", "")), key
        assert "/" not in key or key.islower(), key


@pytest.mark.parametrize(
    ("steps", "expected"),
    [
        (["rclone sync dist remote:site"], "pass"),
        (["someone/r2-upload-action@v1"], "pass"),
        (["forge deploy -e production"], "pass"),
        (["deno deploy --prod"], "pass"),
        (["deno deploy --prod --no-wait"], "fail"),
        (["doctl apps update shop --spec app.yaml"], "fail"),
        (["doctl apps update shop --spec app.yaml --wait"], "pass"),
        (["gcloud compute instances update-container shop --container-image acme/shop:1"], "fail"),
        (["ecs deploy main shop --timeout 600"], "pass"),
        (["ecs deploy main shop --timeout -1"], "fail"),
        (["eb deploy --timeout 0"], "fail"),
        (["pm2 reload shop --wait-ready"], "fail"),
        (["azure/spring-cloud-deploy@v1"], "pass"),
        (["aws-actions/aws-lambda-deploy@v1"], "fail"),
    ],
)
def test_the_tool_and_its_options_determine_whether_it_waits(tmp_path, steps, expected):
    write(tmp_path, {"deploy": job(CHECKOUT, *map(deploy, steps))})
    assert results(tmp_path, "rollouts.watched") == {expected}
