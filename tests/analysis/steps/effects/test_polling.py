"""Loops that read the state of a deployment until it has succeeded."""

import pytest

from tests.analysis.steps.effects.servers import over_ssh
from tests.analysis.steps.effects.waiting import DEPLOY, evaluate
from tests.helpers.workflows import job, step

ECS = "aws ecs describe-services --services shop --query 'services[0].deployments[0].rolloutState' --output text"
FOR = "for i in $(seq 30); do\nS=$(READ)\n%s\nsleep 5\ndone\n%s"
REQUIRED = FOR % ('[ "$S" = STATE ] && exit 0', "exit 1")
SOUND = [
    REQUIRED,
    FOR % ('if [ "$S" = FAILED ]; then exit 1; fi\nif [ "$S" = STATE ]; then exit 0; fi', "exit 1"),
    FOR % ('if [ "$S" = FAILED ]; then exit 1; elif [[ $S == STATE ]]; then exit 0; fi', "exit 1"),
    FOR % ('case "$S" in\nSTATE) exit 0;;\nFAILED|CANCELED) exit 1;;\nesac', "exit 1"),
    FOR % ('case "$S" in\nSTATE) exit 0;;\nIN_PROGRESS) ;;\n*) exit 1;;\nesac', "exit 1"),
    FOR % ('case "$S" in\nSTATE|FAILED) break;;\nesac', 'if [ "$S" != STATE ]; then exit 1; fi'),
    FOR % ('if [ "$S" = STATE ]; then ok=true; break; fi', 'if [ "$ok" != true ]; then exit 1; fi'),
    FOR % ('if [ "$S" = STATE ]; then break; fi\nif [ $i -eq 30 ]; then exit 1; fi', ""),
    'until [ "$(READ)" = STATE ]; do sleep 5; done',
    'while true; do\nS=$(READ)\nif [ "$S" = STATE ]; then break; elif [ "$S" = FAILED ]; then exit 1; fi\nsleep 5\ndone',
    'S=IN_PROGRESS\nwhile [ "$S" = IN_PROGRESS ]; do sleep 5; S=$(READ); done\n[ "$S" = STATE ] || exit 1',
    FOR % ("""D=$(echo "$S" | jq -r '.state == "STATE" and .pending == 0')\n[ "$D" = true ] && exit 0""", "exit 1"),
    FOR % ("""if echo "$S" | jq -e '.state == "STATE"'; then exit 0; fi""", "exit 1"),
    FOR % ('case "$S" in\nSTATE|finished) exit 0;;\nesac', "exit 1"),
    FOR % ('if [ "$(jq .a <<< "$S")" = STATE ] && [ "$(jq .b <<< "$S")" = 0 ]; then exit 0; fi', "exit 1"),
]
UNSOUND = [
    FOR % ('[ "$S" = STATE ] && exit 0', "echo timeout"),
    FOR % ('[ "$S" = STATE ] && break\n[ "$S" = FAILED ] && exit 1', "echo done"),
    FOR % ('if [ "$S" = STATE ] || [ "$S" = FAILED ]; then exit 0; fi', "exit 1"),
    FOR % ('if [ "$S" = STATE ] || [ "$S" = error ]; then exit 0; fi', "exit 1"),
    FOR % ('if [[ "$S" = error || "$S" = STATE ]]; then exit 0; fi', "exit 1"),
    FOR % ('[ "$S" = STATE ] && exit 0\n[ "$S" = FAILED ] && exit 0', "exit 1"),
    FOR % ('case "$S" in\nSTATE|FAILED) exit 0;;\nesac', "exit 1"),
    FOR % ('[ "$S" = ACTIVE ] && exit 0', "exit 1"),
    FOR % ('[[ "$S" == *COMPLETE* ]] && exit 0', "exit 1"),
    FOR % ('[ "$S" != STATE ] && exit 0', "exit 1"),
    FOR % ("""echo "$S" | jq -e '.state == "STATE" or .state == "FAILED"' && exit 0""", "exit 1"),
    FOR % ("""echo "$S" | jq -e 'any(.all[]; .state == "STATE")' && exit 0""", "exit 1"),
    FOR % ("""D=$(echo "$S" | jq '.state == "STATE"')\n[ "$D" = false ] && exit 0""", "exit 1"),
    FOR % ('if [ "$S" = STATE ] || [ "$S" = "$OTHER" ]; then exit 0; fi', "exit 1"),
    FOR % ('[[ "$S" =~ COMPLETE ]] && exit 0', "exit 1"),
    FOR % ('if [ "$S" = STATE ] || [ -z "$S" ]; then exit 0; fi', "exit 1"),
    FOR % ('[ "$S" = STATE ] && exit 0\nif [ $i -eq 30 ]; then exit 0; fi', "exit 1"),
    f"if [ -f wait ]; then\n{REQUIRED}\nfi",
    f"(\n{REQUIRED}\n) || true",
    f"(\n{REQUIRED}\n) &",
    'S=$(READ)\n[ "$S" = STATE ]',
]
API = 'curl -fsS -H "Authorization: Bearer $API_TOKEN" https://paas.example/v1'
HOOK = step(f"{API}/apps/shop/deploys -X POST", name="Deploy to production")
SWARM = "docker service inspect shop_web --format '{{.UpdateStatus.State}}'"


