"""Determine from the words of a command or title whether it deploys, and to which kind of environment.

Unlike the name of a namespace, such a text also describes work: "Test and deploy" and `npm ci` name no environment.
"""

import re
from collections.abc import Iterable
from itertools import takewhile, zip_longest
from typing import Literal

from auditor.analysis.vocabulary.stages import (
    ACTIVITIES,
    WHOLE_NAMES,
    ends_with_other_environment,
    names_other_environment,
    names_production,
    resembles_production,
)
from auditor.analysis.vocabulary.words import WordGroups, normalize, split_words, translate
from auditor.readers.text.text_cache import cache_by_arguments, cache_by_text
from auditor.readers.text.word_lists import WordLists

Stage = Literal["production", "other"]
type Purpose = Literal["deployment", "deployment_tool", "migration", "publication", "push", "release", "upload"]

_LISTS = WordLists(__file__, "purposes.yaml")
_DEPLOYMENT = _LISTS.words("deployment")
_AROUND_DEPLOYMENTS = _LISTS.words("around_deployments")
_OTHER_WORK = _LISTS.words("other_work")
_MAINTENANCE = _LISTS.words("maintenance")
_MAINTENANCE_PHRASE = re.compile(r"maintenance mode|^clear (?:\w+ ){0,4}ind(?:ex|exes|ices)\b")
_PUBLICATION = _LISTS.words("publication")
_DOCUMENTATION = _LISTS.words("documentation")
_DOCUMENTATION_SITES = _LISTS.words("documentation_sites")
_SECRET_READING = _LISTS.words("secret_reading")
_SECRET_WRITING = _LISTS.words("secret_writing")
_LAUNCHERS = _LISTS.words("launchers")
_AROUND_TOOLS = _LISTS.words("around_tools")
_OPERATIONS = _LISTS.words("operations")
_REPORTING_JOBS = _LISTS.words("reporting_jobs")
_CHANGING_VERBS = _LISTS.words("changing_verbs")
_FREE_TEXT = _LISTS.words("free_text")
_CONNECTING = _LISTS.words("connecting")
_STEMS = WordGroups({purpose: [*stems.split()] for purpose, stems in _LISTS.mapping("stems").items()})

