"""A limitation of the engine in the page gives no verdict."""

import json

from auditor.browser import session
from auditor.policy import engine
from auditor.policy.engine.webassembly import WebAssemblyEngine
from tests.runs.bundle import making


def test_crash_of_the_engine_names_the_command(tmp_path, monkeypatch):
    (tmp_path / "bundle").write_bytes(making.make_bundle(signed=False))
    crashing = WebAssemblyEngine(lambda: lambda method, *_: "!unreachable" if method == "set_input_json" else "+")
    monkeypatch.setattr(engine, "open_engine", lambda _, **__: crashing)
    messages = []
    assert (
        list(session.verify(str(tmp_path), '{"bundle": "a.zip"}', lambda text: messages.append(json.loads(text)))) == []
    )
    assert "crashed (unreachable). This is not checked here." in messages[-1]["error"]
    assert "`auditor verify a.zip`" in messages[-1]["hint"]
    assert not [message for message in messages if "verdict" in message]