def fill(loop: str, read: str, state: str) -> str:
    return loop.replace("STATE", state).replace("READ", read)


@pytest.mark.parametrize("loop", SOUND + UNSOUND)
def test_loop_must_require_success(tmp_path, loop):
    poll = step(fill(loop, ECS, "COMPLETED"), "AWS_SECRET_ACCESS_KEY")
    assert (evaluate(tmp_path, {"deploy": job(DEPLOY, poll)})[0] == "pass") == (loop in SOUND)


@pytest.mark.parametrize(
    ("deployment", "read", "state", "waits"),
    [
        (HOOK, f"{API}/deploys/$ID | jq -r .status", "finished", True),
        (HOOK, f"{API}/deploys/$ID | jq -r .status", "live", True),
        (HOOK, f"{API}/apps/shop | jq -r .status", "running", False),
        (HOOK, f"{API}/backups/$ID | jq -r .status", "finished", False),
        (HOOK, f"{API}/builds/$ID | jq -r .status", "finished", False),
        (HOOK, "curl -s https://other.example/deploys/1 | jq -r .status", "finished", False),
        (HOOK, f"{API}/apps/shop-staging/deploys/1 | jq -r .status", "live", False),
        (HOOK, f"{API}/deploys/1 | jq -r .status".replace(".example", ".dev"), "live", True),
        (
            step("az containerapp update -n shop --image shop:1 --no-wait"),
            "az containerapp env show",
            "Succeeded",
            False,
        ),
        (step("zork deploy --prod"), "zork deployments get $ID", "succeeded", True),
        (step("zork deploy --prod"), "quux deployments get $ID", "succeeded", False),
        (step("zork deploy --prod", "ZORK_TOKEN"), "flyctl status", "deployed", False),
        (step("zork deploy --prod"), "zork tests get $ID", "succeeded", False),
        (step("render deploys create shop"), "render deploys list shop | jq -r '.[0].status'", "live", True),
        (step("az containerapp update -n shop --image shop:1 --no-wait"), "az containerapp show", "Succeeded", True),
        (
            step("az containerapp update -n shop --image shop:1 --no-wait"),
            "az containerapp job execution show",
            "Succeeded",
            False,
        ),
        (step("aws lambda update-function-code --function-name shop"), "aws lambda get-function", "Successful", True),
        (DEPLOY, "aws cloudfront get-invalidation --id 1", "Completed", False),
        (DEPLOY, "aws lambda get-function", "Successful", False),
        (DEPLOY, "aws ecs describe-service-deployments --service-deployment-arns $ARN", "SUCCESSFUL", True),
    ],
)
def test_loop_must_read_the_deployment(tmp_path, deployment, read, state, waits):
    jobs = {"deploy": job(deployment, step(fill(REQUIRED, read, state)), environment="production")}
    assert (evaluate(tmp_path, jobs)[0] == "pass") == waits


@pytest.mark.parametrize("keys", [{"continue-on-error": True}, {"if": "failure()"}])
def test_step_of_a_loop_must_fail_the_job(tmp_path, keys):
    poll = step(fill(REQUIRED, f"{API}/deploys/1 | jq -r .status", "live"), **keys)
    assert evaluate(tmp_path, {"deploy": job(HOOK, poll)})[0] == "fail"


def test_loop_before_the_deployment_does_not_wait(tmp_path):
    poll = step(fill(REQUIRED, "zork deployments get", "succeeded"))
    assert evaluate(tmp_path, {"deploy": job(poll, step("zork deploy --prod"))})[0] != "pass"


