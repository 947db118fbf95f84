"""Record linters, tests and builds."""

import json
import re
from itertools import dropwhile, pairwise, takewhile

from auditor.analysis.steps import options
from auditor.analysis.steps.commands import launchers
from auditor.analysis.steps.commands.checks import exit_codes, ineffective_checks, smoke_tests
from auditor.analysis.steps.commands.checks.named_checks import Kind, find_named_checks
from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.outlines import outline_subcommand
from auditor.analysis.tools.hooks.docker import compose
from auditor.analysis.tools.loading import find_options, list_programs
from auditor.analysis.vocabulary.purposes import find_action_tool, mentions, names_deployment, names_documentation
from auditor.analysis.vocabulary.secrets import is_for_infrastructure
from auditor.analysis.vocabulary.stages import mentions_production
from auditor.model.facts.actions import Check
from auditor.model.place import At
from auditor.readers.shell.simple import SHELLS
from auditor.readers.shell.state import Command, State
from auditor.readers.text.files import Unreadable
from auditor.readers.text.word_lists import WordLists

_LISTS = WordLists(__file__, "checks.yaml")
_HARMLESS_BUILDS = _LISTS.words("harmless_build_tools")

LINTERS = list_programs("linter")
TESTERS = list_programs("test_runner")
_RUNNERS = _LISTS.words("build_tools")
PROGRAMS = LINTERS | TESTERS | _RUNNERS
_BUILT_IN_TASKS = _LISTS.words("built_in_tasks")
_TASK_NAME = re.compile(r"[\w:./-]{1,60}")
_FRAMEWORKS = _LISTS.words("frameworks")
_COMMANDS = {
    "lint": _LISTS.words("lint_commands"),
    "tests": _LISTS.words("tests_commands"),
    "build": _LISTS.words("build_commands"),
}
_RENDERING = _LISTS.words("rendering_commands")
_PHRASES = [(kind, text.split()) for kind, texts in _COMMANDS.items() for text in sorted(texts)]
_KIND_OF_COMMAND = {"lint": "lint", "spec": "tests", "test": "tests", "build": "build"}
_OTHER_BUILDS = frozenset({"compile", "package"})
UNCOMMITTED = "uncommitted changes"
"""Key in `Actions.current`: `staged` or `unstaged`."""
_STAGED_FORMATTING = "staged formatting"
"""Key in `Actions.current`: the number of formatters that ran before the last `git add`."""
_LOCK_FILE = re.compile(r"(?:.*/)?(?:go\.(?:mod|sum)|.*[.-]lock(?:\.json|\.yaml|b)?)")
_MANY_TASKS = frozenset({"just", "make", "nx", "rake", "sbt", "task", "turbo"})
_TASK_OPTIONS = _LISTS.words("task_options")
_PHRASE_PROGRAMS = frozenset(words[0] for _, words in _PHRASES)
_EXIT_CODE_FROM = frozenset({"--exit-code-from"})  # the service of Compose whose result counts
_SESSION_OPTIONS = frozenset({"-e", "-s", "--session", "--sessions"})
_CHECK_TASK = re.compile(r"(?:\w{1,20}:)?(?:analy[sz]e|check(?=:)|ci|lint)(?::[\w-]{1,30})?")
_TEST_TASK = re.compile(r"(?:test|spec|parallel:spec|parallel:test)(?::(?!prepare|db)[\w:]+)?")
_KIND_PATTERNS = {
    "lint": re.compile(
        r"lint|vet|fmt|format|check-?style|typecheck|type-check|clippy|tsc|eslint|ruff|flake8|mypy|style"
        r"|analy[sz]e|ktlint|detekt|spotless"
    ),
    "tests": re.compile(
        r"^(?!(?:notify|seed|upload)[:_-](?!and)|check[:_-]links?$|links?[:_-]check$)(?:.*[:_-])?"
        r"(?:tests?|verify|check|e2e|integration|unit|spec|coverage|coveralls|pytest|jest|vitest|mocha)"
        r"(?:$|[:_.-])|^test|Test$|^verify$"
    ),
    "build": re.compile(
        r"^(?:build|compile|package|install|assemble|bundle|publish|dist|all|bootJar|jar)(?:$|[:_-])|:build$"
    ),
}
_CHECKING_FILE = re.compile(r"^(?:check|verify)[_-](?=[\w-]+\.(?:py|[cm]?[jt]s)$)")
"""The verb in a name such as `verify-env.ts`, which does not indicate tests."""
_DEPLOY_TASK = re.compile(r"(?:[\w:-]*:(?<!test:)(?<!build:))?(?:deploy[\w-]*|(?!pre(?:pare)?[A-Z])[a-z]\w*Deploy)")
_MAVEN_CHECKS = frozenset({"package", "install", "verify", "deploy"})
_MAVEN_LINTER = re.compile(r"(?:checkstyle|detekt|fmt|ktlint|pmd|spotbugs|spotless)[\w.:-]{0,40}:check$")
_MAVEN_DEPLOYMENT = re.compile(
    r"(?!deploy:|nexus|site:|spotless:)\w[\w-]*:(?:apply|(?:re)?deploy\w*)|-D[\w.]*[dD]eploy(?<!skipDeploy)(?:=true)?"
)
_IMAGE_WORD = re.compile(r"(?i)container|docker|image|jib|k8s")
_GRADLE = frozenset({"gradle", "gradlew"})
_GRADLE_OPTIONS = find_options("gradle")
_GRADLE_CHECKS = frozenset({"build", "buildDependents", "buildNeeded", "check"})  # tasks that depend on `check`
_GRADLE_COMPILES = re.compile(
    r"test|war|bootWar|(?:buildFat|fat|shadow|uber)Jar|dist(?:Tar|Zip)|installDist|quarkusBuild|compile(?:Java|Kotlin)"
    r"|(?:assemble|bundle)\w*(?:Debug|Release)"
)
_INSTALLERS = frozenset({"bun", "bundle", "composer", "dotnet", "npm", "pdm", "pipenv", "pnpm", "poetry", "yarn"})
_GRADLE_LINTER = re.compile(r"(?:checkstyle|detekt|pmd|spotbugs)(?:All|Main|Test)")
_FORMATTING_TASK = re.compile(
    r"spotless\w*Apply|ktfmtFormat|[\w.:]*(?:fmt|formatter)[\w.:-]*:format|scalafmt(?:All|Sbt)?|format:write"
)
"""Tasks of Gradle, Maven, Nx and sbt that rewrite files, and succeed for unformatted ones."""
_LINTER_NAME = re.compile(r"(?!branch|commit|git|install|pr-?l|setup)[a-z][a-z-]{1,30}lint(?:er)?")
_LINTER_TASK = re.compile(r"check|pmd|spotless|spotbugs|detekt|ktlint")
_LINTER_PLUGIN = re.compile(
    r"(?m)^(?![ \t]*//|.{0,200}apply false).{0,80}\b(?:id|plugin:)[ (]{1,3}['\"][\w.]{0,80}"
    r"(?:checkstyle|pmd|spotless|spotbugs|detekt|ktlint)['\"]|^[ \t]*(?:checkstyle|pmd)[ \t]*$"
)
_LINTER_OFF = re.compile(r"[iI]gnoreFailures\W{1,9}(?:set\()?true|[eE]nforceCheck\W{1,9}false")
_LISTED_CHANGES = re.compile(r"\$\((?:gofmt |go fmt |git [^|)]{0,80}\b(?:diff|ls-files|status)\b)")
_CLEANS_UP = re.compile(
    r"(?:cd|echo|kill|popd|printf|rm|(?:docker|podman|docker[ -]compose)(?: -\S+ \S+){0,4} (?:down|logs|rm|stop))(?: |$)"
)
_COMPARING = frozenset({"[", "[[", "awk", "cmp", "diff", "false", "test"})
"""Programs that can fail depending on their input."""
_FILLERS = frozenset({"run", "exec", "-m", "-s", "--silent", "ci", "--", "x", "dlx", "tool"})
_VERBS = {name: set(verbs.split()) for name, verbs in _LISTS.mapping("checking_verbs").items()}


