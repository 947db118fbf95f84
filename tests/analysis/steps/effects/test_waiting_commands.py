"""Whether the commands of a deployment wait for the new version, and whether a rollback can follow its test."""

import pytest

from tests.analysis.steps.effects.servers import SMOKE, WATCHED, messages, over_ssh, results
from tests.helpers.workflows import job, step, write, write_file

RESTART = "git pull\nsudo systemctl restart shop\n"
AWS = "AWS_SECRET_ACCESS_KEY"
UPDATE = "aws lambda update-function-code --function-name shop --zip-file fileb://shop.zip"
WAIT = "aws lambda wait function-updated --function-name shop"
UPLOAD = step("rsync -a dist/ app@shop.example:/srv", "SSH_KEY")
DOKKU = step("dokku/github-action@v1", "SSH_KEY")
SERVICE = 'new sst.aws.Service("Shop", { cluster, image: { context: dir("api") }%s });\n'
SIGNED = "signatures.release_signs_digest"


@pytest.mark.parametrize(
    ("steps", "status"),
    [
        ([step("pnpm swa deploy dist")], "pass"),
        ([step("npx @azure/static-web-apps-cli deploy dist")], "pass"),
        ([step("npx @railway/cli up")], "fail"),
        ([step("yarn zork deploy")], "unknown"),
        ([step("aws s3 cp index.html s3://shop/", AWS)], "pass"),
        ([step("scp dist/* app@shop.example:/srv", "SSH_KEY")], "pass"),
        ([step("scp shop app@shop.example:/srv", "SSH_KEY")], "unknown"),
        ([UPLOAD, {**over_ssh("pkill node"), "name": "Install dependencies"}], "fail"),
        ([UPLOAD, {**over_ssh("./finish.sh"), "name": "Install dependencies"}], "unknown"),
        ([step(UPDATE, AWS), step(WAIT, AWS)], "pass"),
        ([over_ssh("git pull\nnpm prune\ndf -h")], "pass"),
        ([over_ssh("git pull\npidof node | xargs kill")], "fail"),
        ([over_ssh("git pull\npkill shop\nnohup ./shop &")], "fail"),
        ([over_ssh("git pull\n/etc/init.d/shop restart")], "fail"),
        ([over_ssh("git pull\nzork up\nnginx -s reload")], "unknown"),
        ([over_ssh(RESTART + "sudo systemctl status shop --no-pager")], "fail"),
        ([over_ssh(RESTART + "sleep 9\nsudo systemctl status shop --no-pager")], "pass"),
        ([over_ssh(RESTART + "sleep 9\nsudo systemctl status shop | head\necho done")], "fail"),
        ([over_ssh(RESTART + "systemctl status shop\n./check.sh")], "unknown"),
        ([over_ssh(RESTART + "cp status.html /srv")], "fail"),
        ([DOKKU, step("ssh dokku@shop.example ps:scale shop web=2", "SSH_KEY")], "pass"),
        ([DOKKU, step("ssh dokku@shop.example checks:disable shop", "SSH_KEY")], "unknown"),
    ],
)
def test_the_commands_of_a_deployment_decide_whether_it_waits(tmp_path, steps, status):
    write(tmp_path, {"deploy": job(*steps)})
    assert results(tmp_path, WATCHED) == {"deploy": status}


@pytest.mark.parametrize(
    ("code", "status"),
    [
        ('new sst.aws.Function("Shop", {});', "pass"),
        ('await import("@acme/infra/api");', "unknown"),
        ('const { Service } = sst.aws; new Service("Shop", {});', "unknown"),
        (SERVICE % "", "fail"),
        ("// " + SERVICE % "", "pass"),
        (SERVICE % ", wait: true", "pass"),
        (SERVICE % ", wait: true" + 'cluster.addService("Pay", {});', "fail"),
        (SERVICE % ", wait: isProduction", "unknown"),
        ("const shared = { wait: true };\n" + SERVICE % ", ...shared", "unknown"),
    ],
)
def test_sst_waits_only_for_services_that_enable_it(tmp_path, code, status):
    write(tmp_path, {"deploy": job(step("npx sst deploy --stage production", AWS))})
    write_file(tmp_path, "sst.config.ts", 'await import("./infra/shop");')
    write_file(tmp_path, "infra/shop.ts", code)
    assert results(tmp_path, WATCHED) == {"deploy": status}


def test_a_sourced_file_is_found_in_the_current_folder(tmp_path):
    write(tmp_path, {"deploy": job(step("cd scripts\nsource ./functions.sh\nupdate", AWS))})
    write_file(tmp_path, "scripts/functions.sh", f"update() {{\n{UPDATE}\n}}\n")
    assert results(tmp_path, WATCHED) == {"deploy": "fail"}


def test_the_call_operator_of_powershell_is_no_program(tmp_path):
    test = step('& ./probe.ps1 $(if ($user) { "-user" })', "", name="Smoke test", shell="pwsh")
    write(tmp_path, {"deploy": job(step("flyctl deploy"), test)})
    assert "`probe.ps1` may test" in messages(tmp_path, SMOKE)


@pytest.mark.parametrize(("arguments", "status"), [("", "unknown"), ("https://shop.example", "pass")])
def test_a_test_script_without_an_address_may_only_test_files(tmp_path, arguments, status):
    rollback = step("flyctl deploy --image shop:old", **{"if": "failure()"})
    write(tmp_path, {"deploy": job(step("flyctl deploy"), step(f"node links.test.js {arguments}", ""), rollback)})
    assert results(tmp_path, SMOKE) == {"deploy": status}


@pytest.mark.parametrize(
    ("keys", "status"), [({}, "fail"), ({"if": "always()"}, "unknown"), ({"if": "failure()"}, "unknown")]
)
def test_a_step_that_a_failed_test_skips_is_no_rollback(tmp_path, keys, status):
    steps = [step("zork deploy"), step("curl -f https://shop.example", ""), step("blorb finish", "", **keys)]
    write(tmp_path, {"deploy": job(*steps)})
    assert results(tmp_path, SMOKE) == {"deploy": status}


@pytest.mark.parametrize(
    ("script", "files", "is_image"),
    [
        ("git push dokku@shop.example:shop main", {}, True),
        ("git push dokku@shop.example:shop main", {".buildpacks": "node"}, False),
        ("eb deploy", {".elasticbeanstalk/config.yml": "global:\n  default_platform: Docker\n"}, True),
        ("eb deploy", {".elasticbeanstalk/config.yml": "global:\n  default_platform: Python\n"}, False),
        (
            "./gradlew jibDockerBuild --image=ghcr.io/my-org/shop\ndocker push ghcr.io/my-org/shop\nzork deploy",
            {},
            True,
        ),
    ],
)
def test_a_deployment_that_builds_an_image_needs_a_signature(tmp_path, script, files, is_image):
    write(tmp_path, {"deploy": job(step(script, AWS))})
    for name, text in {"Dockerfile": "FROM scratch\n", **files}.items():
        write_file(tmp_path, name, text)
    assert ("fail" in results(tmp_path, SIGNED).values()) == is_image
