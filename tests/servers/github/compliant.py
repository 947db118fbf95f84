"""The demo organization on GitHub.

The rules of `pay`, `mail` and `orders` apply to everyone, and those of `shop` do not apply to administrators. In `shop`, the owner
ada merged her own pull request without approval and with an unusual title, and pushed to `main` once. The branch
`redesign` is two months old, and people who start a deployment can approve it. The other repositories have no
findings. In `demo()`, sam has no second factor. Most tests need only `pay` and `shop`. `demo()` adds `mail` and `orders`, whose pipelines are GitHub Actions
workflows. `mail` is public. Each of their deployments had an independent approval. It also adds `site`, which Vercel deploys.
"""

import copy
import json
from dataclasses import replace
from pathlib import Path
from typing import Any

from tests.servers.github import deployments, example_people, history, platforms
from tests.servers.github.environments import Environment
from tests.servers.github.world import (
    Actors,
    App,
    Key,
    Organization,
    Protection,
    Repository,
    Ruleset,
    Team,
    Token,
    World,
)

DEMO = Path(__file__).resolve().parents[3] / "fixtures/demo"
DEMO_API = "https://api.github.example.com"
"""The server in the demo's auditor.yaml."""
CHECK, CI, RELEASER = "gocdnext / pr", 7001, 7002
ACTIONS = 15368
"""The ID of the app GitHub Actions."""
ADMINISTRATOR, READER, AUDITOR = (
    prefix + letter * 36 for prefix, letter in (("ghp_", "a"), ("ghp_", "r"), ("ghs_", "p"))
)
"""Tokens: classic ones of the owner ada and of the reader rita, and that of an installed App which may read all that an audit needs."""
READS = dict.fromkeys(
    (
        "metadata",
        "administration",
        "contents",
        "pull_requests",
        "checks",
        "statuses",
        "actions",
        "deployments",
        "members",
        "organization_administration",
        "organization_plan",
    ),
    "read",
)
TEAMS = {
    "platform-maintainers": {"ada", "bo"},
    "sre-team": {"cleo", "eli"},
    "dba": {"dina", "ada"},
    "release-engineering": {"eli", "ada"},
    "security-team": {"ada", "cleo"},
}
PAY = """
2026-08-28 bo    dina feat: record the e-mail address of payers      | migrations/003_add_email.sql | v1.1.0
2026-09-02 bo    dina feat: fill in the e-mail addresses             | migrations/004_backfill_email.sql
2026-09-04 eli   dina perf: find payers by e-mail address            | migrations/005_email_index.sql | v1.2.0
2026-09-10 cleo  eli  ci: release by pipeline                        | .gocdnext/release.yaml
2026-09-16 cleo  eli  ci: deploy to production behind two approvals  | .gocdnext/prod.yaml
2026-09-22 sam   bo   docs: say how a release goes                   | docs/releasing.md
2026-09-30 sam   cleo feat: install with a chart                     | charts/pay/Chart.yaml charts/pay/values.yaml
2026-10-07 eli   cleo feat: roll out in steps                        | charts/pay/templates/rollout.yaml
2026-10-14 sam   eli  feat: stop a rollout that fails                | charts/pay/templates/analysis-template.yaml
2026-10-23 cleo  bo   feat: deploy without a stored key              | infra/trust.tf
2026-11-05 dina  ada  docs: say how migrations are made              | docs/db-migrations.md
2026-11-17 bo    dina refactor: drop the column that nobody reads    | migrations/006_drop_mail.sql
"""
SHOP = """
2026-08-31 dina  sam  feat: keep coupons                             | migrations/002_add_coupon.sql
2026-09-08 dina  sam  refactor: drop vouchers                        | migrations/003_drop_voucher.sql | v1.1.0
2026-09-18 eli   sam  ci: release by pipeline                        | .gocdnext/release.yaml
2026-10-01 eli   sam  ci: deploy to production                       | .gocdnext/prod.yaml
2026-10-12 cleo  sam  feat: install with a chart                     | charts/shop/Chart.yaml charts/shop/values.yaml charts/shop/templates/rollout.yaml
2026-10-20 cleo  sam  docs: say how a release goes                   | docs/releasing.md
2026-11-03 ada   -    Rename customers                               | migrations/004_rename_customer.sql
"""
MAIL = """
2026-10-06 eli   cleo ci: deploy to production after an approval     | .github/workflows/deploy.yml
2026-10-21 eli   cleo ci: release by workflow                        | .github/workflows/release.yml
2026-11-10 sam   bo   docs: say how a release goes                   | docs/releasing.md
2026-11-18 sam   eli  ci: deploy a preview on a comment              | .github/workflows/preview.yml
"""
ORDERS = """
2026-10-13 cleo  eli  ci: release by workflow                        | .github/workflows/release.yml
2026-10-27 sam   dina feat: store orders                             | migrations/001_orders.sql
2026-10-30 sam   bo   docs: describe the migration policy            | docs/db-migrations.md
"""
SITE = """
2026-10-15 cleo  bo   feat: deploy with Vercel                       | vercel.json
2026-11-16 sam   bo   feat: add the start page                       | index.html
"""