_SOURCE_SLOT = frozenset({"--app", "--slot", "-a", "-s", "-SourceSlotName"})
"""Options with the source of a swap in Azure App Service or a promotion on Heroku. The default target is production."""
_DEPLOY = ("autodeploy", "deploy", "redeploy")
_PROMOTIONS = frozenset({"Switch-AzWebAppSlot", "pipelines:promote"})
_STARTING_VERBS = _LISTS.words("starting_verbs")
_CLEANUP = _LISTS.words("cleanup")
_DNS = _LISTS.words("dns")
_AROUND_DNS = _LISTS.words("around_dns")
_IMAGE_STORES = _LISTS.words("image_stores")
_FOR_DEPLOYMENT = re.compile(r"(?i)[ _-]for[ _-]deploy\w*")
_COPIED_BUILD = re.compile(r"(?i)^(?:copy|r?sync|transfer) (?:the )?build\b")
_NO_CHANGE = re.compile(
    r"^mix assets\.deploy$|--dry-run|can-i-deploy(?! deploy)|deploy validate|grafana[ _-]annotation|\.(?:spec|test)\.[cm]?[jt]s$"
    r"|(?i:^(?:mark|record|tag|track) (?:the )?deployment$|^[\w-]+/(?:record|track)-deployment(?:-action)?(?:@|$))"
    r"|(?i:^(?:start|stop)[ _-](?:(?:aws|ec2|self.hosted|the)[ _-]){0,3}runner$)"
)
_PACKAGING = re.compile(r"(?:(?:npx|uv run|poetry run) )?[a-z][\w-]* package(?: -|$)")
"""The subcommand with which tools such as Chalice build for a stage."""
_DATABASE = re.compile(r"(?i)migrat|database|schema|sql|postgres|mongo|(?<![a-z])(?:db|pg)(?![a-z])")
_CHANGELOG = re.compile(r"(?i)change[ _-]log")
_SETUP = re.compile(
    r"(?i)^set up(?= )|(?:(?<=[/-])|(?<=add )|(?<=ssh ))deploy(?:ment)?[ _-](?:keys?|token)(?:-action)?(?=@|$)"
)
"""Other words for `setup`, and the end of a name for a step that only provides a key."""
_DEV_OPS = re.compile(r"(?i)dev[_-]?(?:sec[_-]?)?ops")
_HASH = re.compile(r"\b[0-9a-f]{12,}\b")
"""A commit or digest. Its letters can form words such as `cd`."""
_ENVIRONMENT_WORDS = frozenset({"env", "environment", "environments", "envs"})
_PREPARATIONS = _LISTS.words("preparations")
_COPIES = _LISTS.words("copies")
_CONJUNCTION = re.compile(r"(?i)(?<![a-z])(?:(?:and|or|then|after|with|without)(?![a-z])|(?=smoke))|[,&+/|]")
_PRODUCTS = re.compile(
    r"(?i)^azure-dev$|\bstage=|^stage \d+(?=\W+\w)|dev[ _-]containers?|(?<=trigger)[. _-]dev\b|(?<=[a-z])\.dev\b(?![.-])"
    r"|(?<![a-z])(?<!to[ _-])(?:integration|review|training)(?=[ _-]?(?:bot|(?:micro)?service|svc)(?![a-z]))"
)
"""Products, settings and numbered steps that contain the name of an environment. The Azure Developer CLI writes `azure-dev.yml`."""
_PREVIEW = re.compile(
    r"(?i)(?<![a-z])(?<!code[ _-])(?:review[ _-]?apps?|^review[ _-]deploy(?:ment)?$"
    r"|(?:review|pr|ephemeral)[ _-]env(?:ironment)?s?)(?![a-z])"
)
_NO_TARGET = re.compile(
    r"(?<![\w.}])/dev/\w+|\.dev\b(?![.-])|\b(?:NODE|RAILS|RACK|MIX|BABEL)_ENV=\S*|compose[.-]prod\w*|Dockerfile\S*"
    r"|(?<![\w.-])demo(?=(?:-[\d*][\w.*-]{0,40})?\.[jw]ar\b)"
    r"|(?<![\w./-])[\w.-]+@(?!sha256)|/home/\w+|\$[{ ]{0,3}(?:\w{1,40}_)?(?:STAGE|stage)(?:_NAME)?\b\}?"
    r"|\b(?:inputs|matrix|outputs|(?<=[{ ])env|secrets|vars)\.(?i:(?:[\w-]{1,40}[_-])?stage(?:[_-]?name)?)(?![\w-])"
)
"""Devices, the domain `.dev`, user names, and build modes, which are `production` in staging too. A variable such as
`$STAGE` can contain any environment, so its name does not indicate staging. `demo.jar` is the default of Spring."""
_RESULT = re.compile(r"(?:&&|\|\|) *'([^']*)'(?=[ )]*(\|\||\}\}))")
"""A literal that an expression can select, and the operator or the braces after it."""
_IGNORED_OPTION = re.compile(r"-m|--(?:exclude|ignore|omit|skip|without|message|description|comment|mode|state$)[\w-]*")
_SETTINGS_OPTION = re.compile(r"--(?:set-|update-)?(?:env-vars|secrets)")
"""Options with the settings of an application. Production can also use a database named `test`."""
_SETS_STAGE = re.compile(r"(?:ENV|ENVIRONMENT|PROFILES_ACTIVE|STAGE)=")
_SENTENCE = re.compile(r"(?::\w{1,40}:)?[^\w$/.-]{0,9}[A-Z][a-z]+[*:,!]{0,3} [a-z]\S* \S")
_SHELL_SYNTAX = re.compile(r"--?[a-z]|[&|<>]|\./|[\w.-]+=")
_QUOTED = re.compile(r"""(?<![^\s=])(["'])([^"']{1,2000})\1""")
_ASSIGNED_NAME = re.compile(r"(?<![^,=\s])[\w.\[\]-]+=(?!=)")
_EXPRESSION = re.compile(r"\$\{\{.*?\}\}")
_VERSION = re.compile(r"(?i)\b(?:github[._](?:ref|ref_name|sha)|release\.tag_name|CI_COMMIT_SHA|CI_TAG_NAME)\b")
_SEPARATOR = re.compile(r"[\s:=,'\"]+")
_STAGE_OPTION = re.compile(r"--(?:prod|production|staging|stage|preview|dev)(?:=true)?")
_PULL_REQUEST = re.compile(
    r"(?i)head[_.]ref|pull_request\.(?:number|head\.ref)|event\.number|PR_NUMBER|outputs\.pr[_-]name|(?<![a-z])pr-\$"
)


