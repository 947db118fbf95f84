"""An organization with 25 repositories and changes of one month, each with the expected findings. These follow from
GitHub's documentation and the descriptions of the controls.

ada owns the organization. bo, cleo, dina, eli and sam have write access to all repositories. lou and mel have left, and
the account of gus is deleted. All merges and pushes here pass the merge gate of the fake server.
"""

import re
from collections.abc import Iterator
from pathlib import Path

from tests.servers.github import compliant, history
from tests.servers.github.gate import can_merge, can_push
from tests.servers.github.world import App, Key, Organization, Pull, Repository, Ruleset, Team, Token, World

SERVICE = Path(__file__).resolve().parents[3] / "fixtures/base/identity"
ORGANIZATION, FORMER = "my-org", "startup/pricing"
RULES = "pull-request approvals fresh last-push force-push deletion linear checks code-owners dismissal"
"""The findings of a branch without any rule."""
MORE = {
    "bare": (),
    "plain": ("CODEOWNERS",),
    "terraform": ("CODEOWNERS", "network.tf"),
    "service": ("CODEOWNERS", "pr.yaml"),
    "monorepo": ("CODEOWNERS", "pr.yaml", "apps/web/main.go", "apps/api/main.go"),
}
"""The files of each kind of repository, besides README.md."""

REPOSITORIES = f"""
# name               seen      files      rules                   fails
payments             private   deployed   own:renovate            ?duties.two_people_at_least
orders               private   service    company                 -
billing              private   deployed   company classic         -
ledger               private   service    classic:stale           fresh last-push
search               private   service    company classic:admins  -
web                  private   service    classic:admins          bypass
mobile               private   service    own:merge               linear squash
catalog              internal  service    company                 -
inventory            private   service    own                     -
shipping             private   service    own classic             -
pricing              private   service    company                 -
gateway              private   service    own                     -
notifications        private   service    own:sre                 bypass
scheduler            private   service    own:admins              bypass ?checks
reports              private   service    own                     -
reports@release/1.x  private   -          -                       {RULES}
platform             internal  monorepo   own:queue               -
infrastructure       private   terraform  own                     -
charts               private   plain      own:releaser            bypass ?checks
settings             private   plain      own:keys                bypass ?checks
design-system        internal  plain      own:light               approvals fresh last-push code-owners dismissal squash
sandbox              private   plain      own:trial               {RULES}
docs                 public    bare       -                       {RULES} squash owners owners
old-erp              archived  plain      -                       left out
helm                 fork      plain      -                       left out
new-idea             private   -          -                       left out
"""

