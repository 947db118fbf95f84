"""Scanners, linters and test runners count only if their findings fail the job."""

import json

import pytest

BLOCKING = """\
govulncheck ./...
govulncheck -format text -show verbose ./...
govulncheck -json=false ./...
govulncheck -version ./...
gosec -fmt sarif -out r.sarif ./...
kics scan -s -p .
kics scan -p . --ignore-on-exit errors
checkov -d . --soft-fail --hard-fail-on HIGH
HADOLINT_NOFAIL=0 hadolint Dockerfile
dependency-check --scan . --failOnCVSS 7
semgrep ci
semgrep scan --error
bundle audit check --update
detect-secrets-hook --baseline .secrets.baseline a.py
cargo test --no-fail-fast
pytest -v -x
cargo +nightly fmt --check
test -z "$(gofmt -l .)"
out=$(gofmt -l .); if [ -n "$out" ]; then exit 1; fi
if [ "$(gofmt -l . | wc -l)" -gt 0 ]; then exit 1; fi
diff -u <(echo -n) <(gofmt -d .)
gofmt -l . > files; test ! -s files
gofmt -l . | tee files; test ! -s files
gofmt -l . | tee /dev/stderr | xargs -r false
black .; git status --porcelain | grep . && exit 1
black .; [[ -z $(git -C . status -s) ]] || exit 1
tsc --build -v
eslint -f checkstyle . | reviewdog -f=checkstyle -fail-level=error
reviewdog -fail-on-error
golangci-lint run --issues-exit-code=0 --issues-exit-code=2
black --check .
uv run --frozen ruff format --check
cargo fmt --all -- --check
prettier --write . && git diff --exit-code
gofmt -w .; if [ -n "$(git status --porcelain)" ]; then exit 1; fi
go run github.com/mgechev/revive@v1 -set_exit_status ./...
pnpm --filter web exec eslint .
gofmt -l . | (! grep .)
pylint --fail-under=0 --fail-on=E app
./gradlew spotlessApply detekt
./gradlew spotlessApply pmdMain
mvn fmt:format checkstyle:check
sbt scalafmtCheckAll
terraform fmt -recursive && git diff --exit-code
oxfmt --check
black .; git add uv.lock; git diff --exit-code
npx nx format:check
swift format lint --strict -r .
black .; git add --intent-to-add .; git diff --exit-code
black .; git add -A; git diff --cached --exit-code
black .; git diff --exit-code src uv.lock
eslint --fix .
eslint --fix . || true; git diff --exit-code
dependency-check.sh --scan . --failOnCVSS 7
"""
REPORTING = """\
govulncheck -json ./...
govulncheck --format=sarif ./... > r.sarif
go run golang.org/x/vuln/cmd/govulncheck@latest -format openvex ./...
gosec -no-fail ./...
brakeman --no-exit-on-warn
checkov -d . -s
kics scan -p . --ignore-on-exit results
kubesec scan --exit-code 0 pod.yaml
conftest test --no-fail deploy
hadolint --no-fail Dockerfile
HADOLINT_NOFAIL=1 hadolint Dockerfile
GITGUARDIAN_EXIT_ZERO=true ggshield secret scan ci
ggshield secret scan ci --exit-zero
detect-secrets scan
dependency-check --scan .
dependency-check --scan . --failOnCVSS 11
safety check --continue-on-error
semgrep scan
npm audit --audit-level=none
docker scout cves --exit-code=false app:1
go vet -json ./...
staticcheck -f sarif ./...
revive ./...
tflint --force
tflint --init
gofmt -l . > files
out=$(gofmt -l .)
gofmt -l . | wc -l
tsc -v
black --diff .
black --check . || true
eslint . || true
hadolint -f codeclimate Dockerfile
phpcs --runtime-set ignore_errors_on_exit 1 --runtime-set ignore_warnings_on_exit 1
reviewdog -reporter=github-pr-review
reviewdog -fail-level none
ruff check -e .
gofmt -l .
npx eslint --print-config a.js
newman run api.json -x
npm test -- --testFailureExitCode=0
mocha --pass-on-failing-test-suite
SPEC_OPTS="--failure-exit-code 0" rspec
ctest -N
go test -count=0 ./...
pylint --fail-under=0 app
cargo clippy -- --cap-lints warn
mvn checkstyle:check -Dcheckstyle.failOnViolation=false
"""
FORMATTING = """\
black .
black . && git diff
black .; if [ -n "$(git status --porcelain)" ]; then git commit -am format; fi
black .; echo "files=$(git diff --name-only)" >> $GITHUB_OUTPUT
black .; grep -q TODO a.py && exit 1
isort .
ruff format .
ruff check --fix-only .
ruff check --fix --exit-zero .
yarn prettier --write .
prettier --list-different --write .
biome format --write .
oxfmt
eslint --fix . || true
gofmt -l -w .
go fmt ./...
cargo fmt
dotnet format
terraform fmt -recursive
swiftlint --fix
./gradlew spotlessApply
mvn formatter:format
mvn com.spotify.fmt:fmt-maven-plugin:format
./gradlew ktfmtFormat
black .; git add -A; git diff --exit-code
black .; git diff --exit-code package-lock.json
sbt scalafmtAll
npx nx format:write
swift format -i -r .
ruff --config ruff.toml format .
black .; git add src; git diff --exit-code
"""
IDLE = """\
govulncheck -version
trivy image --help
gitleaks detect -h
grype --help app:1
snyk container sbom app:1
checkov --list
conftest pull example.com/policies
dependency-check --updateonly
npm audit signatures
pip-audit --dry-run
semgrep --validate --config rules
bundler-audit update
"""


