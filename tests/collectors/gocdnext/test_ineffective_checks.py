"""Checks that check nothing."""

import pytest


def why(job, of):
    (check,) = [check for check in job.checks if check.of == of]
    return check.why


@pytest.mark.parametrize(
    ("command", "said"),
    [
        ("mvn verify -DskipTests=true", "skips the tests"),
        ("mvn verify -DskipTests=false", ""),
        ("mvn verify -Dmaven.test.skip", "skips the tests"),
        ("mvn verify -Dmaven.test.failure.ignore=true", "ignores test failures"),
        ("mvn -X test", ""),
        ("MAVEN_OPTS='-Xmx1g -DskipTests=true' mvn verify", "skips the tests"),
        ("export MAVEN_ARGS=-DskipTests\nmvn verify", "skips the tests"),
        ("./gradlew check -x test", "skips the tests"),
        ("./gradlew check --exclude-task=:app:test", "skips the tests"),
        ("pytest -x tests/test", ""),
        ("PYTEST_ADDOPTS=--collect-only pytest", "disables all checks"),
        ("go test -run XXX ./...", "no test"),
    ],
)
def test_options_and_variables_that_leave_the_tests_out(runs, command, said):
    """Options and variables can skip all tests."""
    found = why(runs(command), "tests")
    assert (said in found) if said else found == ""


@pytest.mark.parametrize(
    ("command", "files", "said"),
    [
        ("golangci-lint run", {"./.golangci.yml": "run: {issues-exit-code: 0}\n"}, "issues-exit-code"),
        ("golangci-lint run", {"./.golangci.toml": "[run]\nissues-exit-code = 0\n"}, "issues-exit-code"),
        ("golangci-lint run --issues-exit-code=1", {"./.golangci.yml": "run: {issues-exit-code: 0}\n"}, ""),
        ("golangci-lint run --no-config", {"./.golangci.yml": "run: {issues-exit-code: 0}\n"}, ""),
        (
            "golangci-lint run -c ci/lint.yml",
            {"./.golangci.yml": "run: {issues-exit-code: 0}\n", "ci/lint.yml": "{}\n"},
            "",
        ),
        (
            "cd svc && golangci-lint run",
            {"./.golangci.yml": "linters: {default: none}\n", "svc/go.mod": ""},
            "no linter",
        ),
        ("golangci-lint run", {"./.golangci.yml": "linters: {default: none, enable: [govet]}\n"}, ""),
        ("golangci-lint run --disable-all", {}, "disables all checks"),
        ("golangci-lint run --disable-all -E govet", {}, ""),
        ("sonar-scanner", {}, "quality gate"),
        ("sonar-scanner", {"./sonar-project.properties": "sonar.qualitygate.wait=true\n"}, ""),
        (
            "sonar-scanner -Dsonar.qualitygate.wait=false",
            {"./sonar-project.properties": "sonar.qualitygate.wait=true\n"},
            "quality gate",
        ),
        ("mvn sonar:sonar", {"./pom.xml": "<sonar.qualitygate.wait>true</sonar.qualitygate.wait>"}, ""),
    ],
)
def test_settings_files_of_linters(collect, command, files, said):
    """The nearest settings file applies, and options override it."""
    found = why(
        collect({"p.yaml": f"stages: [s]\njobs:\n  j: {{stage: s, image: a, script: ['{command}']}}\n"} | files).job(),
        "lint",
    )
    assert (said in found) if said else found == ""


def test_settings_that_cannot_be_read_leave_the_checks_unread(collect):
    """An invalid settings file does not count as the default."""
    found = collect(
        {
            "p.yaml": "stages: [s]\njobs:\n  j: {stage: s, image: a, script: [golangci-lint run]}\n",
            "./.golangci.yml": "run: [",
        }
    )
    assert found.job().checks is None


@pytest.mark.parametrize(
    ("uses", "files", "of", "said"),
    [
        ("maven@v1\nwith: {command: verify, maven-opts: -DskipTests=true}", {}, "tests", "skips the tests"),
        ("maven@v1\nwith: {command: verify}", {"./.mvn/maven.config": "-DskipTests\n"}, "tests", "skips the tests"),
        ("gradle@v1\nwith: {command: check, args: -x test}", {}, "tests", "skips"),
        ("go@v1\nwith: {command: 'test ./...', working-dir: svc}", {}, "tests", ""),
        (
            "golangci-lint@v1\nwith: {working-dir: svc}",
            {"svc/.golangci.yml": "run: {issues-exit-code: 0}"},
            "lint",
            "issues-exit-code",
        ),
        (
            "node@v1\nwith: {command: npm test, working-dir: web}",
            {"web/package.json": '{"scripts": {"test": "echo"}}'},
            "tests",
            "checks nothing",
        ),
        (
            "node@v1\nwith: {command: npm test, working-dir: web}",
            {"./package.json": '{"scripts": {"test": "echo"}}'},
            "tests",
            "",
        ),
        ('python@v1\nwith: {command: "ruff check\\necho done"}', {}, "lint", "last command"),
        ('python@v1\nwith: {command: "set -e\\nruff check\\necho done"}', {}, "lint", ""),
        ("sonar@v1\nwith: {extra-props: -Dsonar.qualitygate.wait=true}", {}, "lint", ""),
        ("sonar@v1\nwith: {wait-for-quality-gate: 'True'}", {}, "lint", ""),
        (
            "sonar@v1\nwith: {wait-for-quality-gate: 'true', extra-props: -Dsonar.qualitygate.wait=false}",
            {},
            "lint",
            "quality gate",
        ),
        ("playwright@v1\nwith: {extra-args: --list}", {}, "tests", "disables all checks"),
    ],
)
def test_what_plugins_hand_to_their_tools(does, uses, files, of, said):
    """Inputs become arguments and variables of the tool in `working-dir`."""
    found = why(does(f"uses: gocdnext/{uses}", **{name.replace("/", "__"): text for name, text in files.items()}), of)
    assert (said in found) if said else found == ""


def test_a_browser_that_is_installed_tests_nothing(runs):
    """Only the command `test` runs tests."""
    assert runs("npx playwright install --with-deps").checks == []


@pytest.mark.parametrize(
    ("command", "file", "text", "off"),
    [
        ("mvn verify", "pom.xml", "<properties><skipTests>true</skipTests></properties>", True),
        ("mvn verify -DskipTests=false", "pom.xml", "<properties><skipTests>true</skipTests></properties>", False),
        ("mvn verify", "pom.xml", "<configuration><testFailureIgnore>true</testFailureIgnore></configuration>", True),
        (
            "mvn verify",
            "pom.xml",
            "<!-- <skipTests>true</skipTests> --><profiles><skipTests>true</skipTests></profiles>",
            False,
        ),
        ("gradle check", "build.gradle", "test {\n  useJUnitPlatform()\n  ignoreFailures = true\n}", True),
        ("gradle check", "build.gradle.kts", "tasks.withType<Test> { enabled = false }", True),
        ("gradle check", "build.gradle", "checkstyle { ignoreFailures = true }\n// test { enabled = false }", False),
        ("gradle assemble", "build.gradle", "test { enabled = false }", False),
    ],
)
def test_build_files_that_switch_the_tests_off(collect, command, file, text, off):
    """Build files count, except for profiles and comments. The command line overrides them."""
    job = collect(
        {"p.yaml": f"stages: [s]\njobs:\n  j: {{stage: s, image: a, script: ['{command}']}}\n", f"./{file}": text}
    ).job()
    assert job.checks[0].blocks is not off
