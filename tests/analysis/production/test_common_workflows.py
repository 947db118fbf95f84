"""Whether the jobs of common workflows change production."""

from pathlib import Path

import pytest

from tests.helpers.workflows import MAIN, WINDOWS_SERVER, job, statuses, step, write

AWS = "AWS_SECRET_ACCESS_KEY"
NIGHTLY = {"schedule": [{"cron": "0 3 * * *"}]}
STAGING_SERVER = {"runs-on": ["self-hosted", "staging"]}
FLY = step("flyctl deploy")
ALL_SECRETS = step("echo '${{ toJSON(secrets) }}' > all.json", "")


@pytest.mark.parametrize(
    ("name", "content", "on", "expected"),
    [
        ("rebuild", job(step("aws s3 sync dist s3://shop", AWS)), NIGHTLY, "assumed"),
        ("rebuild", job(step("aws s3 sync dist s3://shop/nightly", AWS)), NIGHTLY, "no"),
        ("deploy", job(FLY), "deployment", "assumed"),
        ("deploy", job(FLY), "registry_package", "assumed"),
        ("deploy", job(ALL_SECRETS, step("./deploy.sh", "")), MAIN, "unknown"),
        ("test", job(ALL_SECRETS, step("./test.sh", "")), MAIN, "no"),
        ("deploy", job(step("scp demo-0.1-SNAPSHOT.jar shop.example:/srv", "SSH_KEY")), MAIN, "assumed"),
        ("deploy", job(step("scp demo-0.1.jar demo.shop.example:/srv", "SSH_KEY")), MAIN, "no"),
        ("deploy-review-service", job(FLY), MAIN, "assumed"),
        ("deploy-review-service-staging", job(FLY), MAIN, "no"),
        ("bereitstellen", job(step("./up.sh")), MAIN, "assumed"),
        ("mise-en-ligne", job(step("./up.sh")), MAIN, "assumed"),
        ("build", job(step("dotnet publish -o C:\\inetpub\\shop", ""), **WINDOWS_SERVER), MAIN, "assumed"),
        ("build", job(step("dotnet publish -o out", ""), **WINDOWS_SERVER), MAIN, "no"),
        ("build", job(step("xcopy out D:\\Shop /Y\nnet start Shop", ""), **WINDOWS_SERVER), MAIN, "unknown"),
        ("build", job(step("net start MSSQLSERVER", ""), **WINDOWS_SERVER), MAIN, "no"),
        ("build", job(step("cp -r dist /var/www/shop", ""), **{"runs-on": "self-hosted"}), MAIN, "assumed"),
        ("deploy", job(step("docker compose up -d", ""), **STAGING_SERVER), MAIN, "no"),
        ("deploy", job(FLY, **STAGING_SERVER), MAIN, "assumed"),
        ("build", job(step("aws s3 sync playwright-report s3://shop/1", AWS)), MAIN, "no"),
        ("build", job(step("aws s3 sync .ccache s3://shop", AWS)), MAIN, "no"),
        ("build", job(step("aws s3 sync web s3://shop --exclude .cache", AWS)), MAIN, "unknown"),
        ("build", job(step("mix assets.deploy")), MAIN, "no"),
        ("android", job(step("gcloud firebase test android run --app shop-prod.apk", "GCP_KEY")), MAIN, "no"),
    ],
)
def test_common_job(tmp_path: Path, name: str, content: dict, on: object, expected: str) -> None:
    write(tmp_path, {name: content}, on)
    assert statuses(tmp_path) == {name: expected}