CHANGES = """
# place              day    fails              steps
payments             11-02  -                  bo writes, dina approves, bo squashes: feat: pay by invoice
payments             11-03  -                  renovate[bot] writes, cleo approves, renovate[bot] squashes: chore(deps): update pg to 16.4
payments             11-04  reviewed bypassed  renovate[bot] writes, approver[bot] approves, renovate[bot] squashes past the rules: chore(deps): update redis
orders               11-03  -                  dependabot[bot] writes, bo approves, bo squashes: build(deps): bump jose from 5.2 to 5.9
web                  11-03  reviewed bypassed  dependabot[bot] writes, ada squashes past the rules: build(deps): bump jose from 5.2 to 5.9
ledger               11-05  reviewed           bo writes, dina approves, bo adds, bo squashes: feat: close the books
ledger               11-06  -                  bo writes, dina approves, bo adds, cleo approves, bo squashes: fix: round half to even
billing              11-06  -                  dina writes, bo approves, dina squashes: feat: bill by month
search               11-09  -                  eli writes, bo approves, eli squashes: feat: find by number
gateway              11-09  -                  eli writes, bo approves, eli squashes: feat: retry twice
gateway              11-10  -                  bo writes, eli approves, bo squashes: Revert "feat: retry twice"
notifications        11-11  reviewed bypassed  eli writes, eli squashes past the rules: fix: stop sending twice [hotfix]
scheduler            11-12  pushed bypassed    ada pushes past the rules: fix: run at night
settings             11-12  pushed bypassed    key:sync pushes past the rules: chore: copy the settings
charts               11-13  pushed bypassed    release-bot[bot] pushes past the rules: chore: release 1.4.0
catalog              11-13  reviewed           bo writes with dina, dina approves, bo squashes: feat: show what is sold out
catalog              11-16  reviewed           bo writes, cleo adds, bo adds, cleo approves, bo squashes: feat: sort by price
catalog              11-17  -                  bo writes with dina, dina approves, eli approves, bo squashes: feat: sort by name
inventory            11-04  -                  lou writes, bo approves, lou squashes: feat: count at night
inventory            11-05  -                  bo writes, lou approves, bo squashes: feat: count twice
inventory            11-06  -                  bo writes, mel approves, bo squashes: feat: count by weight
inventory            11-09  ?reviewed          bo writes, gus approves, bo squashes: feat: count pallets
inventory            11-10  -                  gus writes, dina approves, dina squashes: feat: count boxes
mobile               11-10  -                  sam writes, sam adds, bo approves, sam merges: feat: log in by face
design-system        11-11  -                  sam writes, sam adds, eli approves, sam rebases: feat: round corners
design-system        11-12  reviewed           sam writes, sam adds, sam rebases: feat: square corners
platform             11-16  -                  bo writes, dina approves, bo queues: feat: one login for all
platform             11-16  -                  eli writes, cleo approves, eli queues: fix: time out earlier
shipping             11-03  -                  dina writes, bo approves, dina squashes: feat: ship by boat
shipping             11-05  -                  ada renames master: main
shipping             11-09  -                  dina writes, bo approves, dina squashes: feat: ship by train
pricing              11-12  title              cleo writes, bo approves, cleo squashes: New prices
infrastructure       11-12  -                  cleo writes, bo approves, cleo squashes: feat: a second region
reports              11-02  -                  eli writes, dina approves, eli squashes: fix: count the last day
reports@release/1.x  11-03  -                  eli writes, dina approves, eli squashes: fix: count the last day (1.x)
reports@release/1.x  11-04  reviewed           eli writes, eli squashes: fix: count the first day (1.x)
docs                 11-05  reviewed           sam writes, sam merges: docs: say how to log in
docs                 11-06  pushed             sam pushes: docs: correct a word
"""


def rows(table: str) -> Iterator[dict[str, str]]:
    """Return the lines of REPOSITORIES or CHANGES by column name."""
    names, *lines = (re.split(r" {2,}", line.removeprefix("# ")) for line in table.strip().splitlines())
    return (dict(zip(names, line, strict=True)) for line in lines)


def world() -> World:
    made = World()
    history.people(made, "ada", "bo", "cleo", "dina", "eli", "sam", "lou", "mel", "gus")
    owning, sre = Team("platform-maintainers", 300, {*made.users} - {"sam"}), Team("sre-team", 301, {"cleo", "eli"})
    teams = {
        one.slug: one
        for one in (
            owning,
            sre,
            Team("release-engineering", 302, {"eli", "ada"}),
            Team("security-team", 304, {"ada", "cleo"}),
        )
    }
    company = compliant.ruleset()
    company.id, company.name = 40, "company"
    company.conditions["repository_name"] = {"include": [], "exclude": []}
    tags = compliant.tags()
    tags.conditions["repository_name"] = {"include": ["~ALL"], "exclude": []}
    everybody = made.users.keys() - {"ada"}
    made.organizations[ORGANIZATION] = Organization(
        ORGANIZATION, 500, {"ada"}, everybody, teams, rulesets=[company, tags], base="write"
    )
    writes = {"contents": "write", "checks": "write", "metadata": "read"}
    for number, slug in enumerate(("gocdnext", "release-bot", "renovate", "approver"), compliant.CI):
        made.apps[slug] = App(slug, number, ORGANIZATION, writes)
    made.apps["github-actions"] = App("github-actions", 15368, ORGANIZATION, writes)
    made.apps["auditor"] = App("auditor", 7100, ORGANIZATION, dict(compliant.READS))
    made.tokens = {
        compliant.ADMINISTRATOR: Token(compliant.ADMINISTRATOR, "ada"),
        compliant.AUDITOR: Token(compliant.AUDITOR, app="auditor", permissions=dict(compliant.READS)),
    }
    for row in rows(REPOSITORIES):
        _repository(made, company, **row)
    _play(made)
    for login in ("lou", "mel", "gus"):
        made.organizations[ORGANIZATION].members.discard(login)
        for team in teams.values():
            team.members.discard(login)
    del made.users["gus"]
    made.renamed[FORMER] = f"{ORGANIZATION}/pricing"
    return made