@cache_by_text
def _words(text: str) -> list[str]:
    """Return the words of a text, without `deployment` where it only describes another noun: "deployment status"."""
    text = _SETUP.sub("setup", _CHANGELOG.sub("changelog", translate(text)))
    words = split_words(_HASH.sub("", text))
    pairs = zip_longest(words, words[1:])
    return [word for word, following in pairs if word != "deployment" or following not in _AROUND_DEPLOYMENTS]


def _is_deployment_word(word: str) -> bool:
    return (word.startswith(_DEPLOY) and not word.endswith(("able", "ed"))) or word in _DEPLOYMENT


def mentions(text: str, *purposes: Purpose) -> bool:
    """Return whether a text contains a word for one of the purposes, even as part of a longer word or beside other work."""
    return _STEMS.occur_in(normalize(text.upper()), *purposes)


@cache_by_text
def names_deployment(text: str) -> bool:
    """Return whether a command or title names a deployment. "Prune deployments" does not."""
    words = _words(text)
    is_cleanup = not _CLEANUP.isdisjoint(words) and "and" not in words
    return any(_is_deployment_word(word) and not (is_cleanup and word == "deployments") for word in words)


def names_start_of_deployment(title: str) -> bool:
    """Return whether a title says that a step starts a deployment. "Record deployment" does not."""
    verb = "".join(_words(title)[:1])
    return names_deployment(title) and (verb in _STARTING_VERBS or verb in {*_DEPLOY, *_DEPLOYMENT})


@cache_by_text
def names_other_work(text: str) -> bool:
    """Return whether a command or title names only other work: "Build", "Verify deployment", but not "Build and
    deploy"."""
    if _NO_CHANGE.search(text) or (_PACKAGING.match(text) and not names_deployment(text)):
        return True
    text = _COPIED_BUILD.sub("", _FOR_DEPLOYMENT.sub("", text))
    parts = [_words(part) for part in _CONJUNCTION.split(re.sub(r"(?<!\S)-\S+", "", text))]
    parts = [[word for word in part if word not in _PREPARATIONS or "deploy" not in part] for part in parts]
    first = [next((word for word in part if word in _OTHER_WORK or _is_deployment_word(word)), "") for part in parts]
    return any(first) and not any(map(_is_deployment_word, first))


@cache_by_text
def names_secret_reading(command: str) -> bool:
    """Return whether a command or action only reads from a secret manager, as `doppler secrets` does."""
    words = _words(" ".join(takewhile(lambda word: not word.startswith("-"), command.partition("@")[0].split())))
    if {"secret", "secrets"}.isdisjoint(words):
        return False
    is_reading = words in (["doppler", "secrets"], ["infisical", "secrets"]) or not _SECRET_READING.isdisjoint(words)
    is_writing = not _SECRET_WRITING.isdisjoint(_words(command)) or names_deployment(command)
    return is_reading and not is_writing


