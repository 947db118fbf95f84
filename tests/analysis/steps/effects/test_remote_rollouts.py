"""Rollouts on servers, Docker on other machines, and tests before the traffic moves."""

import pytest

from tests.analysis.steps.effects.servers import SMOKE, WATCHED, over_ssh, results
from tests.helpers.workflows import job, step, write

DIGEST, IMAGE = "digests.deploy_by_digest", "ghcr.io/my-org/shop:latest"
UP, CHECK, SSH = "docker compose up -d", "curl -fsS https://shop.example/up", "ssh app@shop.example"
SET, STATUS = f"kubectl -n shop set image deploy/shop app={IMAGE}", "kubectl -n shop rollout status deploy/shop"
HOST, CONTEXT = "export DOCKER_HOST=ssh://shop.example", "docker context create far --docker host=ssh://shop.example"
RETRY = f"for i in $(seq 9); do\nif {CHECK}; then break; fi\nif [ $i -lt %s ]; then sleep 1; else exit 1; fi\ndone"


def evaluate(root, control: str, *steps: dict) -> str | None:
    write(root, {"deploy": job(*steps)})
    return results(root, control).get("deploy")


@pytest.mark.parametrize(
    ("script", "control", "status"),
    [
        (SET, DIGEST, "fail"),
        (SET, WATCHED, "fail"),
        (f"{SET}\n{STATUS}", WATCHED, "pass"),
        (f"{SET}\n{STATUS} || true", WATCHED, "fail"),
        (f"set -e\n{STATUS}\n{SET}", WATCHED, "fail"),
        (f"sudo k3s kubectl rollout restart deploy/shop\n{STATUS}", WATCHED, "pass"),
        (f"helm upgrade shop chart\n{STATUS}", WATCHED, "pass"),
        (f"helm upgrade shop chart\n{CHECK}", WATCHED, "unknown"),
        (f"docker service update --image {IMAGE} shop", WATCHED, "pass"),
        (f"docker service update -d --image {IMAGE} shop", WATCHED, "fail"),
        (f"docker service update --image {IMAGE} shop", DIGEST, "fail"),
        (f"kubectl apply -f shop.yaml\n{STATUS}", WATCHED, "pass"),
        (f"{UP}\ndocker network inspect web", WATCHED, "fail"),
        ("docker rollout shop", WATCHED, "unknown"),
        (f"docker pull {IMAGE}\n{UP}", DIGEST, "fail"),
        (f"docker pull {IMAGE}\n{UP} --build", DIGEST, None),
        (f"docker pull {IMAGE}\n./start.sh", DIGEST, "fail"),
        ("[ -d /srv/shop ] || exit 1\nls /srv/shop | sort | awk '{print $1}'", WATCHED, None),
        ("dokku ps:report shop", WATCHED, None),
        (f"{UP}\n{RETRY % 9}", WATCHED, "pass"),
        (f"{UP}\n{RETRY % 10}", WATCHED, "unknown"),
        ("git pull\n/usr/bin/php composer.phar install", WATCHED, "pass"),
        (f"{UP}\nbash db/apply_migrations.sh", "migrations.before_deploy", "fail"),
        ("git pull\n/usr/bin/php8.4 craft up", "migrations.before_deploy", "fail"),
    ],
)
def test_scripts_on_servers(tmp_path, script, control, status):
    (tmp_path / "compose.yaml").write_text("services: {app: {build: .}}")
    assert evaluate(tmp_path, control, over_ssh(script)) == status


@pytest.mark.parametrize(
    ("script", "control", "status"),
    [
        (f"{HOST}\n{UP}", DIGEST, "fail"),
        (f"{HOST}\ndocker-compose up -d", WATCHED, "fail"),
        (f"{HOST}\ndocker stack deploy -c compose.yaml shop", DIGEST, "fail"),
        (f"{HOST}\n{UP} --wait || true", WATCHED, "fail"),
        (f"{HOST}\n{UP}\n{CHECK} || {{ TAG=$PREVIOUS {UP}; exit 1; }}", SMOKE, "pass"),
        (f"{CONTEXT}\ndocker --context far compose up --wait", WATCHED, "pass"),
        (f"{CONTEXT}\ndocker context use far\n{UP} --wait", WATCHED, "pass"),
        (f"{CONTEXT}\n{UP}", DIGEST, None),
        (f"{SSH} -fN -L /tmp/d.sock:/run/docker.sock\nDOCKER_HOST=unix:///tmp/d.sock {UP} --wait", WATCHED, "pass"),
        (f"{SSH} '{SET}'\n{SSH} '{STATUS}'", WATCHED, "pass"),
        (f"{SSH} '{SET}'\n{CHECK}", WATCHED, "unknown"),
        (f"scp up.sh app@shop.example:~/app/\n{SSH} 'cd $HOME/app && bash up.sh'", WATCHED, "pass"),
        (f"A=$(date | base64)\n{SSH} \"A='$A' bash -s\" <<'END'\n{UP}\nEND", WATCHED, "fail"),
        (f"{SSH} true", WATCHED, "unknown"),
        (f"{SSH} true", SMOKE, "unknown"),
        ("helm upgrade -n prod shop oci://charts.example/shop --rollback-on-failure", WATCHED, "unknown"),
    ],
)
def test_clients_of_servers(tmp_path, script, control, status):
    (tmp_path / "compose.yaml").write_text(f"services: {{app: {{image: '{IMAGE}'}}}}")
    (tmp_path / "up.sh").write_text(f"{UP} --wait")
    assert evaluate(tmp_path, control, step("actions/checkout@v4", ""), step(script, "SSH_KEY")) == status


