"""Runs with recorded responses, and changes to these responses."""

import functools
import tempfile
from pathlib import Path

import msgspec

from auditor import config, evidence
from auditor.collect import collect
from auditor.evidence.chunks import hash_pieces
from auditor.readers.http.response_store import ResponseStore, StoredResponse
from auditor.reports import json as report_format
from auditor.runs.bundle import compare_replay
from auditor.runs.store import NewRun, Store
from auditor.runs.store import configuration as configured
from tests import answering, auditing

RULES_REQUEST = "GET /repos/my-org/pay/rules/branches/main?per_page=100"


@functools.cache
def collect_base(base="github", encoding="utf-8"):
    """Return the evidence, report, configuration and responses of a base."""
    with tempfile.TemporaryDirectory() as folder:
        here = auditing.lay(auditing.FIXTURES / "base" / base, None, Path(folder) / "here")
        mark = "\ufeff" if encoding.startswith("utf-16") else ""
        (here / config.NAME).write_text(mark + (here / config.NAME).read_text(), encoding)
        configuration = config.load(here / config.NAME)
        answers = msgspec.structs.replace(answering.recorded(here) or ResponseStore(here / ".answers"), used={})
        result = collect(configuration, auditing.library(), as_of=auditing.AS_OF, answers=answers)
        used = {
            name: msgspec.structs.replace(response, body=answers.read_body(response))
            for name, response in answers.used.items()
        }
        return result, auditing.judge(result), configured.configuration_files(configuration), used


def save_run(folder, change=lambda answers: None, base="github", encoding="utf-8", **said):
    """Return a store with a run whose responses `change` manipulates. All hashes match."""
    document, report, texts, used = collect_base(base, encoding)
    answers = ResponseStore(Path("nowhere"), used=dict(used))
    change(answers)
    store = Store(str(folder / "runs"))
    new = NewRun(
        written_at=document.as_of,
        evidence=document,
        report=report,
        evidence_sha256=hash_pieces(evidence.pieces(document)),
        report_sha256=report_format.sha256(report),
        policies=auditing.library().modules,
        configuration=texts,
        answers=answers,
    )
    store.add(msgspec.structs.replace(new, **said))
    return store


def reword_replay(monkeypatch):
    """Let the responses be replayed by a version that words each message differently."""
    rewording = "from tests.releases.rewording import reword_modules; reword_modules(); from auditor"
    monkeypatch.setattr(compare_replay, "_REPLAY", compare_replay._REPLAY.replace("from auditor", rewording))


def remove_code_owners(answers):
    body = answers.used[RULES_REQUEST].body.replace(
        b'"require_code_owner_review":true', b'"require_code_owner_review":false'
    )
    assert body != answers.used[RULES_REQUEST].body
    answers.record_use(StoredResponse(RULES_REQUEST, 200, body))


def change_response(answers):
    remove_code_owners(answers)
    answers.used[RULES_REQUEST] = msgspec.structs.replace(answers.used[RULES_REQUEST], changed=False)