_JUDGING = frozenset({"audit", "check", "evaluate"})
_OWN = _JUDGING | {"baseline", "collect", "controls", "diff", "doctor", "explain", "init", "policy", "report", "schema"}
"""Commands of this program. They change nothing; `--publish` only sends a report. Other programs with the name `auditor`
have other commands."""


def _list_included(command: Command) -> list[str]:
    """Return the arguments of a build tool without the tasks that it excludes."""
    excluding = {"-x", "--exclude-task"} if command.name in _GRADLE else set()
    return [word for before, word in pairwise(command.words) if before not in excluding]


def _list_further_sessions(words: list[str]) -> list[str]:
    """Return the tests, linters and deployments after the first session of nox, as in `-s lint test`. A further session
    such as `docs` does not count as a test."""
    values = list(dropwhile(lambda word: word not in _SESSION_OPTIONS, words))[1:]
    sessions = list(takewhile(lambda word: not word.startswith("-"), values))
    return [name for name in sessions[1:] if _kinds(name) in (["lint"], ["tests"]) or _DEPLOY_TASK.fullmatch(name)]


def record_check(command: Command, context: JobContext) -> bool:
    """Record the checks of a linter, a test runner or a build tool. Returns False for other commands."""
    name, words = command.name, command.words[1:]
    name = name.removesuffix(".js") if "node_modules/" in command.words[0] else name
    if name == "auditor" and words[:1] and words[0] in _OWN:
        if words[0] in _JUDGING:
            from auditor.analysis.steps.commands.checks.own_audits import record_audit

            _add_check("lint", command, context)
            record_audit(command, context)
        return True
    if name in {"nox", "tox"} and (sessions := options.parse(words, _SESSION_OPTIONS).all(*sorted(_SESSION_OPTIONS))):
        names = ",".join(sessions).split(",") + (_list_further_sessions(words) if name == "nox" else [])
        for session in (each for each in names if not _DEPLOY_TASK.fullmatch(each) and "deploy" not in words):
            _add_check("lint" if _kinds(session) == ["lint"] or session == "pre-commit" else "tests", command, context)
        if not command.is_expanded and ("deploy" in words or any(map(_DEPLOY_TASK.fullmatch, names))):
            context.add_unknown_call(command)
        return True
    if name in LINTERS or name in TESTERS:
        if "--version" not in words and words[:1] != ["version"] and (name not in _VERBS or _VERBS[name] & set(words)):
            _add_check("lint" if name in LINTERS else "tests", command, context)
        return True
    if command.words[0] in {"build", "pyproject-build"}:  # also `python -m build`, but not the script `./build`
        _add_check("build", command, context)
        return True
    if name == "sonar-scanner":
        _add_check("lint", command, context, tool="sonar")
        return True
    if name not in _RUNNERS:
        return False
    _note_unread_tasks(command, context)
    kinds = _check_kinds(name, launchers.own_arguments(command))
    if name in _GRADLE and "lint" not in kinds and _runs_gradle_linter(command, context):
        kinds.append("lint")
    tasks = _list_included(command)
    if any(map(_IMAGE_WORD.search, tasks)):
        from auditor.analysis.tools.hooks import build_plugins

        build_plugins.record_image(tasks, command, context)
    has_task = (
        name in _GRADLE | _MANY_TASKS and kinds and not command.is_expanded and any(map(_DEPLOY_TASK.fullmatch, tasks))
    )
    has_task = has_task or (not kinds and _runs_unread_script(command, context))
    if has_task or (name in {"mvn", "mvnw"} and any(map(_MAVEN_DEPLOYMENT.fullmatch, words))):
        context.add_unknown_call(command)
    for kind in kinds:
        _add_check(kind, command, context)
    if "lint" not in kinds and {"sonar", "sonarqube"} & {word.rsplit(":", 1)[-1] for word in words}:
        kinds.append("lint")
        _add_check("lint", command, context, tool="sonar")
    tasks = [word for word in words if not word.startswith("-")]
    if not (_kinds(tasks[0]) if name in _MANY_TASKS and tasks[1:] and tasks[0] != "run" else kinds) and any(
        mentions(task, "deployment", "release") or mentions_production(task) or names_deployment(task) for task in tasks
    ):
        return False
    return bool(kinds) or (name in _HARMLESS_BUILDS and not runs_own_program(command))