@pytest.mark.parametrize(
    ("option", "test", "condition", "status"),
    [
        ("--no-traffic", "https://new---shop.a.run.app", "success()", "pass"),
        ("--no-traffic", "https://new---shop.a.run.app", "always()", "fail"),
        ("--no-traffic", "https://new---shop.a.run.app || true", "success()", "fail"),
        ("--no-traffic", "https://shop.example", "success()", "fail"),
        ("", "https://new---shop.a.run.app", "success()", "fail"),
    ],
)
def test_a_test_before_the_traffic_moves_needs_no_rollback(tmp_path, option, test, condition, status):
    deploy = step(f"gcloud run deploy shop --source . --tag new {option}", "GCP_KEY")
    promote = step("gcloud run services update-traffic shop --to-latest", "GCP_KEY", **{"if": condition})
    assert evaluate(tmp_path, SMOKE, deploy, step(f"curl -f {test}", ""), promote) == status


@pytest.mark.parametrize(("end", "status"), [("exit 1", "pass"), ("true", "unknown")])
def test_a_loop_can_wait_for_a_rollout(tmp_path, end, status):
    script = f"""kubectl -n prod apply -f shop.yaml
for i in $(seq 9); do
P=$(kubectl -n prod get rollout shop -o jsonpath='{{.status.phase}}')
if [ "$P" = Healthy ]; then exit 0; fi
sleep 5
done
{end}"""
    assert evaluate(tmp_path, WATCHED, step(script, "KUBECONFIG")) == status


def test_an_action_for_capistrano_uses_the_recipe(tmp_path):
    (tmp_path / "config").mkdir()
    (tmp_path / "config/deploy.rb").write_text("on roles(:app), wait: 5 do\nend")
    assert evaluate(tmp_path, WATCHED, step("other-org/capistrano-deploy@v1", "DEPLOY_KEY")) == "fail"


@pytest.mark.parametrize(
    ("name", "change"),
    [
        ("deploy", step("aws s3 sync dist s3://shop", "AWS_SECRET_ACCESS_KEY", name="Upload files (no cache)")),
        ("deploy", step(f"{SSH} true", "SSH_KEY", name="Pull and restart")),
        ("build", over_ssh("/opt/deploy.sh")),
    ],
)
def test_details_in_names_do_not_hide_a_deployment(tmp_path, name, change):
    write(tmp_path, {name: job(change)}, file="deploy")
    assert name in results(tmp_path, SMOKE)


def test_a_test_of_the_promoted_address_needs_no_rollback(tmp_path):
    deploy = step('echo "url=$(vercel deploy --prod --skip-domain)" >> $GITHUB_OUTPUT', "VERCEL_TOKEN", id="new")
    url = "${{ steps.new.outputs.url }}"
    promote = step(f"vercel promote {url}", "VERCEL_TOKEN")
    assert evaluate(tmp_path, SMOKE, deploy, step(f"curl -f {url}/up", ""), promote) == "pass"


def test_a_script_on_a_server_reads_its_library(tmp_path):
    (tmp_path / "up.sh").write_text('DIR="$(cd "$(dirname "$0")" && pwd)"\nsource "$DIR/lib.sh"\nlaunch')
    (tmp_path / "lib.sh").write_text(f"launch() {{ {UP} --wait; }}")
    script = over_ssh("cd /srv/app\ngit pull\nbash ./up.sh")
    assert evaluate(tmp_path, WATCHED, step("actions/checkout@v4", ""), script) == "pass"


POLL = """for i in $(seq 9); do
V=$(kubectl -n shop get rollout shop -o jsonpath='{%s}')
if [ "$V" = %s ]; then exit 0; fi
sleep 5
done
exit 1"""


def test_the_health_before_the_new_image_does_not_count(tmp_path):
    image = "ghcr.io/my-org/shop:$GITHUB_SHA"
    scripts = [
        rf'kubectl -n argocd patch application shop -p "{{\"images\":[\"{image}\"]}}"',
        POLL % (".status.phase", "Healthy"),
        POLL % (".spec.template.spec.containers[0].image", image),
    ]
    assert evaluate(tmp_path, WATCHED, *(step(script, "KUBECONFIG") for script in scripts)) == "unknown"


@pytest.mark.parametrize(("check", "status"), [("true", "fail"), (f'{CHECK} | grep -q "$GITHUB_SHA"', "pass")])
def test_scaleway_does_not_wait(tmp_path, check, status):
    inputs = {"secret-key": "${{ secrets.SCW_KEY }}", "args": f"container container update 1 registry-image={IMAGE}"}
    assert (
        evaluate(tmp_path, WATCHED, step("scaleway/action-scw@v0", "", **{"with": inputs}), step(check, "")) == status
    )
    assert results(tmp_path, DIGEST) == {"deploy": "fail"}


@pytest.mark.parametrize(("end", "status"), [("exit $code", "unknown"), ("true", "fail")])
@pytest.mark.parametrize("is_separate", [True, False])
def test_a_check_of_running_containers_may_wait(tmp_path, end, status, is_separate):
    check = f"""sleep 10
code=0
for name in $(docker compose config --services); do
if [ -z "$(docker compose ps -q $name)" ]; then code=1; fi
done
{end}"""
    assert evaluate(tmp_path, WATCHED, *map(over_ssh, [UP, check] if is_separate else [f"{UP}\n{check}"])) == status
