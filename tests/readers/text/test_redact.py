"""Literal secrets are removed from texts, and references to secrets stay readable."""

import ast
import base64
import json
from pathlib import Path

import pytest

import auditor
from auditor.readers.text import redact

SECRET = "Tr0ub4dorX9"
KEY = "-----BEGIN EC PRIVATE KEY-----\nMHcCAQEEIBhunterAAAAAAAAAAAA\n-----END EC PRIVATE KEY-----"

CONTEXTS = [
    # keys
    "AWS_SECRET_ACCESS_KEY: §",
    "SECRET_KEY_BASE: '§'",
    'DB_PASS: "§" # rotate it',
    "DB_PASSWORD_PROD: §",
    "env: {DB_PASS: §, NAME: web}",
    "env: {NAME: web, clientSecret: §}",
    "- aws-secret-access-key: §",
    "STRIPE_KEY: §",
    "password: &shared §",
    '{"apiKey":"§","name":"web"}',
    "PGPASSWORD=§ psql -h db",
    "export MYSQL_PWD='§'",
    'API_KEY="§"',
    "passwd=§",
    'db_credentials = "§"',
    "PRIVATE-KEY: §",
    f"{'x' * 200}_secret: §",
    "clétoken: §",
    "İİİİ\npassword: §",
    "//registry.npmjs.org/:_authToken=§",
    "Server=db;User Id=sa;Password=§;Encrypt=true",
    "'PASSWORD': '§',",
    "password => '§'",
    "os.environ['DB_PASS'] = '§'",
    "os.getenv('DB_PASS', '§')",
    "run.sh ${DB_PASS:-§}",
    "DB_PASS: ${{ secrets.DB_PASS || '§' }}",
    "DB_PASS: §${SUFFIX}",
    "<password>§</password>",
    '<property name="password" value="§"/>',
    "ENV NPM_TOKEN §",
    "machine db login me password §",
    "CREATE ROLE app LOGIN PASSWORD '§';",
    "CREATE USER app IDENTIFIED BY '§';",
    "The line `password: §` is invalid.",
    "It sets password: § for the job.",
    "Change the password to § today.",
    "npm config set //registry.npmjs.org/:_authToken §",
    "DB_PASS+=§",
    "requirepass §",
    "CREATE ROLE app PASSWORD E'§';",
    "SET PASSWORD FOR app = '§';",
    'tokens = ["§"]',
    # on other lines
    'passwords = {\n  web = "§"\n  api = "§"\n}',
    "password: first\n  §\nname: web",
    'password: "first\n  §"\nname: web',
    "admin_password = <<-EOT\n  §\n  EOT",
    "- path: /spec/values/password\n  value: §",
    'set_sensitive {\n  name = "url"\n  value = "§"\n}',
    "secretGenerator:\n- name: db\n  literals:\n  - url=§\nconfigMapGenerator:\n- literals: [commit=a1b2c3d4e5]",
    "password: |\n  §\nname: web",
    "password: >-\n  first\n  §\nname: web",
    "password:\n  §\nname: web",
    "token:\n  description: The token\n  default: §",
    "password: {value: §}",
    "db_password: [§, §]",
    "secrets:\n  database: §",
    "- name: DB_PASS\n  value: §\n- name: HOST",
    "- name: DB_PASS\n  value: |\n    §\n- name: HOST",
    "- value: §\n  name: DB_PASS",
    "env: [{name: DB_PASS, value: §}, {name: HOST, value: db}]",
    '{\n  "name": "DB_PASS",\n  "value": "§"\n}',
    'variable "db_password" {\n  type = string\n  default = "§"\n}',
    "kind: Secret\nmetadata: {name: db}\ndata:\n  url: §\n---\nkind: ConfigMap",
    "apiVersion: v1\nstringData:\n  config.ini: |\n    §\nkind: Secret",
    "{kind: Secret, stringData: {url: §}}",
    # options
    "docker login -u me --password § ghcr.io",
    "docker login -u me --password=§ ghcr.io",
    "docker login -u me -p § ghcr.io",
    "docker login -u me \\\n  -p '§' ghcr.io",
    "deploy --api-key \\\n  § --force",
    "echo § | docker login -u me --password-stdin",
    "printf '%s' '§' | helm registry login ghcr.io --password-stdin",
    "gh auth login --with-token <<< §",
    "mysql -h db -p§ < change.sql",
    "/usr/bin/mysqldump -uroot -p'§' app",
    "sshpass -p § ssh -p 2222 host",
    "redis-cli -h cache -a § ping",
    "az login --service-principal -u app -p §",
    "curl -fsS -u admin:§ https://example.com",
    'curl -fsSu "admin:§" https://example.com',
    "curl --user=admin:§ https://example.com",
    "curl -u §: https://example.com",
    'curl -H "Authorization: Bearer §" https://example.com',
    "curl -H 'Authorization: token §' https://example.com",
    "curl -H 'X-Api-Key:§' https://example.com",
    "curl -H Authorization: Basic § https://example.com",
    "curl -d 'grant_type=client&client_secret=§&scope=all' https://example.com",
    """curl -d "{\\"password\\": \\"§\\"}" https://example.com""",
    "helm upgrade app . --set db.password=§,image.tag=v1",
    "kubectl create secret generic db --from-literal=password=§",
    "docker build --build-arg NPM_TOKEN=§ .",
    "mvn deploy -Dgpg.passphrase=§",
    "openssl rsa -passin pass:§",
    "aws configure set aws_secret_access_key §",
    "gh secret set DEPLOY --body §",
    'args: ["--password", "§"]',
    "args:\n  - --password\n  - §",
    'command: ["mysql", "-p§"]',
    "args:\n- --password\n- §",
    "kubectl create secret generic db --from-literal=user=admin --from-literal=url=§",
    '$password = ConvertTo-SecureString "§" -AsPlainText -Force',
    "signtool sign /f app.pfx /p § app.exe",
    "dotnet nuget push app.nupkg -k § -s nuget",
    "mvn verify -Dsonar.login=§",
    "sqlplus -S shop/§@db:1521/shop",
    "vault login §",
    "htpasswd -bc users admin §",
    "htpasswd -nb admin §",
    'echo "::add-mask::§"',
    "echo 'deploy:§' | sudo chpasswd",
    'echo "db:5432:shop:me:§" > ~/.pgpass',
    'migrate -database "me:§@tcp(db:3306)/shop" up',
    "aws ssm put-parameter --name db --type SecureString --value §",
    "az keyvault secret set --name db --value §",
    "pulumi config set --secret url §",
    "rabbitmqctl add_user me §",
    "snyk auth §",
    "curl -s me:§@example.com/install.sh",
    "wget me:§@example.com/install.sh",
    "codecov -t §",
    "jdbc:oracle:thin:me/§@db:1521:shop",
    # URLs
    "postgres://app:§@db:5432/app",
    "HTTPS://app:§@host/x",
    "https://§@example.com/repository.git",
    "https://example.com/hook?id=1&token=§&x=2",
    "https://example.blob.core.windows.net/a?sv=2024&sig=§",
]


