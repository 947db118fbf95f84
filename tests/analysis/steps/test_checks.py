"""Which commands lint, test or build, and whether their failure fails the job."""

import pytest

FILES = {
    "justfile": "image:\n    {{ just_executable() }} inner\ninner:\n    docker compose build\n",
    "gradlew": '#!/bin/sh\nexec "$JAVACMD" -jar gradle-wrapper.jar "$@"\n',
    "mvnw": '#!/bin/sh\n# Maven Wrapper\nexec "$MAVEN_HOME/bin/mvn" "$@"\n',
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
        ("docker compose up --exit-code-from pytest", "tests"),
        ("docker compose up --exit-code-from seed", ""),
        ("npm run pages:build", "build"),
        ("./gradlew build", "build tests"),
        ("CI=true sh gradlew test", "build tests"),
        ("./gradlew pmdMain", "lint"),
        ("./gradlew pmdVersion", ""),
        ("./mvnw -B package", "build tests"),
        ("bundle exec rake brakeman rubocop", "lint"),
        ("./node_modules/jest/bin/jest.js", "tests"),
        ("mix coveralls.json", "tests"),
        ("mix sobelow", "vulnerabilities"),
        ("cargo leptos build", "build"),
        ("nix flake check", "tests"),
        ("crystal tool format --check && crystal spec", "lint tests"),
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


@pytest.mark.parametrize(
    ("script", "tag"),
    [
        ("./gradlew jib --image=r.example/shop:v1", "v1"),
        ("gcloud builds submit --tag r.example/shop:v1 .", "v1"),
        ("docker push r.example/shop:$(node -p 'require(\"./a.json\").v')", '$(node -p require("./a.json").v)'),
    ],
)
def test_the_name_of_a_pushed_image(actions, script, tag):
    assert [(each.image, each.tag) for each in actions(script).publishes] == [("r.example/shop", tag)]


def test_a_build_in_the_registry_of_azure_changes_nothing_else(actions):
    found = actions("az acr build -r acme -t shop:v1 .")
    assert ([each.image for each in found.publishes], found.touches) == (["acme.azurecr.io/shop"], [])


@pytest.mark.parametrize(("paths", "verb"), [("s3://shop/env.yml .", "observe"), ("env.yml s3://shop", "change")])
def test_a_download_from_a_bucket_changes_nothing(actions, paths, verb):
    assert [touch.verb for touch in actions(f"aws s3 cp {paths}").touches] == [verb]
