"""`--dask tls://` names the settings for certificates before it connects."""

import pytest

from auditor.errors import UsageError
from auditor.workers.dask_pool import DaskPool

dask = pytest.importorskip("dask")


@pytest.mark.parametrize(
    ("name", "message"),
    [(None, "needs a CA and a client certificate"), ("missing.pem", "No such file"), ("text.pem", "cannot load")],
)
def test_unusable_certificates(tmp_path, monkeypatch, name, message):
    monkeypatch.setattr("distributed.Client", lambda *_, **__: pytest.fail("connected"))
    (tmp_path / "text.pem").write_text("not a certificate")
    path = name and str(tmp_path / name)
    settings = {"distributed.comm.tls.ca-file": path, "distributed.comm.tls.client.cert": path}
    with dask.config.set(settings), pytest.raises(UsageError, match=message) as raised:
        DaskPool("tls://127.0.0.1:8786")
    assert "DASK_DISTRIBUTED__COMM__TLS__CA_FILE" in raised.value.hint
