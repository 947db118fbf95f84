"""Free text is no evidence of production, and a command that only names production gives at most a question."""

import pytest

from tests.helpers.workflows import job, statuses, step, write

SHIP = job(step("flyctl deploy", "FLY_API_TOKEN"), environment="production")
LOGIN = step("google-github-actions/auth@v3", "", **{"with": {"credentials_json": "${{ secrets.GCP_SA_KEY }}"}})


def status(root, *steps):
    write(root, {"ship": SHIP}, file="ship")
    write(root, {"review": job(LOGIN, *steps)})
    return statuses(root)["review"]


@pytest.mark.parametrize(
    "inputs",
    [
        {"prompt": "production"},
        {"system_prompt": "Be brief.\nprotect envs/production\n"},
        {"task": "Point out whatever could break production."},
        {"task": "look for anything that is a risk to production"},
        {"task": "Review it.\n- check the files in envs/production and the charts\n"},
        {"args": '--model large --append "Say what could break production"'},
    ],
)
def test_free_text_in_an_input_is_no_target(tmp_path, inputs):
    assert status(tmp_path, step("acme/agent@v1", "", **{"with": inputs})) == "no"


@pytest.mark.parametrize(
    "arguments",
    ["--prompt production", "--title=production", '"tell me whether we can deploy this to envs/production"'],
)
def test_free_text_in_an_argument_is_no_target(tmp_path, arguments):
    assert status(tmp_path, step(f"agent {arguments}", "")) == "no"


@pytest.mark.parametrize(
    "inputs",
    [{"args": "up --stage production"}, {"script": "# Start the new version\ncd /srv/production && ./go.sh\n"}],
)
def test_a_command_in_an_input_still_names_its_target(tmp_path, inputs):
    assert status(tmp_path, step("acme/agent-deploy@v1", "", **{"with": inputs})) == "named"


@pytest.mark.parametrize(("verb", "expected"), [("releases", "unknown"), ("ps", "unknown"), ("sync", "named")])
def test_an_unknown_command_needs_more_than_the_word_production(tmp_path, verb, expected):
    write(tmp_path, {"overview": job(step(f"zork {verb} -r acme/production", "ZORK_PASSWORD"))})
    assert statuses(tmp_path) == {"overview": expected}