def _runs_unread_script(command: Command, context: JobContext) -> bool:
    """Return whether a job with the key of a server or cloud starts a script of `package.json` that was not found.
    Without `run`, the word can also be a command of pnpm or Yarn, so it counts only if the file is invalid."""
    words = command.words[1:]
    if command.name not in {"npm", "pnpm", "yarn"} or command.is_expanded or not words or words[0] in _BUILT_IN_TASKS:
        return False
    if not any(map(is_for_infrastructure, context.secrets)):
        return False
    try:
        json.loads(context.read_text("package.json", command.files) or "{}")
    except RecursionError, Unreadable, ValueError:
        return True
    return words[0] == "run"


def _note_unread_tasks(command: Command, context: JobContext) -> None:
    """Note the tasks of a build tool whose definitions were not read."""
    if command.is_expanded or command.name in {"bundle", "python", "python3"}:
        return
    has_many = command.name in _GRADLE | _MANY_TASKS | {"mvn", "mvnw"}
    own = launchers.own_arguments(command)
    if launchers.starts_with_value(own, command.words):
        own = own[1:]
    arguments = options.parse(own, _GRADLE_OPTIONS | _TASK_OPTIONS)
    arguments.drop_unknown_values(verbs=0, operands=1)
    words = arguments.positional
    tasks = words[1:2] if words[:1] in (["run"], ["run-script"]) else []
    is_subcommand = not tasks and command.name == "npm"  # npm starts a script by its name only after `run`
    tasks = tasks or [word for word in words[: None if has_many else 1] if word not in _BUILT_IN_TASKS]
    for task in filter(_TASK_NAME.fullmatch, tasks):
        context.actions.unread_tasks.append(outline_subcommand(task) if is_subcommand else task)