def demo() -> World:
    """Return the demo organization with all its repositories."""
    made = world()
    shop = made.repositories["my-org/shop"]
    history.people(made, "shop-robot")
    shop.collaborators["shop-robot"] = "write"
    shop.stored["secrets", "repository"] = {"ROBOT_TOKEN": ""}
    made.users["sam"].two_factor = False
    made.apps["github-actions"] = App("github-actions", ACTIONS, "my-org", {"checks": "write", "metadata": "read"})
    mail = _repository(made, "mail", MAIL, checks=("test", "test"), app="github-actions")
    mail.private = False
    mail.keys.append(Key("Build server", 62, read_only=False, added_by="eli", used="2026-11-20T06:00:00Z"))
    mail.environments = [Environment("production", 72, ["sre-team"], refs=["main"], administrators_bypass=False)]
    first, second, third, _ = (pull.landed[-1] for pull in mail.pulls.values())
    deployments.deploy(mail, "sam", "cleo", "2026-10-08T09:00:00Z", commit=first)
    deployments.deploy(mail, "sam", "cleo", "2026-11-02T09:00:00Z", commit=second)
    deployments.start(mail, "bo", "2026-11-11T08:00:00Z", commit=third, workflow=2)  # builds the image
    deployments.deploy(mail, "bo", "cleo", "2026-11-11T09:00:00Z", commit=third)
    _add_orders(made)
    _add_site(made)
    return made


def packaged_demo() -> World:
    """Return `demo()` with the names that fixtures/demo has."""
    return example_people.add_prefix(demo())


def _add_site(made: World) -> None:
    """Add a repository that Vercel deploys after each merge."""
    site = _repository(made, "site", SITE, checks=("test", "test"), app="github-actions")
    site.keys, site.protections, site.environments = [], [], []
    for pull, day in zip(site.pulls.values(), ("2026-10-15", "2026-11-16"), strict=True):
        platforms.vercel(site, f"{day}T09:05:00Z", commit=pull.head, stage="Preview")
        platforms.vercel(site, f"{day}T13:01:00Z", commit=pull.landed[-1])


def _add_orders(made: World) -> None:
    """Add the repository of docs/guides/release-workflow.md, with the settings in its folder `.github/settings`."""
    orders = _repository(made, "orders", ORDERS, checks=("checks", "checks"), app="github-actions")
    orders.keys, orders.protections = [], []
    orders.rulesets = [
        Ruleset(number, **json.loads((DEMO / f"my-org/orders/.github/settings/{name}.json").read_bytes()))
        for number, name in enumerate(("main", "release-tags"), 41)
    ]
    reviewers = {"stage": [], "production-database": ["dba"], "production": ["sre-team"]}
    orders.environments = [
        Environment(name, number, teams, refs=["main"], administrators_bypass=False)
        for number, (name, teams) in enumerate(reviewers.items(), 73)
    ]
    orders.stored["secrets", "repository"] = {"SLACK_WEBHOOK": ""}
    orders.stored["secrets", "stage"] = {"STAGE_DATABASE_URL": ""}
    first, _, last = (pull.landed[-1] for pull in orders.pulls.values())
    for time, commit in (("2026-10-14T09:00:00Z", first), ("2026-11-01T11:58:00Z", last)):
        run = deployments.start(orders, "bo", time, commit=commit)
        for environment, approver in (("production-database", "dina"), ("production", "eli")):
            job = deployments.wait(orders, run, environment)
            deployments.review(orders, run, approver, environment)
            deployments.finish(orders, run, job)