def names_test(title: str) -> bool:
    """Return whether a title names only tests."""
    return not _CONJUNCTION.search(title) and not {"e2e", "test", "tests"}.isdisjoint(_words(title))


def names_test_suite(name: str) -> bool:
    """Return whether a name consists of words for tests, as `integration-tests` does."""
    words = set(_words(name)) - {"run", "yaml", "yml"}
    return bool(words) and words <= {"acceptance", "e2e", "integration", "regression", "smoke", "test", "tests"}


def names_maintenance(text: str) -> bool:
    """Return whether a command or title names a change that is no deployment, such as a migration."""
    is_named = not _MAINTENANCE.isdisjoint(_words(text)) or bool(_MAINTENANCE_PHRASE.search(" ".join(_words(text))))
    return is_named and not names_deployment(text)


def has_changing_verb(text: str) -> bool:
    """Return whether a command or title has a verb for a change of its target, such as `up` or `sync`."""
    return not _CHANGING_VERBS.isdisjoint(_words(text))


def names_operation(name: str) -> bool:
    """Return whether a name contains a word for an operation, such as a deployment or a restart."""
    return not _OPERATIONS.isdisjoint(split_words(name.lower().replace("clean-up", "cleanup")))


def names_reporting_job(identity: str) -> bool:
    """Return whether the ID of a job consists of words for reports and notifications, as `notify-on-failure` does."""
    words = split_words(identity)
    words = words[1:] if words[:1] == ["test"] else words
    return bool(words) and all(word in _REPORTING_JOBS or word.startswith("notif") for word in words)


def names_database(text: str) -> bool:
    """Return whether a name is about a database or its migrations."""
    return _DATABASE.search(text) is not None


def names_publication(text: str) -> bool:
    """Return whether a name is about the publication of packages."""
    return not _PUBLICATION.isdisjoint(_words(text)) and not names_deployment(text)


def names_documentation(text: str) -> bool:
    """Return whether a command or title names documentation or reports."""
    return not _DOCUMENTATION.isdisjoint(_words(text))


@cache_by_text
def names_documentation_site(text: str) -> bool:
    """Return whether a name indicates only documentation, even if it is not published on GitHub Pages."""
    text = re.sub(r"(?i)^build[ _-]+(?:and|&)", "", text)
    is_report = _words(text)[-2:] == ["coverage", "report"]
    return not _CONJUNCTION.search(text) and (is_report or not _DOCUMENTATION_SITES.isdisjoint(_words(text)))


def names_image_cleanup(title: str, arguments: Iterable[str]) -> bool:
    """Return whether a title names a cleanup, and the title or the arguments of its command name a registry."""
    words = set(_words(title))
    has_registry = not _IMAGE_STORES.isdisjoint([*words, *arguments])
    return has_registry and not words.isdisjoint({*_CLEANUP, "clean"}) and not names_deployment(title)


def names_cleanup(title: str) -> bool:
    """Return whether a title names only the removal of something."""
    is_named = not {*_CLEANUP, "clean", "destroy", "teardown", "uninstall"}.isdisjoint(_words(title))
    return is_named and not _CONJUNCTION.search(title)


def names_dns(action: str) -> bool:
    """Return whether the name of an action shows that it applies only DNS records or domains."""
    words = set(_words(action.partition("@")[0].rpartition("/")[2]))
    return bool(words & _DNS) and words <= _DNS | _AROUND_DNS


def names_backup(text: str) -> bool:
    """Return whether a command or title names a backup and no change."""
    return _MAINTENANCE.intersection(_words(text)) == {"backup"} and not names_deployment(text)