def _files(name: str, kind: str) -> dict[str, bytes]:
    """Return the files in MORE for a compliant service. `deployed` has all of them."""
    found = {"README.md": name.encode()}
    for path in sorted(set(SERVICE.rglob("*")) - {SERVICE / "base.yaml"}):
        if path.is_file() and path.name != "auditor.yaml" and (kind == "deployed" or path.name in MORE[kind]):
            place = path.relative_to(SERVICE).as_posix().replace("my-app", name)
            found[place] = path.read_bytes().replace(b"my-app", name.encode())
    return found | {one: b"" for one in MORE.get(kind, ()) if "/" in one or one.endswith(".tf")}


def _repository(made: World, company: Ruleset, name: str, seen: str, files: str, rules: str, fails: str) -> None:
    if "@" in name:
        base = made.repositories[f"{ORGANIZATION}/{name.partition('@')[0]}"]
        history.push(
            base,
            name.partition("@")[2],
            base.branches[base.default_branch],
            "ada",
            "2026-01-05T10:00:00Z",
            kind="branch_creation",
        )
        return
    first = "master" if name == "shipping" else "main"
    out = history.repository(
        made, f"{ORGANIZATION}/{name}", _files(name, files) if files != "-" else None, default_branch=first
    )
    out.private, out.internal, out.archived, out.fork = (
        seen != "public",
        seen == "internal",
        seen == "archived",
        seen == "fork",
    )
    if files != "bare":
        out.settings = {
            "allow_merge_commit": False,
            "allow_rebase_merge": False,
            "squash_merge_commit_title": "PR_TITLE",
        }
    out.teams = dict.fromkeys(made.organizations[ORGANIZATION].teams, "write")
    for rule in rules.split():
        sort, _, but = rule.partition(":")
        if sort == "company":
            company.conditions["repository_name"]["include"].append(name)
        elif sort == "classic":
            classic = compliant.classic()
            classic.pattern, classic.enforce_admins = first, but != "admins"
            classic.dismiss_stale = classic.last_push = but != "stale"
            out.protections.append(classic)
        elif sort == "own":
            out.rulesets.append(_own(made, out, files, but))


def _own(made: World, out: Repository, files: str, but: str) -> Ruleset:
    """Return a ruleset with all requirements, except for the given changes."""
    own = compliant.ruleset()
    reviews, checks = (rule["parameters"] for rule in own.rules if "parameters" in rule)
    if files not in {"service", "monorepo", "deployed"}:
        checks["required_status_checks"] = [{"context": "lint", "integration_id": 15368}]
    listed = {
        "admins": ("RepositoryRole", 5),
        "keys": ("DeployKey", None),
        "sre": ("Team", 301),
        "renovate": ("Integration", made.apps["renovate"].id),
        "releaser": ("Integration", made.apps["release-bot"].id),
    }
    match but:
        case "trial":
            own.enforcement = "evaluate"
        case "merge" | "light":
            way = {"merge": "merge", "light": "rebase"}[but]
            reviews["allowed_merge_methods"] = [way]
            out.settings |= {
                "allow_squash_merge": False,
                f"allow_{way}{'_commit' if way == 'merge' else '_merge'}": True,
            }
            own.rules = [rule for rule in own.rules if but == "light" or rule["type"] != "required_linear_history"]
        case "queue":
            queue = {
                "merge_method": "SQUASH",
                "grouping_strategy": "ALLGREEN",
                "check_response_timeout_minutes": 60,
                "max_entries_to_build": 5,
                "max_entries_to_merge": 5,
                "min_entries_to_merge": 1,
                "min_entries_to_merge_wait_minutes": 5,
            }
            own.rules.append({"type": "merge_queue", "parameters": queue})
        case "keys":
            out.keys = [Key("sync", 62, read_only=False, added_by="cleo", used="2026-11-12T09:00:00Z")]
    if but == "light":
        reviews |= {"required_approving_review_count": 0, "dismiss_stale_reviews_on_push": False, "require_code_owner_review": False,
                    "require_last_push_approval": False, "dismissal_restriction": {"enabled": False, "allowed_actors": []}}  # fmt: skip
    if but in listed:
        sort, number = listed[but]
        mode = "pull_request" if but == "sre" else "always"
        own.bypass_actors.append({"actor_type": sort, "actor_id": number, "bypass_mode": mode})
    return own