def world() -> World:
    """Return the demo organization with `pay` and `shop`."""
    made = World()
    history.people(made, "ada", "bo", "cleo", "dina", "eli", "sam", "rita")
    teams = {slug: Team(slug, 300 + place, set(members)) for place, (slug, members) in enumerate(TEAMS.items())}
    made.organizations["my-org"] = Organization(
        "my-org", 500, owners={"ada"}, members={"bo", "cleo", "dina", "eli", "sam", "rita"}, teams=teams
    )
    writes = {"contents": "write", "checks": "write", "metadata": "read"}
    made.apps = {
        "gocdnext": App("gocdnext", CI, "my-org", {"contents": "read", "checks": "write", "metadata": "read"}),
        "release-bot": App("release-bot", RELEASER, "my-org", writes),
        "auditor": App("auditor", 7003, "my-org", dict(READS)),
    }
    made.tokens = {
        ADMINISTRATOR: Token(ADMINISTRATOR, "ada"),
        READER: Token(READER, "rita"),
        AUDITOR: Token(AUDITOR, app="auditor", permissions=dict(READS)),
    }
    pay, shop = _repository(made, "pay", PAY), _repository(made, "shop", SHOP)
    pay.tags["v1.0.0"], shop.tags["v1.0.0"] = (_first(one) for one in (pay, shop))
    shop.protections[0].enforce_admins = False
    shop.rulesets[0].bypass_actors = [{"actor_id": 5, "actor_type": "RepositoryRole", "bypass_mode": "always"}]
    shop.environments[0].self_review, shop.environments[0].refs = True, ["main"]
    history.propose(
        shop,
        "dina",
        "feat: another look",
        {"docs/look.md": b"# Another look\n"},
        "2026-09-22T09:00:00Z",
        branch="redesign",
    )
    push(
        shop,
        "ada",
        {"Makefile": (DEMO / "my-org/shop/Makefile").read_bytes()},
        "fix: build again",
        "2026-11-12T18:40:00Z",
    )
    return made


def _first(made: Repository) -> str:
    return next(iter(made.commits))


def _repository(
    made: World,
    name: str,
    changes: str,
    *,
    checks: tuple[str, str] = (CHECK, "gocdnext / main"),
    app: str = "gocdnext",
) -> Repository:
    """Create a repository with its history. `checks`: the status checks of pull requests and of the default branch."""
    folder = DEMO / "my-org" / name
    files = {
        path.relative_to(folder).as_posix(): example_people.remove_prefix(path.read_bytes())
        for path in sorted(folder.rglob("*"))
        if path.is_file() and path.name not in {"releases.yaml", "translations.yml"}  # `world` has only gocdnext
    }
    later = {path for line in changes.strip().splitlines() for path in line.split("|")[1].split()} | (
        {"Makefile"} if name == "shop" else set()
    )
    out = history.repository(made, f"my-org/{name}", {path: data for path, data in files.items() if path not in later})
    out.settings = {
        "allow_merge_commit": False,
        "allow_rebase_merge": False,
        "squash_merge_commit_title": "PR_TITLE",
        "squash_merge_commit_message": "PR_BODY",
        "delete_branch_on_merge": True,
    }
    out.teams = {
        "platform-maintainers": "maintain",
        "sre-team": "write",
        "dba": "write",
        "release-engineering": "write",
        "security-team": "write",
    }
    out.collaborators = {"sam": "write"}
    out.keys = [Key("mirror", 61)]
    out.environments = [Environment("prod", 71, ["sre-team"], refs=[], administrators_bypass=False)]
    required = (checks[0], made.apps[app].id)
    out.protections, out.rulesets = [classic(required)], [ruleset(required), tags()]
    for line in changes.strip().splitlines():
        _change(out, line, files, checks, app)
    return out


