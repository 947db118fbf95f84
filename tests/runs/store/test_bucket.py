"""Run stores in buckets that reject requests, lose responses or are slow."""

import json
import sys
import types
from pathlib import Path

import pytest

from auditor.errors import StoreError
from auditor.runs.store import Store, bucket, bucket_errors
from tests.runs.store.bad_bucket import BadBucket

pytest.importorskip("obstore", reason="the extra `store` is not installed")

LOCATION = "s3://runs/audits"


@pytest.fixture
def server(monkeypatch):
    with BadBucket() as result:
        monkeypatch.setenv("AWS_ENDPOINT_URL", result.address)
        monkeypatch.setattr(bucket, "ATTEMPTS", 2)
        yield result


@pytest.mark.parametrize(
    ("method", "answer", "says", "next_step"),
    [
        ("LIST", (403, "AccessDenied"), "no permission to list", "s3:ListBucket"),
        ("GET", (403, "AccessDenied"), "no permission to read", "s3:GetObject"),
        ("PUT", (403, "AccessDenied"), "no permission to write", "s3:PutObject"),
        ("GET", (403, "InvalidAccessKeyId"), "the credentials were rejected", "AWS_ACCESS_KEY_ID"),
        ("GET", (404, "NoSuchBucket"), "the bucket does not exist", "Create the bucket"),
        ("GET", (400, "AuthorizationHeaderMalformed"), "another region", "AWS_REGION"),
        ("PUT", (501, "NotImplemented"), "one of two simultaneous runs would be lost", "If-None-Match"),
        ("GET", (503, "SlowDown"), "returned status 503", "later"),
        ("GET", (418, "Teapot"), "returned status 418", ""),
    ],
)
def test_rejected_requests_name_the_missing_permission(server, method, answer, says, next_step):
    """The message does not contain text from the server, which can be a signed URL."""
    server.refuses[method] = answer
    with pytest.raises(StoreError, match=says) as caught:
        Store(LOCATION).claim("my-org")
    assert next_step in caught.value.hint
    assert "secret" not in f"{caught.value} {caught.value.hint}"


def test_servers_without_conditional_writes_are_rejected(server):
    """On such a server, one of two simultaneous runs would overwrite the other."""
    server.unconditional = True
    with pytest.raises(StoreError, match="one of two simultaneous runs would be lost"):
        Store(LOCATION).claim("my-org")


def test_repeated_write_creates_one_run(server, new):
    """If a response is lost, the repeated request finds the record that it created itself."""
    store = Store(LOCATION)
    store.add(new())
    store.claim("my-org")
    create = store.objects.create

    def lossy(path, data):
        server.silent = int(path.startswith("runs/"))
        return create(path, data)

    store.objects.create = lossy
    assert store.add(new()).number == 2
    assert [run.number for run in Store(LOCATION).runs()] == [1, 2]


@pytest.mark.parametrize("conflicts", [1, 3])
def test_rejected_simultaneous_writes_are_repeated(server, new, conflicts):
    """S3 rejects both of two simultaneous writes. The object does not exist then."""
    store = Store(LOCATION)
    store.claim("my-org")
    server.conflicts = conflicts
    run = store.add(new())
    assert store.evidence(run) == new().evidence


def test_conflict_with_the_writer_that_won_is_no_error(server):
    """Azure answers with the same status if the object already exists."""
    objects = Store(LOCATION).objects
    assert objects.create("contents/1", b"first")
    server.conflicts = 1
    assert not objects.create("contents/1", b"second")
    assert objects.read("contents/1") == b"first"


def test_permanent_conflict_is_an_error(server, new, monkeypatch):
    """The run is not reported as saved."""
    monkeypatch.setattr(bucket, "CONFLICT_ATTEMPTS", 2)
    store = Store(LOCATION)
    store.claim("my-org")
    server.conflicts = 10_000
    with pytest.raises(StoreError, match=r"status 409 \(ConditionalRequestConflict\)") as caught:
        store.objects.create_all([("contents/1", b"x")])
    assert "later" in caught.value.hint