def is_sentence(argument: str) -> bool:
    """Return whether an argument is text for people, such as a message or a prompt. Its words show neither a purpose nor
    a stage. It starts like a sentence, or it has connecting words and no options or operators of a shell."""
    if " " not in argument:
        return False
    if _SENTENCE.match(argument) is not None:
        return True
    words = _EXPRESSION.sub("", argument).lower().split()
    return len(_CONNECTING.intersection(words)) > 1 and not any(map(_SHELL_SYNTAX.match, words))


@cache_by_text
def names_free_text(name: str) -> bool:
    """Return whether an input or option is named like free text, as `system_prompt` and `--commit-message` are."""
    return not _FREE_TEXT.isdisjoint(split_words(name)[-1:])


def remove_sentences(text: str) -> str:
    """Return a text without the lines and quoted parts that are sentences."""
    lines = (_QUOTED.sub(lambda part: "" if is_sentence(part[2]) else part[0], line) for line in text.split("\n"))
    return "\n".join(line for line in lines if not is_sentence(line))


def names_version(text: str) -> bool:
    """Return whether a text refers to the commit or tag of the run."""
    return _VERSION.search(text) is not None


def names_pull_request(value: str) -> bool:
    """Return whether a value always contains the number or branch of a pull request."""
    return _PULL_REQUEST.search(value) is not None and "||" not in value


def find_action_tool(action: str) -> str:
    """Return the name of an action without its owner and general words: `netlify` for `someone/netlify-deploy-action`.
    If nothing remains, the owner is the tool."""
    owner, _, name = action.lower().partition("@")[0].partition("/")
    words = re.split(r"[/_-]", re.sub(r"/v\d+$", "", name))
    return "-".join(word for word in words if word not in _AROUND_TOOLS) or owner


def find_program(command: str) -> str:
    """Return the program or action of a command: `sst` for `npx sst deploy`."""
    words = [word for word in command.split() if not word.startswith("-")] or [command]
    return next((word for word in words if word not in _LAUNCHERS), words[0]).partition("@")[0] or words[0]


def stages_of_name(name: str) -> set[Stage]:
    """Return what the name of an environment, namespace, cluster or branch indicates."""
    return {"production"} if names_production(name) else {"other"} if names_other_environment(name) else set()


@cache_by_text
def stages_of_secret(name: str) -> set[Stage]:
    """Return what the name of a secret indicates. `CI_KEY` is a key of the CI system, for any environment."""
    return stages_of_name(" ".join(word for word in _words(name) if word not in ACTIVITIES - {"test"}))


def stages_of_role(role: str) -> set[Stage]:
    """Return what a cloud role indicates. Production counts if an expression selects it from several roles."""
    return {"production"} if resembles_production(role) else stages_of_secret(_DEV_OPS.sub("", role))


@cache_by_text
def stages_of_title(title: str) -> set[Stage]:
    """Return what the name of a step, job or workflow indicates. A word such as `test` counts only after a word for a
    deployment, or as an adjective: "Deploy to test", "Create test environment"."""
    stages: set[Stage] = set()
    for part in _CONJUNCTION.split(_PREVIEW.sub("preview", _PRODUCTS.sub("", title))):
        words = _words(part)
        starts = (index for index, word in enumerate(words) if _is_deployment_word(word) or word == "apply")
        is_environment = len(words) > 2 and words[-1] in _ENVIRONMENT_WORDS and words[0] != "smoke"
        start = min(next(starts, len(words)), len(words) - 3 if is_environment else len(words))
        kept = [word for index, word in enumerate(words) if word not in ACTIVITIES or (index > start and word != "ci")]
        stages |= stages_of_name(" ".join(kept))
    return stages


def stages_of_copy(title: str) -> set[Stage]:
    """Return the destination in a title such as "Copy production to staging" or "Refresh staging from production". Return
    none if the title names no copy."""
    words = _words(title)
    if _COPIES.isdisjoint(words):
        return set()
    destination = f" {' '.join(words)} ".replace(" into ", " to ").rpartition(" to ")[2].partition(" from ")[0]
    return stages_of_name(destination.partition(" with ")[0].strip())