def _change(made: Repository, line: str, files: dict[str, bytes], checks: tuple[str, str], app: str) -> None:
    """Perform one line of PAY or SHOP: date, author, approvers, title | files | tag."""
    words, paths, *tag = (part.strip() for part in line.split("|"))
    date, author, reviewer, title = words.split(maxsplit=3)
    pull = history.propose(made, author, title, {path: files[path] for path in paths.split()}, f"{date}T09:00:00Z")
    made.commits[pull.head].checks.append(
        {"name": checks[0], "app": app, "conclusion": "success", "completed_at": f"{date}T09:20:00Z"}
    )
    if reviewer != "-":
        history.review(made, pull, reviewer, f"{date}T11:00:00Z")
    merged = history.merge(made, pull, author, f"{date}T13:00:00Z", result="pass" if reviewer != "-" else "bypass")
    merged.checks.append({"name": checks[1], "app": app, "conclusion": "success", "completed_at": f"{date}T13:30:00Z"})
    history.delete(made, pull.branch, author, f"{date}T13:00:01Z")
    made.tags |= dict.fromkeys(tag, merged.sha)


def push(
    made: Repository, actor: str, changes: dict[str, bytes], message: str, date: str, *, result: str = "bypass"
) -> None:
    """Push directly to the default branch. By default, this bypasses the rules."""
    tip = made.branches[made.default_branch]
    pushed = history.commit(
        made, {**made.commits[tip].files, **changes}, message, date, actor, parents=(tip,), committer=actor
    )
    history.push(made, made.default_branch, pushed.sha, actor, date, result=result)


def classic(check: tuple[str, int] = (CHECK, CI)) -> Protection:
    return Protection(
        "main",
        approvals=1,
        dismiss_stale=True,
        code_owners=True,
        last_push=True,
        dismissers=Actors(teams=["security-team"]),
        checks=[check],
        strict=True,
        enforce_admins=True,
        linear=True,
        conversations=True,
    )


def ruleset(check: tuple[str, int] = (CHECK, CI)) -> Ruleset:
    reviews: dict[str, Any] = {
        "required_approving_review_count": 1,
        "dismiss_stale_reviews_on_push": True,
        "require_code_owner_review": True,
        "require_last_push_approval": True,
        "required_review_thread_resolution": True,
        "allowed_merge_methods": ["squash"],
        "dismissal_restriction": {"enabled": True, "allowed_actors": [{"type": "Team", "id": 304}]},
    }
    checks = {
        "strict_required_status_checks_policy": True,
        "do_not_enforce_on_create": False,
        "required_status_checks": [{"context": check[0], "integration_id": check[1]}],
    }
    plain = [{"type": kind} for kind in ("deletion", "non_fast_forward", "required_linear_history")]
    return Ruleset(
        41,
        "main",
        [
            *plain,
            {"type": "pull_request", "parameters": reviews},
            {"type": "required_status_checks", "parameters": checks},
        ],
    )


def tags() -> Ruleset:
    rules = [
        {"type": "creation"},
        {"type": "update", "parameters": {"update_allows_fetch_and_merge": False}},
        {"type": "deletion"},
    ]
    releaser = {"actor_id": RELEASER, "actor_type": "Integration", "bypass_mode": "always"}
    return Ruleset(
        42, "release tags", rules, [releaser], {"ref_name": {"include": ["refs/tags/v*"], "exclude": []}}, target="tag"
    )


def copies(made: World, full_name: str, count: int) -> list[str]:
    """Create `count` copies of a repository, called NAME-0001 and so on, with the same commits. Return their full
    names."""
    model = made.repositories[full_name]
    for number in range(1, count + 1):
        own = {
            name: copy.deepcopy(getattr(model, name)) for name in ("settings", "protections", "rulesets", "branches")
        }
        one = replace(model, name=f"{model.name}-{number:04}", id=20_000 + number, **own)
        made.repositories[one.full_name] = one
    return [name for name in made.repositories if name.startswith(f"{full_name}-")]
