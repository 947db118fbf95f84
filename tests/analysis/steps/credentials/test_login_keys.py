"""A stored key is recognized by the place where a step uses it, whatever the tool."""

import pytest

from tests.analysis.steps.credentials.logins import UPLOAD, action, login, report_keys
from tests.helpers.workflows import step

VALUE = "${{ secrets.SHOP_KEY }}"


def script(text: str, variable: str = "X") -> dict:
    return step(text, "", env={variable: VALUE})


@pytest.mark.parametrize(
    "earlier",
    [
        action("meshnet/github-action", "service-key"),
        action("other/open-tunnel", "token"),
        action("other/load-secrets", "client-secret"),
        script("other/connect@v1", "GATE_TOKEN"),
        script("sudo tailscale up --authkey=$X"),
        script(f"meshnet up --setup-key {VALUE}"),
        script('echo "$X" | sudo tee /etc/wireguard/wg0.conf\nsudo wg-quick up wg0'),
        script('echo "$X" > client.conf\nsudo openvpn --config client.conf --daemon'),
        script('echo "$X" | sudo openconnect --passwd-on-stdin gate.example'),
        script('cloudflared access tcp --service-token-secret "$X" &'),
        script('gatectl login -u ci -p "$X"'),
        script("gatectl login", "GATECTL_TOKEN"),
        script('echo "$X" > jump\nssh -i jump -fN -L 6443:10.0.0.1:6443 ci@gate.example'),
        script("sops -d secrets.enc > .env", "SOPS_AGE_KEY"),
        script('gpg --batch --passphrase "$X" --decrypt env.gpg > .env'),
        script("doppler secrets download --no-file > .env", "DOPPLER_TOKEN"),
    ],
)
def test_a_login_before_the_deployment_has_a_key(tmp_path, earlier):
    assert "SHOP_KEY" in report_keys(tmp_path, login("shop"), earlier, UPLOAD)


@pytest.mark.parametrize(
    "earlier",
    [
        action("actions/checkout", "token"),
        action("actions/cache", "key"),
        action("codecov/codecov-action", "token"),
        action("other/security-scan", "api-key"),
        action("other/notify", "token"),
        action("other/upload-sourcemaps", "api-key"),
        action("other/create-envfile", "envkey_MAPS_KEY"),
        action("webfactory/ssh-agent", "ssh-private-key"),
        action("docker/login-action", "password"),
        script('echo "AUTH_KEY=$X" >> .env'),
        script('echo "$X" > src/auth/config.json'),
        script("cat > app.yaml <<END\nconnection: $X\nproxy = $X\ndecrypt_key=$X\nEND"),
        script("npm run build", "MAPS_KEY"),
        script("npm run build:login", "MAPS_KEY"),
        script("gatectl login\nnpm run build", "MAPS_KEY"),
        script('echo "$X" | gh auth login --with-token'),
        script('echo "$X" | docker login -u ci --password-stdin'),
        script('echo "$X" | buildah login -u ci --password-stdin quay.io'),
        script('pytest tests/test_decrypt.py --key "$X"'),
        script('./scripts/test-connection.sh "$X"'),
        action("other/detect-secrets", "token"),
        script('snyk auth "$X"'),
        script('npx translations download --token "$X"'),
        script('gatectl login --user "$X"'),
    ],
)
def test_other_steps_before_the_deployment_have_no_key(tmp_path, earlier):
    assert "SHOP_KEY" not in report_keys(tmp_path, login("shop"), earlier, UPLOAD)


@pytest.mark.parametrize(
    ("deployment", "is_key"),
    [
        (script("shipit deploy --client-secret $X"), True),
        (script('echo "$X" > id\nansible-playbook --private-key id site.yml'), True),
        (script('echo "$X" > v\nansible-playbook --vault-password-file v site.yml'), True),
        (script("tailscale up --authkey $X\nkubectl apply -f k8s"), True),
        (script("kubectl apply -f k8s --password $X"), True),
        (script("doppler run -- kubectl apply -f k8s", "DOPPLER_TOKEN"), True),
        (script("helm secrets upgrade shop chart", "SOPS_AGE_KEY"), True),
        (script("pulumi up --stack prod", "PULUMI_CONFIG_PASSPHRASE"), False),
        (script("helm upgrade shop chart --set auth.token=$X"), False),
        (script("sam deploy --parameter-overrides Token=$X"), False),
        (script("kubectl create secret docker-registry r --docker-password $X"), False),
        (script("aws s3api put-object --bucket shop-prod --key $X"), False),
        (script("aws lambda update-function-configuration --function-name auth --environment K=$X"), False),
        (script("cdk deploy", "MAPS_KEY"), False),
        (script("cdk deploy", "RAILS_MASTER_KEY"), False),
    ],
)
def test_a_deployment_has_a_key_beside_another_login(tmp_path, deployment, is_key):
    assert ("SHOP_KEY" in report_keys(tmp_path, login("shop"), deployment)) is is_key
