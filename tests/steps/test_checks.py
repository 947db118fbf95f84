"""Which commands lint, test or build, and whether their failure fails the job."""

import pytest

FILES = {
    "justfile": "image:\n    {{ just_executable() }} inner\ninner:\n    docker compose build\n",
    "gradlew": '#!/bin/sh\nexec "$JAVACMD" "$@"\n',
    "mvnw": '#!/bin/sh\nexec "$MAVEN_HOME/bin/mvn" "$@"\n',
}


@pytest.mark.parametrize(
    ("script", "kinds"),
    [
        ("pre-commit run --all-files", "lint"),
        ("pre-commit install", ""),
        ("terraform fmt -check", "lint"),
        ("terraform fmt", ""),
        ("tox -e lint", "lint"),
        ("tox -e lint,py312", "lint tests"),
        ("python -m unittest", "tests"),
        ("npx ng test", "tests"),
        ("npx vite build", "build"),
        ("mkdocs build", ""),
        ("mkdir build", ""),
        ("pnpm --filter web test", "tests"),
        ("npx turbo run lint test --filter build", "lint tests"),
        ("npx nx affected -t build", "build"),
        ("docker compose up --build -d", "build"),
        ("just image", "build"),
        ("./gradlew build", "build tests"),
        ("CI=true sh gradlew test", "tests"),
        ("./mvnw -B package", "build tests"),
        ("bundle exec rake brakeman rubocop", "lint"),
        ("./node_modules/jest/bin/jest.js", "tests"),
        ("mix coveralls.json", "tests"),
        ("mix sobelow", "vulnerabilities"),
        ("cargo leptos build", "build"),
        ("nix flake check", "tests"),
        ("pytest &\nwait $!", "tests"),
        ("pytest &\nwait", ""),
        ("pytest &\nwait $! || true", ""),
        ("pytest || true &\nwait $!", ""),
        ("pytest &\na=$!\neslint . &\nb=$!\nwait $a $b", "lint"),
        ('for d in a b; do pytest $d &\nids+=("$!"); done\nfor i in "${ids[@]}"; do wait "$i"; done', "tests"),
        ('for d in *; do pytest $d &\nids+=("$!"); done\nwait "${ids[@]}"', ""),
    ],
)
def test_checks_that_can_fail_the_job(actions, script, kinds):
    assert " ".join(sorted({check.of for check in actions(script, FILES).checks if check.blocks})) == kinds


@pytest.mark.parametrize(("playbook", "verb"), [("ansible/deploy.yml", "deploy"), ("users.yml", "change")])
def test_a_playbook_deploys_if_it_is_named_so(actions, playbook, verb):
    assert [touch.verb for touch in actions(f"ansible-playbook {playbook}").touches] == [verb]


@pytest.mark.parametrize(("script", "count"), [("git checkout -b update-$VERSION", 0), ("git tag update-$VERSION", 1)])
def test_a_new_branch_is_no_tag(actions, script, count):
    assert len(actions(f"{script}\ngit push origin update-$VERSION").tag_creations) == count