def stages_of_arguments(arguments: Iterable[str]) -> set[Stage]:
    """Return what the flags, files and hosts in a command indicate."""
    return set(_stages_of_words(*map(str, arguments)))


@cache_by_arguments
def _stages_of_words(*arguments: str) -> set[Stage]:
    stages: set[Stage] = set()
    previous, is_swap, is_retag = "", False, False
    for argument in arguments:
        option = argument.partition("=")[0]
        is_swap = is_swap or (previous, argument) == ("slot", "swap") or argument in _PROMOTIONS
        is_source_image = is_retag and ":" in argument
        is_retag = (is_retag and not is_source_image) or (previous, argument) == ("oc", "tag")
        if not (is_source_image or (is_swap and not _SOURCE_SLOT.isdisjoint({option, previous}))):
            if argument.startswith("--") and _STAGE_OPTION.fullmatch(argument) and argument != "--stage":
                stages |= _stages_of_path(option)
            elif (named := _stages_of_argument(argument)) and not _is_ignored(previous, argument):
                is_setting = any(map(_SETTINGS_OPTION.fullmatch, (option, previous)))
                stages |= named - {"other"} if is_setting and not _SETS_STAGE.search(argument) else named
        previous = argument
    return stages


def _is_ignored(option: str, value: str) -> bool:
    """Return whether the value of an option names no target. The body of a request can be data instead of free text."""
    is_text = option.startswith("--") and "=" not in option and names_free_text(option)
    return _IGNORED_OPTION.fullmatch(option) is not None or (is_text and not value.startswith(("{", "@")))


@cache_by_text
def _stages_of_argument(argument: str) -> set[Stage]:
    """Return what an argument or the value of an option indicates. In a script for a server, only the paths count."""
    stages: set[Stage] = set()
    name, _, assigned = argument.partition("=")
    is_text = _is_ignored(name, assigned) or (" " not in name and "\n" not in assigned and is_sentence(assigned))
    argument = remove_sentences(argument) if " " in argument else argument
    text = _ASSIGNED_NAME.sub("", _NO_TARGET.sub("", _EXPRESSION.sub(_remove_uncertain_stages, argument)))
    if text.startswith("-") or is_text:
        return stages
    is_script = len(_EXPRESSION.sub("", text).split()) > 1
    for value in [word for word in text.split() if "/" in word] if is_script else [text]:
        if names_pull_request(value):
            stages.add("other")
        stages.update(*map(_stages_of_path, _SEPARATOR.split(value)))
    return stages


def _remove_uncertain_stages(expression: re.Match[str]) -> str:
    """Return an expression without its results for other stages, unless it selects only between such stages."""
    text, results = expression[0], _RESULT.findall(expression[0])
    if len(results) > 1 and results[-1][1] == "}}" and all(_stages_of_path(name) == {"other"} for name, _ in results):
        return text
    is_choice = (results and "&&" in text) or "fromjson('{" in text.lower()
    if is_choice and not (names_pull_request(text) or any(map(names_production, _SEPARATOR.split(text)))):
        return "${{ }}"  # conditions and keys can also name a stage
    return _RESULT.sub(lambda result: result[0] if names_production(result[1]) else "||", text)


@cache_by_text
def _stages_of_path(path: str) -> set[Stage]:
    """Return what a path, host or other name indicates. A word such as `test` counts only at its end."""
    name = re.sub(r"\.(?:toml|ya?ml|jsonc?|tfvars|env|ini)$", "", path)
    last = "".join(_words(name)[-1:])
    if ends_with_other_environment(name.rpartition("/")[2]) and last not in {"ci", "tests", *WHOLE_NAMES}:
        return {"other"}
    return stages_of_name(" ".join(word for word in _words(name) if word not in ACTIVITIES))