def test_slow_buckets_cause_an_error(server, monkeypatch):
    """Both a missing response and many slow responses have a time limit."""
    monkeypatch.setattr(bucket, "REQUEST_TIMEOUT", 0.3)
    server.delay = 2
    with pytest.raises(StoreError, match=r"no response within 0\.3 seconds"):
        Store(LOCATION)
    monkeypatch.setattr(bucket, "REQUEST_TIMEOUT", 5)
    monkeypatch.setattr(bucket, "CALL_TIMEOUT", 0.5)
    server.delay = 0
    store = Store(LOCATION)
    server.delay = 0.1
    with pytest.raises(StoreError, match="is too slow"):
        list(store.objects.read_all(f"contents/{number}" for number in range(500)))


def test_unreachable_server_causes_an_error(server):
    """The hint names the variable that contains its URL."""
    server.hangs_up = True
    with pytest.raises(StoreError, match="could not be reached") as caught:
        Store(LOCATION)
    assert "AWS_ENDPOINT_URL" in caught.value.hint


def test_missing_credentials_cause_an_error_with_alternatives(monkeypatch, server):
    """The test server takes the place of the metadata service, and has no role."""
    monkeypatch.setenv("AWS_METADATA_ENDPOINT", server.address)
    monkeypatch.delenv("AWS_ACCESS_KEY_ID")
    monkeypatch.delenv("AWS_SECRET_ACCESS_KEY")
    with pytest.raises(StoreError, match="no credentials were found") as caught:
        Store(LOCATION)
    assert "AWS_PROFILE" in caught.value.hint


def test_keys_of_aws_profile_are_used(monkeypatch, server, tmp_path):
    """A profile without keys causes an error with the command that exports them."""
    monkeypatch.delenv("AWS_ACCESS_KEY_ID")
    monkeypatch.delenv("AWS_SECRET_ACCESS_KEY")
    file = tmp_path / "credentials"
    file.write_text("[audits]\naws_access_key_id = key\naws_secret_access_key = secret\n[sso]\nsso_session = x\n")
    monkeypatch.setenv("AWS_SHARED_CREDENTIALS_FILE", str(file))
    monkeypatch.setenv("AWS_PROFILE", "audits")
    Store(LOCATION).claim("my-org")
    monkeypatch.setenv("AWS_PROFILE", "sso")
    with pytest.raises(StoreError, match="contains no keys") as caught:
        Store(LOCATION)
    assert "export-credentials" in caught.value.hint
    monkeypatch.setenv("AWS_PROFILE", "other")
    with pytest.raises(StoreError, match="no AWS profile other"):
        Store(LOCATION)


def test_container_credentials_are_used(monkeypatch, server, tmp_path):
    monkeypatch.delenv("AWS_ACCESS_KEY_ID")
    monkeypatch.delenv("AWS_SECRET_ACCESS_KEY")
    (tmp_path / "token").write_text("token")
    monkeypatch.setenv("AWS_CONTAINER_CREDENTIALS_FULL_URI", f"{server.address}/credentials")
    monkeypatch.setenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", str(tmp_path / "token"))
    Store(LOCATION).claim("my-org")
    assert server.signers == {"of-the-role"}


def test_rejected_role_differs_from_rejected_bucket_request():
    """The AWS service for roles uses POST requests, and reading a bucket does not."""
    text = "Error performing POST https://sts.example - status code: 403 Forbidden: <Error><Code>AccessDenied</Code>"
    refused = bucket_errors.store_error("s3://runs", Exception(text), "read", 60)
    assert "this job could not assume its role (AccessDenied)" in str(refused)
    assert "trust policy" in refused.hint


def test_missing_obstore_causes_an_error(monkeypatch):
    monkeypatch.setitem(sys.modules, "obstore", None)
    with pytest.raises(StoreError, match="require the package obstore") as caught:
        Store(LOCATION)
    assert "the extra `store`" in caught.value.hint


def test_google_cloud_bucket_stores_runs(monkeypatch, server, tmp_path, new):
    """The condition for new objects has another name there."""
    login = {"gcs_base_url": server.address, "disable_oauth": True}
    login |= dict.fromkeys(("client_email", "private_key", "private_key_id"), "")
    (tmp_path / "login.json").write_text(json.dumps(login))
    monkeypatch.setenv("GOOGLE_SERVICE_ACCOUNT", str(tmp_path / "login.json"))
    store = Store("gs://runs/audits")
    assert [store.add(new()).number for _ in range(2)] == [1, 2]
    assert not store.objects.create("runs/00000001.json", b"other")
    store.objects.remove(["runs/00000002.json", "runs/00000003.json"])
    assert len(store.runs()) == 1
    server.refuses["PUT"] = (403, "AccessDenied")
    with pytest.raises(StoreError, match="no permission to write") as caught:
        store.add(new())
    assert "storage.objects.create" in caught.value.hint