@pytest.mark.parametrize(
    ("loop", "state", "waits"),
    [
        (SOUND[0], "completed", True),
        (SOUND[5], "completed", True),
        (UNSOUND[0], "completed", False),
        (SOUND[0], "rollback_completed", False),
    ],
)
def test_loop_on_a_server(tmp_path, loop, state, waits):
    script = f"docker stack deploy -c stack.yml shop\n{fill(loop, SWARM, state)}"
    assert (evaluate(tmp_path, {"deploy": job(over_ssh(script))})[0] == "pass") == waits


@pytest.mark.parametrize(
    ("script", "waits"),
    [
        ("if [ -f changed ]; then\nDEPLOY\nPOLL\nfi", True),
        ("DEPLOY\nif [ -f changed ]; then\nPOLL\nfi", False),
        ('ship() {\nDEPLOY\nPOLL\n}\n( ship ) &\npid=$!\nwait "$pid"', True),
        ("ship() {\nDEPLOY\nPOLL\n}\n( ship ) &\nwait", False),
    ],
)
def test_loop_must_run_with_its_deployment(tmp_path, script, waits):
    text = script.replace("DEPLOY", DEPLOY["run"]).replace("POLL", fill(SOUND[7], ECS, "COMPLETED"))
    assert (evaluate(tmp_path, {"deploy": job(step(text, "AWS_SECRET_ACCESS_KEY"))})[0] == "pass") == waits


@pytest.mark.parametrize(("end", "waits"), [('exit "$code"', True), ("exit 0", False)])
def test_each_parallel_deployment_has_its_loop(tmp_path, end, waits):
    poll = fill(FOR % ('[ "$S" = STATE ] && return 0', "return 1"), ECS, "COMPLETED")
    script = (
        f"poll() {{\n{poll}\n}}\nship() {{\n{DEPLOY['run']} --cluster $1\npoll\n}}\npids=()\n"
        "ship a &\npids+=($!)\nship b &\npids+=($!)\ncode=0\n"
        f'for pid in "${{pids[@]}}"; do wait "$pid" || code=1; done\n{end}'
    )
    assert (evaluate(tmp_path, {"deploy": job(step(script, "AWS_SECRET_ACCESS_KEY"))})[0] == "pass") == waits


@pytest.mark.parametrize(
    ("calls", "waits"), [("ship a\npause\nship b\npause", "pass"), ("ship a\npause\nship b", "fail")]
)
def test_function_waits_after_each_deployment(tmp_path, calls, waits):
    script = f"ship() {{ {DEPLOY['run']} --task-definition $1; }}\npause() {{ aws ecs wait services-stable; }}\n{calls}"
    assert evaluate(tmp_path, {"deploy": job(step(script, "AWS_SECRET_ACCESS_KEY"))})[0] == waits


def test_loop_does_not_wait_for_another_client(tmp_path):
    poll = step(fill(REQUIRED, "zork deployments get", "succeeded"))
    steps = step("quux deploy --prod", "QUUX_TOKEN"), step("zork deploy --prod"), poll
    assert evaluate(tmp_path, {"deploy": job(*steps)})[0] == "unknown"


def test_loop_waits_for_an_action_with_its_secret(tmp_path):
    poll = step(fill(REQUIRED, f"{API}/deploys/1 | jq -r .status", "live"))
    assert evaluate(tmp_path, {"deploy": job(step("someone/deploy-site@v1"), poll)})[0] == "pass"


def test_request_loop_does_not_wait_for_a_request_with_another_secret(tmp_path):
    other = step(HOOK["run"].replace("API_TOKEN", "B_TOKEN").replace("paas", "b"), name="Deploy to production")
    poll = step(fill(REQUIRED, f"{API}/deploys/1 | jq -r .status", "live"))
    steps = job(HOOK, other, poll, env={"B_TOKEN": "${{ secrets.B_TOKEN }}"})
    assert evaluate(tmp_path, {"deploy": steps})[0] == "fail"


def test_request_loop_needs_only_one_secret_of_the_deployment(tmp_path):
    hook = step(HOOK["run"].replace("shop", "${{ secrets.APP_ID }}"), name="Deploy to production")
    poll = step(fill(REQUIRED, f"{API}/deploys/1 | jq -r .status", "live"))
    assert evaluate(tmp_path, {"deploy": job(hook, poll)})[0] == "pass"


def test_function_that_waits_before_each_deployment_misses_the_last(tmp_path):
    script = f"ship() {{\naws ecs wait services-stable\n{DEPLOY['run']}\n}}\nship\nship"
    assert evaluate(tmp_path, {"deploy": job(step(script, "AWS_SECRET_ACCESS_KEY"))})[0] == "fail"