def runs_own_program(command: Command) -> bool:
    """Return whether a compiler starts the program that it builds, which can do anything."""
    return command.name in {"cargo", "dotnet", "go"} and command.words[1:2] == ["run"]


def record_check_command(command: Command, context: JobContext) -> None:
    """Record the check of a program that also does other work, such as `rails test` or `terraform validate`."""
    name, given = command.name, set(command.words[1:])
    if name in {"dotnet", "mvn", "mvnw", "netlify", "next", "pytest", "rake", "vercel"}:
        from auditor.analysis.steps.commands.checks.configured_checks import note_configured_checks

        note_configured_checks(command, context)
    if name == "Rscript" and command.words[1:-1] == ["-e"]:
        from auditor.analysis.steps.commands.checks.r_checks import find_r_checks

        for each in find_r_checks(command.words[-1]):
            _add_check(each, command, context)
    for kind, words in _PHRASES if name in _PHRASE_PROGRAMS else ():
        if words[0] == name and given.issuperset(words[1:]) and given.isdisjoint({"--version", "version"}):
            _add_check(kind, command, context)
    if " ".join([name, *command.words[1:2]]) in _RENDERING and command.writes == ["/dev/null"]:
        _add_check("lint", command, context)
    if name in {"docker", "docker-compose"} and compose.builds_services(command, context):
        _add_check("build", command, context)
    service = options.parse(command.words[1:], _EXIT_CODE_FROM).last(*_EXIT_CODE_FROM) if "up" in given else ""
    if (service and _kinds(service) == ["tests"]) or (
        name in _FRAMEWORKS and any(map(_TEST_TASK.fullmatch, command.words[1:]))
    ):
        _add_check("tests", command, context)
    elif name in _FRAMEWORKS and not command.is_expanded:
        context.actions.unread_tasks += filter(_CHECK_TASK.fullmatch, command.words[1:2])