def _play(made: World) -> None:
    """Perform all CHANGES, day by day."""
    waiting: dict[tuple[str, str], list[Pull]] = {}
    for number, row in enumerate(sorted(rows(CHANGES), key=lambda row: row["day"])):
        name, _, base = row["place"].partition("@")
        out = made.repositories[f"{ORGANIZATION}/{name}"]
        told, _, title = row["steps"].partition(": ")
        title, _, label = title.removesuffix("]").partition(" [")
        pull: Pull | None = None
        for step, words in enumerate(told.split(", ")):
            actor, verb, *more = words.split()
            date = f"2026-{row['day']}T09:{number:02}:{step:02}Z"
            past = more[:1] == ["past"]
            if verb == "renames":
                history.rename(out, title, actor, date)
            elif verb == "pushes":
                allowed = can_push(made, out, out.default_branch, actor)
                assert allowed and bool(allowed.waived) == past, (row, allowed)
                compliant.push(out, actor, {"pushed": date.encode()}, title, date, result="bypass" if past else "pass")
            elif verb == "writes":
                pull = history.propose(out, actor, title, {f"{number}.txt": b"1"}, date, base=base)
                if more:
                    out.commits[pull.head].message += f"\n\nCo-authored-by: {more[1]} <{more[1]}@example.com>"
                pull.labels += [label] if label else []
            elif pull is None:
                raise ValueError(row)
            elif verb == "adds":
                history.amend(out, pull, actor, {f"{number}.txt": b"%d" % step}, date, message="fix: what was found")
            elif verb == "approves":
                history.review(out, pull, actor, date)
            else:
                service = ".gocdnext/pr.yaml" in out.commits[pull.head].files
                ran = {
                    "name": compliant.CHECK if service else "lint",
                    "app": "gocdnext" if service else "github-actions",
                }
                out.commits[pull.head].checks.append({**ran, "conclusion": "success", "completed_at": date})
                method = {"squashes": "squash", "merges": "merge", "rebases": "rebase", "queues": "squash"}[verb]
                allowed = can_merge(made, out, pull, actor, method=method)
                assert allowed and bool(allowed.waived) == past, (row, allowed)
                if verb == "queues":
                    waiting.setdefault((name, row["day"]), []).append(pull)
                else:
                    history.merge(out, pull, actor, date, method=method, result="bypass" if past else "pass")
                    history.delete(out, pull.branch, actor, date)
    for (name, day), pulls in waiting.items():
        out = made.repositories[f"{ORGANIZATION}/{name}"]
        history.queue(out, pulls, f"2026-{day}T12:00:00Z")
        for pull in pulls:
            out.commits[pull.merge_commit or ""].checks.append(
                {
                    "name": compliant.CHECK,
                    "app": "gocdnext",
                    "conclusion": "success",
                    "completed_at": f"2026-{day}T12:00:00Z",
                }
            )
            history.delete(out, pull.branch, pull.author, f"2026-{day}T12:00:01Z")