@pytest.mark.parametrize("context", CONTEXTS)
def test_only_the_secret_is_replaced(context):
    """Also with Windows line breaks."""
    for text in (f"before\n{context}\nafter", f"before\n{context}\nafter".replace("\n", "\r\n")):
        expected = text.replace("app:§", "§").replace("§", redact.MARK).replace("first", redact.MARK)
        assert redact.remove_secrets(text.replace("§", SECRET)) == expected
        assert redact.remove_secrets(expected) == expected


def test_secrets_beside_references_and_in_ids_are_replaced():
    """Lines with only a reference are skipped, and the parts of an ID are searched separately."""
    for text in (
        "with:\n  token: ${{ TOKEN }}\n  secrets: [TOKEN, KEY]\n  password: §\n",
        "with:\n  token: ${{ TOKEN }} --password §\n",
        "my-org/shop#release/§",
    ):
        secret = "ghp_" + "a" * 36 if "#" in text else SECRET
        assert redact.remove_secrets(text.replace("§", secret)) == text.replace("§", redact.MARK)


def test_secrets_in_a_large_text_are_replaced():
    """The distinct lines of a large text are searched first."""
    filler = "  type: string\n" * 1500
    for context in (*CONTEXTS, "  ghp_" + "a" * 36, KEY):
        text = f"before\n{context}\nafter\n".replace("§", SECRET)
        assert redact.remove_secrets(filler + text) == filler + redact.remove_secrets(text)