def record_unknown_check(command: Command, context: JobContext) -> None:
    """Record the check that the command of an unknown program names, such as `ng test` or `mise run build`."""
    is_format_check = "--check" in command.words and not {"fmt", "format"}.isdisjoint(command.words[1:3])
    verb = "".join(command.words[2:3] if command.words[1:2] == ["run"] else command.words[1:2])
    kind = "lint" if is_format_check else "build" if verb in _OTHER_BUILDS else _KIND_OF_COMMAND.get(verb)
    if _LINTER_NAME.fullmatch(command.words[0]) and {"--version", "init", "install", "version"}.isdisjoint(
        command.words
    ):
        kind = "lint"
    if kind is not None and not names_documentation(command.name):
        _add_check(kind, command, context)


def find_action_checks(action: str) -> list[Kind]:
    """Return the checks that an action is named after, such as `someone/eslint-action` or `my-org/actions/unit-tests`."""
    tool = find_action_tool(action)
    if tool in LINTERS | TESTERS:
        return ["lint" if tool in LINTERS else "tests"]
    return find_named_checks(action.rpartition("/")[2])


def record_named_checks(name: str, command: Command, context: JobContext, *, since: int) -> None:
    """Record the checks in the name of a script or step for its unknown command. The checks from the position `since`
    were read, and take precedence."""
    checks, why = context.actions.checks, command.weakness
    kinds = [kind for kind in find_named_checks(name) if all(check.of != kind for check in checks[since:])]
    if kinds and not exit_codes.idle_argument(command):
        checks += [Check(of=kind, blocks=not why, why=why, at=command.at) for kind in kinds]


def record_script_checks(title: str, state: State, unknown: set[At], context: JobContext, *, since: int) -> None:
    """Record the checks in the names of a step and of its last script file, if only cleanup follows its last unknown
    command. `unknown`: the locations of such commands."""
    commands = sorted(state.commands, key=lambda each: -each.position)
    last = next((each for each in commands if not _CLEANS_UP.match(" ".join(each.words[:12]))), None)
    if last is None or last.at not in unknown:
        return
    record_named_checks(title, last, context, since=since)
    for words, at in state.started_programs[-1:]:
        if at.source != last.at.source and last.shell is None:  # the command is in the script that this one starts
            path = "".join(words[1:2]) if words[0] in SHELLS else words[0]
            record_named_checks(path.rpartition("/")[2], last, context, since=since)


def record_container_check(command: Command, context: JobContext) -> None:
    """Record a linter or test runner that runs in a container. Other commands there often prepare the tests."""
    record_check_command(command, context)
    if command.name in LINTERS | TESTERS | {"auditor"} or (
        command.name in _RUNNERS and {"lint", "tests"} & set(_check_kinds(command.name, command.words[1:]))
    ):
        record_check(command, context)
    elif command.name in _RUNNERS:
        _note_unread_tasks(command, context)
    elif ("/" in command.words[0] or command.name.endswith(".sh")) and command.name not in SHELLS | _FRAMEWORKS:
        context.actions.unread_tasks += filter(_TASK_NAME.fullmatch, [command.name])


def list_effective_checks(command: Command, context: JobContext) -> list[Kind]:
    """Return whether a command lints or tests, and fails if it finds a fault."""
    name, words = command.name, command.words[1:]
    kinds = [kind for kind, phrase in _PHRASES if phrase[0] == name and set(words).issuperset(phrase[1:])]
    if name in _RUNNERS:
        kinds += _check_kinds(name, launchers.own_arguments(command))
    elif name not in _VERBS or _VERBS[name] & set(words):
        kinds += ["lint"] if name in LINTERS else ["tests"] if name in TESTERS else []
    if command.weakness or exit_codes.formatter_reason(command) or not {"--version", "version"}.isdisjoint(words):
        return []
    wanted: tuple[Kind, ...] = ("tests",) if _only_formats(command) else ("lint", "tests")
    return [
        each for each in wanted if each in kinds and not ineffective_checks.ineffective_reason(each, command, context)
    ]


