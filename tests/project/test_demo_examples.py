"""No one can take the people and the links of the demo for real ones."""

import json
import re

from tests import auditing

ACCOUNTS = {"my-org", "shop-robot", "ghost", "web-flow", "vercel", "github-actions", "gocdnext", "release-bot"}
"""The organization, its machine account, Apps, and GitHub's own accounts."""


def test_each_person_has_the_prefix():
    bodies = (auditing.FIXTURES / "demo/answers/bodies").iterdir()
    logins = {login for body in bodies for login in re.findall(r'"login": ?"([^"]+)"', body.read_text())}
    people = {login for login in logins - ACCOUNTS if not login.endswith("[bot]")}
    assert len(people) > 3
    assert [login for login in people if not login.startswith("example-")] == []


def test_the_sources_link_to_an_example_host():
    sources = json.loads((auditing.ROOT / "reports/demo/report.json").read_bytes())["sources"].values()
    pages = [source["page"] for source in sources if source.get("collector") == "github" and source.get("page")]
    assert {page.split("/")[2] for page in pages} == {"github.example.com"}
