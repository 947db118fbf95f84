"""Results that must not refer to an image without a name, or to a folder without migrations."""

import msgspec
import pytest

from tests import auditing
from tests.analysis.steps.effects.servers import messages
from tests.helpers.workflows import job, step, write


@pytest.mark.parametrize("command", ["VERSION=live kamal deploy", "kamal deploy --skip-push"])
def test_the_image_of_kamal_has_a_name(tmp_path, command):
    (tmp_path / "config").mkdir()
    (tmp_path / "config/deploy.yml").write_text("image: my-org/shop\n")
    write(tmp_path, {"deploy": job(step(command, "SSH_KEY"))})
    text = msgspec.json.encode(auditing.audit(tmp_path).services).decode()
    assert "--skip-push" in command or "then cannot publish `my-org/shop`" in text
    assert "``" not in text


@pytest.mark.parametrize(("names", "fails"), [(["__init__.py"], False), (["__init__.py", "0001_initial.py"], True)])
def test_only_a_folder_with_migrations_needs_a_code_owner(tmp_path, names, fails):
    write(tmp_path, {"deploy": job(step("flyctl deploy"))})
    (tmp_path / ".github/CODEOWNERS").write_text("/.github/ @my-org/platform\n")
    (tmp_path / "shop/migrations").mkdir(parents=True)
    for name in names:
        (tmp_path / "shop/migrations" / name).touch()
    assert ("shop/migrations" in messages(tmp_path, "duties.code_owners_cover_risk")) == fails