def record_format_comparison(command: Command, context: JobContext) -> None:
    """Record a test of what a formatter changed or printed, such as `git diff --exit-code`."""
    if not (context.actions.formatter_runs or context.actions.has_format_listing):
        return
    words = command.words[1:]
    if command.name == "git":
        # `git diff` omits staged changes. With `-N`, `git add` stages no content.
        is_staging = words[:1] == ["add"] and {"--dry-run", "--intent-to-add", "-N", "-n"}.isdisjoint(words)
        if is_staging and not _names_only_lock_files(words):
            context.actions.current[_STAGED_FORMATTING] = str(context.actions.formatter_runs)
        if {"diff", "diff-index"}.isdisjoint(words) or {"--exit-code", "--quiet"}.isdisjoint(words):
            return
        if _misses_formatting(words, context):
            return
        why = command.weakness
    else:
        is_test = command.stops or (command.fails and command.name in _COMPARING)
        if not is_test or not _may_read_changes(command):
            return
        why = "it does not always run" if command.conditional else ""
    context.add_check("lint", why, command.at)


def _misses_formatting(words: list[str], context: JobContext) -> bool:
    """Return whether `git diff` cannot show what a formatter changed: it is staged, or only lock files are compared."""
    is_staged = context.actions.current.get(_STAGED_FORMATTING) == str(context.actions.formatter_runs)
    compares_commit = not {"--cached", "--staged", "HEAD"}.isdisjoint(words)
    return (is_staged and not compares_commit) or _names_only_lock_files(words)


def _names_only_lock_files(words: list[str]) -> bool:
    """Return whether a command of Git is limited to lock files, which no formatter changes."""
    paths = [word for word in words[1:] if not word.startswith("-") and word != "HEAD"]
    return bool(paths) and all(map(_LOCK_FILE.fullmatch, paths))


def _may_read_changes(command: Command) -> bool:
    """Return whether a command can receive the output of a formatter or of Git. The input of a subshell and of `xargs`
    is unknown, as in `gofmt -l . | (! grep .)`."""
    words = command.words[1:]
    if command.name == "grep" and not command.stdin and len(options.parse(words, frozenset()).positional) == 1:
        return True
    inputs = [command.stdin, *words, *(command.files.get(word, "") for word in words)]
    return "${stdin}" in words or any(map(_LISTED_CHANGES.search, inputs))


def _check_kinds(name: str, words: list[str]) -> list[str]:
    plain = [word for word in words if word not in _FILLERS and not word.startswith(("-", "+")) and "=" not in word]
    if name in {"mvn", "mvnw", *_GRADLE}:
        tasks = _gradle_tasks(words) if name in _GRADLE else [_maven_goal(word) for word in plain]
        runs_tests = _GRADLE_CHECKS & set(tasks) if name in _GRADLE else _MAVEN_CHECKS & set(plain)
        kinds = [kind for task in tasks for kind in (["lint"] if _GRADLE_LINTER.fullmatch(task) else _kinds(task))]
        kinds += ["build"] if name in _GRADLE and any(map(_GRADLE_COMPILES.fullmatch, tasks)) else []
        kinds += ["build"] if name not in _GRADLE and "verify" in plain else []
        return list(dict.fromkeys([*kinds, "tests"] if runs_tests else kinds))
    if (name, words) in (("rake", []), ("npm", ["t"])):  # by convention, the default task of Rake runs the tests
        return ["tests"]
    if (name in _INSTALLERS and plain[:1] == ["install"]) or [name, *words[:1]] == ["bundle", "check"]:
        return []  # only the dependencies
    if [name, *plain[:1]] == ["go", "install"] and "@" in "".join(plain[1:]):
        return []  # a tool
    if [name, *plain[:1]] == ["cargo", "check"]:
        return ["build"]  # it only compiles
    if [name, *words[:1]] == ["dotnet", "test"]:
        is_built = any(word in {"--no-build", "--test-modules"} or word.endswith((".dll", ".exe")) for word in words)
        return ["tests"] if is_built else ["tests", "build"]
    if name in _MANY_TASKS:
        tasks = options.parse(
            [word for word in words if word not in {"-t", "--target", "--targets"}], _TASK_OPTIONS
        ).positional
        tasks += [word.partition("=")[2] for word in words if word.startswith(("--target=", "--targets="))]
        names = [part.rsplit("/", 1)[-1] for task in tasks if "=" not in task for part in task.split(",")]
        return list(dict.fromkeys(kind for part in names for kind in _kinds(part)))
    if name == "cargo" and plain[1:] and not _kinds(plain[0]) and plain[1] in _KIND_OF_COMMAND:  # that of a plugin
        return [_KIND_OF_COMMAND[plain[1]]]
    return _kinds(plain[0].rsplit("/", 1)[-1]) if plain else ["tests"] if name == "tox" else []