@pytest.mark.parametrize("context", [context for context in CONTEXTS if "\n" not in context and "\\" not in context])
def test_secret_in_a_string_of_json_is_found(context):
    assert SECRET not in redact.remove_secrets(json.dumps({"body": f"before\n{context}\nafter".replace("§", SECRET)}))


@pytest.mark.parametrize(
    "value",
    [
        "abc",
        "correct horse battery",
        "pa$$w0rd",
        "p@ss/w:rd#1",
        "$2a$10$abcdefgh",
        "wJalr/K7MD+bPxR=",
        "12345678",
        "a $b c",
    ],
)
def test_any_literal_of_a_secret_key_is_replaced(value):
    for text in ("DB_PASS: §", "DB_PASS='§'", 'login --password "§"'):
        assert redact.remove_secrets(text.replace("§", value)) == text.replace("§", redact.MARK)


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("git clone https://ci:p@ss/w0rd@example.com/a.git", "git clone https://[redacted]@example.com/a.git"),
        ('echo "DB_PASS=correct horse" >> $GITHUB_ENV', 'echo "DB_PASS=[redacted]" >> $GITHUB_ENV'),
        ('sh -c "DB_PASS=correct make test"', 'sh -c "DB_PASS=[redacted] make test"'),
        ("\ufeffDB_PASS: correct", "\ufeffDB_PASS: [redacted]"),
    ],
)
def test_password_is_replaced_to_its_end(text, expected):
    assert redact.remove_secrets(text) == expected


@pytest.mark.parametrize(
    "secret",
    [
        "ghp_" + "a" * 36,
        "gnk_sa_" + "A2" * 12,
        "AKIA" + "A" * 16,
        "xoxb-" + "1" * 20,
        "npm_" + "a" * 36,
        "sk_live_" + "a" * 24,
        "AGE-SECRET-KEY-1" + "A" * 58,
        "https://hooks.slack.com/services/T0/B0/abcdefghijkl",
        KEY,
        KEY.rpartition("\n")[0],
        KEY.replace("\n", "\\n"),
        base64.b64encode(KEY.encode()).decode(),
    ],
)
def test_known_formats_are_replaced_without_a_context(secret):
    assert (
        redact.remove_secrets(f"before\n{secret}\nafter")
        == f"before\n{redact.MARK}" + "\n" * secret.count("\n") + "\nafter"
    )


