"""`auditor check` repeats no old doubt, and does not block the move of a secret into an environment."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from auditor.compare.check import unknown_files
from auditor.compare.check.moved_secrets import list_harmless_questions
from auditor.model.gap import Gap
from tests.collect.resolve.services.organization import ON_MAIN, PAY, collect

FILE = ".github/workflows/release.yml"


def side(folder, line, text):
    (folder / FILE).parent.mkdir(parents=True)
    (folder / FILE).write_text("\n" * (line - 1) + text)
    gap = Gap("service.exact", PAY, "It is unknown who can publish the image.", "test.unread", source="s", line=line)
    source = SimpleNamespace(kind="file", uri=FILE, collector="github_actions")
    result = SimpleNamespace(status="unknown", reasons=[SimpleNamespace(gap=0)])
    return SimpleNamespace(gaps=[gap], sources={"s": source}, results=[result], questions=[], delivery={})


@pytest.mark.parametrize(("text", "paths"), [("image: $TAG", {}), ("image: $OTHER", {FILE: 0})])
def test_only_an_edited_gap_names_its_file(tmp_path, text, paths):
    old, new = (SimpleNamespace(files={FILE: name}, folder=tmp_path / name) for name in ("old", "new"))
    before, after = side(old.folder, 7, "image: $TAG"), side(new.folder, 9, text)
    moves = SimpleNamespace(old=old, new=new, changed={FILE})
    assert unknown_files.find(before, after, after, moves, Path()).paths == paths


@pytest.mark.parametrize(
    ("before", "after", "is_harmless"),
    [
        (("KEY", ""), ("KEY", "release"), True),
        (("KEY", ""), ("OTHER", "release"), False),
        (("KEY", "release"), ("KEY", "test"), False),
        (("KEY", "release"), ("KEY", ""), False),
    ],
)
def test_only_the_move_of_a_secret_is_harmless(tmp_path, before, after, is_harmless):
    def read(name, secret, environment):
        step = {"run": "make", "env": {"KEY": f"${{{{ secrets.{secret} }}}}"}}
        job = {"runs-on": "ubuntu-24.04", "steps": [step]} | ({"environment": environment} if environment else {})
        (tmp_path / name).mkdir()
        return collect(tmp_path / name, {f"pay/{FILE}": {"on": ON_MAIN, "jobs": {"release": job}}})

    found = list_harmless_questions(read("old", *before), read("new", *after))
    assert (("organization#permission/secrets-read", PAY) in found) is is_harmless
