"""Words for stages are defined only in the vocabulary."""

import ast
import re

import pytest
import yaml

from auditor.analysis.vocabulary import stages
from auditor.readers.text.word_lists import load_table
from tests.helpers.sources import ROOT

EXCEPTIONS = {
    # These packages are below `analysis`, and cannot import it.
    "auditor/model/configuration.py": "default values of `scope`",
    "auditor/readers/shell/conditions.py": "conditions of scripts that select an environment",
    "auditor/readers/text/redact/formats.py": "prefixes of Stripe's keys",
    # Policies also evaluate stored evidence.
    "policies/lib/stages.rego": "a copy of the words, which a test below compares",
    "policies/lib/credentials.rego": "names of settings, for evidence without the field `setting`",
}
"""Files that may contain words for stages, and why."""

OTHER_MEANINGS = {
    "clues.py": {"develop", "stage", "test"},  # tasks of build tools
    "job_fields.py": {"preview", "stage"},  # values of a field
    "migrations.yaml": {"preview", "test"},  # verbs
    "releases.py": {"dev", "preview"},  # suffixes of versions, as in `1.0.dev1`
    "roles.rego": {"prod"},  # the role of a pipeline
    "saved_audits.py": {"production", "stage"},  # fields of the scope
    "scoped.rego": {"live", "mainnet"},  # products, as in `LIVE_CHAT`
    "server_effects.py": {"prod", "production", "test"},  # scripts that build an application
    "targets.py": {"sandbox", "stage"},  # names of inputs
}
"""File name -> the words of a list in which they name no stage."""

ONLY_STAGES = stages.DISTINCT_WORDS | {"mainnet", "prd", "prod"}
"""One of these is enough. Words such as `test` or `production` have other uses, and count only together."""
NOT_WORDS = re.compile(r"--\w+|/dev/|\\?\.(?:dev|env\\?\.prod)|\\[a-zA-Z]")
"""Options of programs, devices, the domain `.dev`, files of build tools, and escapes such as `\\b`."""


def list_pattern_words(pattern):
    return re.findall(r"[A-Za-z]+", NOT_WORDS.sub(" ", pattern))


def list_python_words(text):
    """Yield the words of each pattern, and of each set, list or tuple with several strings."""
    for node in ast.walk(ast.parse(text)):
        match node:
            case ast.Call(func=ast.Attribute(value=ast.Name(id="re")), args=[first, *_]):
                yield list_pattern_words(" ".join(list_strings(ast.walk(first))))
            case ast.Constant(value=str(value)) if re.search(r"\w\|\w", value):
                yield list_pattern_words(value)
            case ast.Call(func=ast.Attribute(value=ast.Constant(value=str(value)), attr="split")):
                yield value.split()
            case ast.Set(elts=items) | ast.List(elts=items) | ast.Tuple(elts=items) if len(list_strings(items)) > 1:
                yield list_strings(items)


def list_strings(nodes):
    return [node.value for node in nodes if isinstance(node, ast.Constant) and isinstance(node.value, str)]


def list_yaml_words(text):
    """Yield the words of each list and pattern, except in the examples of a tool."""
    values = [yaml.load(text, yaml.CBaseLoader)]
    for value in values:
        if isinstance(value, dict):
            values += [item for key, item in value.items() if key != "examples"]
        elif isinstance(value, list):
            values += value
            yield [item for item in value if isinstance(item, str)]
        elif re.search(r"\w\|\w", value or ""):
            yield list_pattern_words(value)


def list_rego_words(text):
    """Yield the words of each pattern, and of each set or list of strings."""
    for pattern in re.findall(r'regex\.\w+\([^`"\n]*(`[^`]*`|"[^"]*")', text):
        yield list_pattern_words(pattern)
    for items in re.findall(r'[{\[]((?:\s*"[^"\n]*",)+\s*(?:"[^"\n]*")?)\s*[}\]]', text):
        yield re.findall(r'"([^"]*)"', items)


READERS = {".py": list_python_words, ".yaml": list_yaml_words, ".rego": list_rego_words}


def find_stage_lists(suffix, text):
    """Return the words for stages in each pattern or list that defines stages."""
    if stages.STAGE_WORDS.isdisjoint(list_pattern_words(text.lower())):  # saves time
        return []
    found = ({word.lower() for word in words} & stages.STAGE_WORDS - {"testing"} for words in READERS[suffix](text))
    return [words for words in found if len(words) > 1 or words & ONLY_STAGES]


def test_no_other_file_lists_stages():
    found = {
        path.relative_to(ROOT).as_posix(): sorted(words)
        for path in [*ROOT.glob("auditor/**/*"), *ROOT.glob("policies/**/*.rego")]
        if path.suffix in READERS and path.parent.name != "vocabulary" and not path.stem.endswith("_test")
        for words in find_stage_lists(path.suffix, path.read_text(encoding="utf-8"))
        if words != OTHER_MEANINGS.get(path.name)
    }
    rejected = [f"{path}: {', '.join(words)}" for path, words in found.items() if path not in EXCEPTIONS]
    assert not rejected, f"Use the words of auditor.analysis.vocabulary.stages in {'; '.join(rejected)}"
    assert set(EXCEPTIONS) - set(found) == set(), "Remove these exceptions."


@pytest.mark.parametrize(
    ("suffix", "text", "is_rejected"),
    [
        (".py", 'A = re.compile(r"\\bstaging\\b")', True),
        (".py", 're.sub(r"_(?:PROD|\\d+)$", "", name)', True),
        (".py", 'A = {"dev", "test", "lint"}', True),
        (".py", 'A = "main qa".split()', True),
        (".py", 'A = re.compile(r"--prod|/dev/null|test")', False),
        (".py", 'A = Literal["production", "other"]', False),
        (".yaml", "words: [main, uat]", True),
        (".yaml", "examples: {tool deploy: {targets: [prod]}}", False),
        (".rego", 'name in {"prod", "production"}', True),
        (".rego", "regex.match(`deploy|staging`, name)", True),
    ],
)
def test_patterns_and_lists_are_found(suffix, text, is_rejected):
    assert bool(find_stage_lists(suffix, text)) == is_rejected


def test_policies_have_the_same_words():
    text = (ROOT / "policies/lib/stages.rego").read_text(encoding="utf-8")
    sets = {name: set(re.findall(r"\w+", items)) for name, items in re.findall(r"(?m)^_(\w+) := \{([^}]*)\}", text)}
    assert sets == {
        "production": stages.CLEAR_PRODUCTION_WORDS,
        "production_or_product": stages.PRODUCTION_WORDS - stages.CLEAR_PRODUCTION_WORDS,
        "names": stages.OTHER_STAGE_WORDS,
        "distinct": stages.DISTINCT_WORDS,
    }


def test_each_word_has_one_meaning():
    lists = load_table(ROOT / "auditor/analysis/vocabulary/stages.yaml")
    described = [word for name in ("distinct", "services", "activities") for word in lists.pop(name)]
    other_names = {"read_only", "shared", "for_builds", "environment_parents", "components"}
    words = [word for name, items in lists.items() if name not in other_names for word in items]
    assert len(words) == len(set(words))
    assert [word for word in described if not stages.names_other_environment(word)] == []