@pytest.mark.parametrize(
    "text",
    [
        "key-password: ${{ COSIGN_PASSWORD }}",
        "with: {password: '${{ secrets.X }}', user: me}",
        "docker login -u me -p ${{ secrets.REGISTRY_TOKEN }} ghcr.io",
        'echo "$TOKEN" | docker login --password-stdin',
        'curl -u "$USER:$PASS" -H "Authorization: Bearer ${TOKEN}" https://example.com',
        "https://x-access-token:${{ secrets.PAT }}@github.com/o/r.git",
        "https://oauth2:$TOKEN@gitlab.com/o/r.git",
        "mysql -p$password app",
        "mysql -u root -p app",
        "TOKEN=$(cat token.txt)",
        "password: {{ .Values.password | quote }}",
        "password = var.db_password",
        "password = random_password.db.result",
        "password = models.CharField(max_length=128)",
        "password: !vault |\n  $ANSIBLE_VAULT",
        "secrets: [PROD_TOKEN]",
        "secrets: [KEYSTORE_BASE64, PROD_K8SCONFIG]",
        "secrets: inherit",
        'check_pass "Connected to the cluster"',
        "authorization = {",
        'headers = {"Authorization": f"Bearer {token}"}',
        "COOKIE_DOMAINS=example.com",
        'resource "aws_secret" "ship" {',
        "COSIGN_KEY: |\n  -----BEGIN PUBLIC KEY-----\n  MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE\n  -----END PUBLIC KEY-----",
        "secrets:\n  - PROD_KUBECONFIG\n  - REGISTRY_K8S_TOKEN",
        "secrets:\n  token:\n    required: true\n    description: A token for S3",
        "token: $TOKEN",
        "token_env: GITHUB_TOKEN",
        "id-token: write",
        'authorization = {\n  group = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f"\n}',
        "secret:\n\tkubectl apply -f secret.yaml -n prod",
        "SECRET_PROJECT: shop-prod",
        'kubectl rollout status deploy/auth "--timeout=5m"',
        "scan-secrets:\n  uses: MyOrg2go/actions/.github/workflows/scan.yml@v1",
        "TOKEN_SERVICE: ghcr.io/my-org/tokens:a1b2c3d4e5",
        "uses: docker://node:22-alpine@sha256:0a",
        "https://example.com:8443/o/r@v1/x",
        "kubectl config set-credentials deployer",
        "kubectl create configmap build --from-literal=commit=a1b2c3d4e5",
        "vault login -method=oidc role=k8s",
        "${{ result == 'pass' && 'PASS' || 'FAIL' }}",
        "existingSecretAdminPassword: harbor",
        "auth: fix the login",
        "persist-credentials: false",
        "password: ''",
        "passwordFile: /run/secrets/db",
        "existingSecret: postgres-auth",
        "secret:\n  secretName: app-tls-2024\n  namespace: kyverno",
        "- name: DB_PASS\n  valueFrom:\n    secretKeyRef: {name: db-v2, key: password}\n- name: A\n  value: b",
        "COSIGN_KEY: awskms:///alias/release",
        "cosign sign --key cosign.key --yes $IMAGE",
        "key: npm-a1b2c3d4e5f6a7b8",
        "publicKeys: |-\n  -----BEGIN PUBLIC KEY-----\n  MFkwEwYHKoZIzj0CAQYIKoZIzj0DAQcDQgAE\n  -----END PUBLIC KEY-----",
        "docker build --secret id=npm,src=.npmrc .",
        "docker run -p 8080:80 -u 1000:1000 app",
        "mkdir -p dist && ssh -p 2222 host",
        "spoken: hunter2hunter2",
        "bypass: hunter2hunter2",
        "image: ghcr.io/o/token:abc12345",
        "ghcr.io/o/a:v1@sha256:0a",
        "oci://ghcr.io/o/a:v1@sha256:0a",
        "ssh://git@example.com:22/o/r.git",
        "arn:aws:secretsmanager:eu-west-1:123456789012:secret:db-Ab12Cd",
        "Cannot read the token: permission denied.",
        '{"key": "mit", "keys_url": "https://api.github.com/keys{/key_id}", "secret_scanning": {"status": "enabled"}}',
        "kind: ConfigMap\ndata:\n  color: blue\n---\nkind: Secret\nmetadata: {name: a}",
    ],
)
def test_references_and_names_stay(text):
    assert redact.remove_secrets(text) == text


def test_texts_of_auditor_stay():
    """Gaps and hints pass the redaction like audited texts."""
    changed = [
        line
        for folder in ("analysis", "collect", "collectors", "evidence")
        for path in (Path(auditor.__file__).parent / folder).rglob("*.py")
        for node in ast.walk(ast.parse(path.read_bytes()))
        if isinstance(node, ast.Constant) and isinstance(node.value, str)
        for line in node.value.splitlines()
        if " " in line and redact.find_secrets(line)
    ]
    assert not changed


@pytest.mark.parametrize("unit", ["token=a", "token=${{", "token:[", "name: token value: ", "echo a -password-stdin"])
def test_secret_after_a_long_repetition_is_found(unit):
    """Reading the rest of the line for each name would take minutes."""
    assert redact.remove_secrets(unit * (200_000 // len(unit)) + "\nDB_PASS: abc").endswith("\nDB_PASS: [redacted]")


@pytest.mark.parametrize(
    "unit",
    [
        "a",
        "-----BEGIN PRIVATE KEY-----",
        "password",
        "a:",
        "https://",
        "token=$a ",
        "secrets:\n ",
        "curl -",
        "kind: Secret\n",
    ],
)
def test_long_repetitions_end(unit):
    """A pattern with quadratic time would not."""
    text = unit * (200_000 // len(unit))
    assert redact.remove_secrets(text) == text


def test_only_distinctive_secrets_are_omitted_from_the_values_of_a_chart():
    assert redact.is_secret_setting("db.password", SECRET)
    assert not redact.is_secret_setting("login.auth", "oidc")
    assert not redact.is_secret_setting("image.tag", SECRET)