def _maven_goal(word: str) -> str:
    """Return a goal without its plugin. The goal `check` of a linter becomes `lint`, because it runs no tests."""
    return "lint" if _MAVEN_LINTER.search(word) else word.rsplit(":", 1)[-1]


def _gradle_tasks(words: list[str]) -> list[str]:
    """Return the tasks that Gradle runs, without their projects."""
    return [word.rsplit(":", 1)[-1] for word in options.parse(words, _GRADLE_OPTIONS).positional]


def _only_formats(command: Command) -> bool:
    """Return whether a formatter, or each linter task of a build tool, writes files instead of checking them."""
    if command.words[:2] == ["swift", "format"]:
        return "lint" not in command.words
    if command.name not in {"mvn", "mvnw", "nx", "sbt", *_GRADLE}:
        return exit_codes.only_formats(command)
    tasks = _gradle_tasks(command.words[1:]) if command.name in _GRADLE else command.words[1:]
    linters = [task for task in tasks if task in _GRADLE_CHECKS or "lint" in _check_kinds(command.name, [task])]
    return bool(linters) and all(map(_FORMATTING_TASK.fullmatch, linters))


def _runs_gradle_linter(command: Command, context: JobContext) -> bool:
    """Return whether Gradle runs the task `check`, and a plugin adds a linter to it."""
    excluded = options.parse(command.words[1:], _GRADLE_OPTIONS).all("-x", "--exclude-task")
    if _GRADLE_CHECKS.isdisjoint(_gradle_tasks(command.words[1:])) or any(map(_LINTER_TASK.search, excluded)):
        return False
    try:
        text = "\n".join(context.read_text(name, command.files) or "" for name in ("build.gradle", "build.gradle.kts"))
    except Unreadable as error:
        context.mark_unknown(("checks",), error.reason, command.at)
        return False
    return _LINTER_PLUGIN.search(text) is not None and _LINTER_OFF.search(text) is None


def _kinds(word: str) -> list[str]:
    if word in LINTERS:
        return ["lint"]
    if word in TESTERS:
        return ["tests"]
    for kind, pattern in _KIND_PATTERNS.items():
        if pattern.search(_CHECKING_FILE.sub("", word)):
            return [kind]
    return []


def _add_check(kind: str, command: Command, context: JobContext, *, tool: str = "") -> None:
    why = ("" if command.fails else command.why) or ineffective_checks.ineffective_reason(
        tool or kind, command, context
    )
    if kind == "lint":
        if _only_formats(command) or (why and exit_codes.fixes_findings(command)):
            context.actions.formatter_runs += 1  # only a later test of the changed files is a check
            return
        reason = exit_codes.formatter_reason(command)
        context.actions.has_format_listing |= bool(reason) or command.name == "gofmt"  # also for `gofmt -d`
        why = why or reason
    why = why or command.weakness  # last, because other branches can make up for it
    context.add_check(kind, why, command.at)  # type: ignore[arg-type]
    if kind == "tests":
        smoke_tests.record_probe(command, context, command.name, why)


def note_staging(command: Command, context: JobContext) -> None:
    """Note a command of Git that turns commits into uncommitted changes, which hooks then check."""
    current, words = context.actions.current, command.words[1:]
    match words if command.name == "git" else []:
        case ["reset" | "merge", *rest] if not {"--no-commit", "--soft", "--squash"}.isdisjoint(rest):
            current[UNCOMMITTED] = "staged"
        case ["commit" | "reset", *rest] if "--hard" in rest or words[0] == "commit":
            current.pop(UNCOMMITTED, None)
        case ["reset", *rest] if rest not in ([], ["HEAD"]):
            current[UNCOMMITTED] = "unstaged"
        case ["add", "." | "-A" | "--all", *_] if UNCOMMITTED in current:
            current[UNCOMMITTED] = "staged"