@pytest.mark.parametrize("script", BLOCKING.splitlines())
def test_findings_fail_the_job(actions, script):
    assert any(check.blocks for check in actions(script).checks)


@pytest.mark.parametrize("script", REPORTING.splitlines())
def test_findings_are_only_reported(actions, script):
    checks = actions(script).checks
    assert checks
    assert all(check.why and not check.blocks for check in checks)


@pytest.mark.parametrize("script", FORMATTING.splitlines())
def test_a_formatter_that_writes_files_is_no_check(actions, script):
    assert actions(script).checks == []


@pytest.mark.parametrize("name", ["format", "check"])
@pytest.mark.parametrize("script", ["prettier --write .", "terraform fmt && gofmt -w .", "eslint --fix . || true"])
def test_a_task_that_only_formats_is_no_check(actions, name, script):
    assert actions(f"npm run {name}", {"package.json": json.dumps({"scripts": {name: script}})}).checks == []


@pytest.mark.parametrize(
    ("script", "after", "is_check"),
    [
        ("prettier --write . && sort-package-json", "", False),
        ("goimports -w .", "", False),
        ("goimports -w .", "git diff --exit-code", True),
        ("zorkfmt --check .", "", True),
    ],
)
def test_the_name_format_proves_no_linter(actions, script, after, is_check):
    files = {"package.json": json.dumps({"scripts": {"format": script}})}
    assert any(check.blocks for check in actions(f"npm run format\n{after}", files).checks) == is_check


@pytest.mark.parametrize("script", IDLE.splitlines())
def test_a_command_that_scans_nothing_is_no_scan(actions, script):
    assert actions(script).scans == []


@pytest.mark.parametrize(
    "script",
    [
        "govulncheck -format $FORMAT ./...",
        "gitleaks dir --exit-code $CODE",
        "trivy fs --exit-code $CODE .",
        "GITLEAKS_CONFIG_TOML=$SETTINGS gitleaks dir",
    ],
)
def test_an_unknown_value_makes_the_scan_unknown(actions, script):
    assert "the file does not contain" in actions(script).unknown_lists["scans"].message


ALLOW_ALL = """GITLEAKS_CONFIG_TOML='extend.useDefault = true\nallowlist.paths = [".*"]' """
FILES = {
    "go.mod": "module a\n",
    "docs/index.md": "# A\n",
    "rules.toml": "extend.useDefault = true\n",
    ".checkov.yaml": "soft-fail: true\n",
}


@pytest.mark.parametrize(
    ("script", "fails"),
    [
        (ALLOW_ALL + "gitleaks dir .", False),
        (ALLOW_ALL + "gitleaks dir -c rules.toml .", True),
        ("checkov -d .", False),
        ("osv-scanner scan source -r --allow-no-lockfiles docs", False),
        ("osv-scanner scan source -r --allow-no-lockfiles docs .", True),
        ("osv-scanner scan --allow-no-lockfiles -L go.mod docs", True),
        ("grype dir:docs --fail-on high", False),
        ("grype dir:. --fail-on high", True),
        ("trivy repo --exit-code 1 docs", False),
    ],
)
def test_settings_and_folders_of_a_scan(actions, script, fails):
    assert [scan.fails for scan in actions(script, FILES).scans] == [fails]


@pytest.mark.parametrize(
    ("arguments", "plugin", "kinds"),
    [
        ("build", "java", {"build", "tests"}),
        ("clean :app:build -x integrationTest", "java", {"build", "tests"}),
        ("build -x test", "java", {"build"}),
        ("build -x check", "checkstyle", {"build"}),
        ("assemble -x integrationTest", "checkstyle", {"build"}),
        ("build", "com.diffplug.spotless", {"build", "tests", "lint"}),
        ("build -m", "checkstyle", set()),
    ],
)
def test_tasks_of_gradle_include_their_dependencies(actions, arguments, plugin, kinds):
    checks = actions(f"./gradlew {arguments}", {"build.gradle": f"plugins {{ id '{plugin}' }}\n"}).checks
    assert {check.of for check in checks if check.blocks} == kinds


@pytest.mark.parametrize(
    ("script", "command", "blocks"),
    [
        ("eslint .", "npm run lint", True),
        ("eslint . || true", "npm run lint", False),
        ("eslint .; exit 0", "yarn lint", False),
        ("(rm -r out || true) && eslint .", "npm run lint", True),
        ("prettier --write .", "pnpm lint", False),
        ("prettier --write .", "pnpm lint && git diff --exit-code", True),
        ("prettier --write . && eslint .", "npm run lint", True),
        ("prettier .", "npm run lint -- --check", True),
        ("mocha --pass-on-failing-test-suite", "npm run lint", False),
    ],
)
def test_the_script_in_package_json_determines_the_exit_code(actions, script, command, blocks):
    checks = actions(command, {"package.json": json.dumps({"scripts": {"lint": script}})}).checks
    assert any(check.blocks for check in checks) == blocks