@pytest.fixture
def google_login(monkeypatch, server, tmp_path):
    """Return a function that writes the credentials file of a Google job."""
    monkeypatch.setenv("GOOGLE_BASE_URL", server.address)
    monkeypatch.setenv("GOOGLE_APPLICATION_CREDENTIALS", str(tmp_path / "login.json"))
    return (tmp_path / "login.json").write_text


def _google_auth(monkeypatch, provider):
    """Replace the package google-auth."""
    auth = types.ModuleType("google.auth")
    auth.load_credentials_from_file = lambda file, scopes: (file, None)
    errors = types.ModuleType("google.auth.exceptions")
    errors.GoogleAuthError = type("GoogleAuthError", (Exception,), {})
    providers = types.ModuleType("obstore.auth.google")
    providers.GoogleCredentialProvider = provider
    package = types.ModuleType("google")
    package.auth = auth
    for module in (package, auth, errors, providers):
        monkeypatch.setitem(sys.modules, module.__name__, module)


@pytest.mark.parametrize("kind", ["external_account", "impersonated_service_account"])
def test_google_workload_identity_is_used(monkeypatch, server, google_login, kind):
    """obstore cannot read these credentials, so google-auth gets the access token."""
    google_login(json.dumps({"type": kind}))
    _google_auth(monkeypatch, lambda file: lambda: {"token": f"token of {Path(file).name}", "expires_at": None})
    Store("gs://runs/audits").claim("my-org")
    assert server.signers == {"token of login.json"}


def test_rejected_google_workload_identity_is_named(monkeypatch, google_login):
    def refuse():
        raise ValueError("secret")

    google_login('{"type": "external_account"}')
    _google_auth(monkeypatch, lambda _: refuse)
    with pytest.raises(StoreError, match="could not get an access token from Google") as caught:
        Store("gs://runs/audits")
    assert "workload identity provider" in caught.value.hint
    assert "secret" not in str(caught.value)


@pytest.mark.parametrize(
    ("text", "says", "hint"),
    [
        ('{"type": "external_account"}', "external_account require the package google-auth", " google-auth`"),
        ('{"type": 1}', "not a file with Google credentials", "gcloud auth application-default login"),
        ("ya29.secret", "not a file with Google credentials", "gcloud auth application-default login"),
    ],
)
def test_unusable_google_credentials_are_named(monkeypatch, google_login, text, says, hint):
    monkeypatch.setitem(sys.modules, "google.auth", None)
    google_login(text)
    with pytest.raises(StoreError, match=says) as caught:
        Store("gs://runs/audits")
    assert hint in caught.value.hint
    assert "secret" not in str(caught.value)


def test_missing_google_credentials_file_is_named(monkeypatch, google_login, tmp_path):
    with pytest.raises(StoreError, match="No such file") as caught:
        Store("gs://runs/audits")
    assert "GOOGLE_APPLICATION_CREDENTIALS" in caught.value.hint
    monkeypatch.setenv("GOOGLE_SERVICE_ACCOUNT", str(tmp_path / "other.json"))
    with pytest.raises(StoreError, match="Google credentials is missing or invalid"):
        Store("gs://runs/audits")


@pytest.mark.parametrize(
    ("place", "says", "hint"),
    [
        ("s4://runs", "not a valid location", "Did you mean s3://"),
        ("s3:/runs", "not a valid location", "Did you mean s3://"),
        ("S3//runs", "not a valid location", "Did you mean s3://"),
        ("https://runs.s3.amazonaws.com/?X-Amz-Signature=secret", "not a valid location", "s3://"),
        ("s3://key:secret@runs/x", "not a valid bucket name", "environment"),
        ("s3://runs/../x", "not a valid bucket name", "s3://BUCKET/PATH"),
        ("s3://", "not a valid bucket name", "s3://BUCKET/PATH"),
        ("", "is empty", "a folder"),
    ],
)
def test_invalid_locations_are_rejected(place, says, hint):
    """The hint suggests a valid location. The message does not repeat secrets."""
    with pytest.raises(StoreError, match=says) as caught:
        Store(place)
    assert hint in caught.value.hint
    assert "secret" not in f"{caught.value} {caught.value.hint}"
