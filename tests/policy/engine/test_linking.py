"""Linked modules give the answers and errors of the original modules, and contain only built-in policies."""

import json
import re
from collections import Counter, defaultdict

import pytest
import regorus

from auditor.errors import CompileError
from auditor.policy import testing
from auditor.policy.engine import QueryFailure, Value, open_engine, worker
from auditor.policy.engine.linking import ANSWERS, PACKAGE, Linker, write_comparisons
from auditor.policy.engine.process import Process
from auditor.policy.engine.queries import control_query
from auditor.policy.lint.tree import parse
from tests import auditing
from tests.policy.engines import BROKEN, ENDLESS, GREEDY, NAMED, PANICKING, TWO, control

LIBRARY = "package lib.a\n\nlimit := 1\n"
LIMITED = control("limited", "failures contains data.lib.a.limit if true")


@pytest.fixture
def requests(monkeypatch):
    """Count the requests to engine processes by their type."""
    counts, request = Counter(), Process.request

    def counting(self, header, *arguments, **settings):
        counts[header["do"]] += 1
        return request(self, header, *arguments, **settings)

    monkeypatch.setattr(Process, "request", counting)
    return counts


def engine_with(modules, data=b"{}"):
    engine = regorus.Engine()
    engine.set_policy_length_config(max_col=1024, max_file_bytes=2**21, max_lines=50_000)  # all rules in one module
    for path, source in modules.items():
        engine.add_policy(path, source)
    engine.add_data_json(data.decode())
    return engine


def parsed(path, source):
    return parse(path, source, json.loads(engine_with({path: source}).get_ast_as_json())[0]["ast"])


def as_calls(statements):
    """Return the shapes of statements, with calls instead of the comparisons that linking writes for them."""
    ranges = {"is_string": 'x >= ""; x < []', "is_array": "x >= []; x < set()"}
    calls = []
    for statement in statements:
        (literal,) = statement["literal"].values()
        comparison = literal.get("expr", {})
        left = comparison["BoolExpr"]["lhs"] if "BoolExpr" in comparison else {}
        if "Call" in left and comparison == statements_about(left, "x != false")[0]["literal"]["Expr"]["expr"]:
            literal["expr"] = left
        calls.append(statement)
        for function, text in ranges.items():
            if left and calls[-2:] == statements_about(left, text):
                calls[-2:] = statements_about(left, f"{function}(x)")
    return calls


def statements_about(value, text):
    """Return the shapes of the statements in a text, with this shape instead of the variable `x`."""
    (rule,) = parsed("a.rego", f"package a\nr if {{ {text} }}").rules
    return shape(rule.node["Spec"]["bodies"][0]["query"]["stmts"], lambda path: value if path == ["x"] else path)


def shape(node, rename):
    """Return a syntax tree without positions. Each reference is a list of names, to which `rename` is applied."""
    if isinstance(node, list):
        return [shape(item, rename) for item in node]
    if not isinstance(node, dict):
        return node
    if "stmts" in node:
        return as_calls(shape(node["stmts"], rename))
    fields, start = [], node
    while "RefDot" in start:
        fields.insert(0, start["RefDot"]["field"][1])
        start = start["RefDot"]["refr"]
    if "Var" in start:
        return rename([start["Var"]["value"], *fields])
    if fields:
        return [shape(start, rename), *fields]
    if "line" in node:  # a position
        return None
    return {key: shape(value, rename) for key, value in node.items() if key not in {"eidx", "sidx", "qidx"}}


@pytest.mark.slow
def test_linking_changes_only_names_and_conditions_in_the_syntax_tree():
    """The parser of the engine finds the same definitions of each rule, with the same references."""
    library = auditing.library()
    linker = Linker(library.modules, library.ours)
    modules = [parsed(path, source) for path, source in library.modules.items()]
    names = {
        (*module.package, rule.name): linker.name(".".join(module.package), rule.name)
        for module in modules
        for rule in module.rules
    }
    assert len(set(names.values())) == len(names)
    expected, actual, new_names = defaultdict(list), defaultdict(list), set(names.values())
    for module in modules:

        def rename(path, package=module.package):
            assert path[0] not in new_names
            for end in range(2, len(path) + 1) if path[0] == "data" else ():
                if tuple(path[1:end]) in names:
                    return [names[tuple(path[1:end])], *path[end:]]
            return [names.get((*package, path[0]), path[0]), *path[1:]]

        for rule in module.rules:
            expected[names[*module.package, rule.name]].append(shape(rule.node, rename))
    for rule in parsed("linked.rego", linker.module((".".join(path[:-1]), path[-1]) for path in names)).rules:
        actual[rule.name].append(shape(rule.node, list))
    assert [name for name in expected.keys() | actual.keys() if expected[name] != actual[name]] == []


@pytest.mark.parametrize("negation", ["", "not "])
@pytest.mark.parametrize("function", ["is_array", "is_string", "same", "upper"])
def test_a_comparison_has_the_result_of_the_call(function, negation):
    values = ["null", "false", "true", "0", "1e99", '""', '"a"', "[]", "[{}]", "set()", "{1}", "{}", '{"a": 1}']
    for record in ["{}", *(f'{{"value": {value}}}' for value in values)]:
        source = f"package a\nsame(x) := x\nr := [1 |\n\tx := {record}\n\t{negation}{function}(x.value)\n]\n"
        texts = {source, write_comparisons(source)}
        one, other = (outcome(engine_with({"a.rego": text}), "data.a.r", "{}") for text in texts)
        assert one == other, record


@pytest.mark.parametrize("text", ['"a; f(x); b"', "`\n\tf(x)\n`", "g(\n\tf(x)\n)", "[p |\n\twalk(x, [p, _])\n]"])
def test_other_calls_do_not_become_comparisons(text):
    assert write_comparisons(text) == text


@pytest.mark.parametrize("start", ["[1,", "[1, ", "[\n\t", "[1,\n", '{"a":', "x :=", "x := 1 +", "x := y -", "x in"])
def test_a_value_on_its_own_line_does_not_become_a_comparison(start):
    """A removed comment leaves blanks at the end of its line."""
    text = f"{start}\n\tf(x)\n"
    assert write_comparisons(text) == text


@pytest.mark.slow
def test_the_policy_tests_pass_in_linked_modules():
    library = auditing.library()
    modules = {**library.modules, **library.tests}
    linker, failed, total = Linker(modules, modules), [], 0
    for source in library.tests.values():
        package = re.search(r"^package (\S+)", source, re.MULTILINE)[1]
        tests = [(package, name) for name in re.findall(r"^test_\w+", source, re.MULTILINE)]
        engine = engine_with({"linked.rego": linker.module(tests)}, testing.data_for(library.controls))
        failed += [test for test in tests if engine.eval_rule(f"data.{PACKAGE}.{linker.name(*test)}") is not True]
        total += len(tests)
    assert (failed, total > len(library.controls)) == ([], True)


class Documents:
    """Policies that only record the fact types in documents."""

    def __init__(self):
        self.by_kind = {}  # fact type -> the document with the most facts of it

    def ask_many(self, controls, documents, **_):
        for name, text in documents:
            document = json.loads(text)
            for kind in document.keys() - {"as_of", "period", "scope"}:
                if len(document[kind]) > len(self.by_kind.get(kind, {}).get(kind, ())):
                    self.by_kind[kind] = document
            yield name, dict.fromkeys(controls, Value([], []))


def outcome(engine, query, document):
    engine.set_input_json(document)
    try:
        return json.loads(engine.eval_query_as_json(query))["result"][0]["expressions"][0]["value"]
    except RuntimeError:
        return "error"


@pytest.mark.slow
def test_null_fields_give_the_same_answers_and_errors():
    """Each field of the demo is null once, also where the schema does not allow it."""
    library, evidence, documents = auditing.library(), auditing.demo(), Documents()
    auditing.evaluation(evidence, policies=documents)
    linker, original = Linker(library.modules, library.ours), engine_with(library.modules, auditing.data(evidence))
    reads = {name: library.rules.kinds(name) for name in library.controls}
    errors = Counter()
    for kind, document in documents.by_kind.items():
        controls = [name for name in reads if kind in reads[name]]
        linked = engine_with({"linked.rego": linker.link(controls)}, auditing.data(evidence))
        for field in {field for fact in document[kind].values() for field in fact}:
            facts = {identity: {**fact, field: None} for identity, fact in document[kind].items()}
            changed = json.dumps({**document, kind: facts})
            expected = outcome(original, control_query(controls), changed)
            assert outcome(linked, ANSWERS, changed) == expected, f"{kind}.{field}"
            errors[expected == "error"] += 1
    assert 0 < errors[True] < errors[False]


def test_built_in_controls_do_not_load_the_original_modules(requests):
    library = auditing.library()
    data = testing.data_for(library.controls)
    with open_engine("embedded").load(library.modules, data, built_in=library.ours) as policies:
        requests.clear()
        for _ in range(3):
            answers = policies.ask(list(library.controls)[:100], b"{}", timeout=60)
            answers |= policies.ask(list(library.controls)[100:], b"{}", timeout=60)
    assert all(isinstance(answers[name], Value) for name in library.controls)
    assert requests == {"link": 2, "linked_rule": 2 + 6}


def test_all_built_in_controls_fit_into_one_linked_module():
    """regorus rejects more lines, and the audit would then use the slower original modules."""
    library = auditing.library()
    assert Linker(library.modules, library.ours).link(list(library.controls)).count("\n") < 20_000


def test_a_linked_module_contains_only_the_rules_that_it_needs():
    modules = {"a.rego": f"{LIBRARY}\nunused := 2\n", "limited.rego": LIMITED, "named.rego": NAMED}
    linker = Linker(modules, modules)
    module = linker.link(["t.limited"])
    names = (linker.name("lib.a", "limit"), linker.name("lib.a", "unused"), "unnamed")
    assert [name in module for name in names] == [True, False, False]


def both(modules, controls, timeout=60):
    """Return the answers of the original modules and of the linked ones, with errors as text."""
    for built_in in ((), modules):
        with open_engine("embedded").load(modules, built_in=built_in) as policies:
            answers = policies.ask(controls, TWO, timeout=timeout)
        yield {name: repr(a.error) if isinstance(a, QueryFailure) else a for name, a in answers.items()}


@pytest.mark.parametrize(
    "source",
    [
        BROKEN,
        GREEDY,
        PANICKING,
        control("clock", "failures contains time.now_ns() if true"),
        control("conflict", "f(_) := 1\n\nf(_) := 2\n\nfailures contains f(0) if true"),
        control("incomplete", ""),
    ],
    ids=["error", "memory", "crash", "forbidden", "conflict", "no failures"],
)
def test_errors_are_those_of_the_original_modules(source):
    name = source.split()[1].removeprefix("controls.")
    original, linked = both({"named.rego": NAMED, "bad.rego": source}, [name, "t.named"])
    assert linked == original
    assert (type(linked[name]), type(linked["t.named"])) == (str, Value)


def test_the_time_limit_applies_to_linked_modules(requests):
    with open_engine("embedded").load({"endless.rego": ENDLESS}, built_in=["endless.rego"]) as policies:
        answer = policies.ask(["t.endless"], TWO, timeout=0.5)["t.endless"]
    assert "did not finish within 0.5 seconds" in str(answer.error)
    assert requests["query"] <= 1


def test_names_in_strings_fields_and_comments_stay_and_variables_hide_rules():
    rules = """name := "rule"

text := `name # data.lib.a.limit
name`

f(name) := name if {
	name == 2 # a quote in a comment: "
}

else := "name \\" # data.lib.a.limit"

failures contains [name, text, f(1), f(2), {"name": 3}.name, [5, 6][data.lib.a.limit]] if true"""
    modules = {"a.rego": LIBRARY, "names.rego": control("names", rules)}
    original, linked = both(modules, ["t.names"])
    assert linked == original
    engine = engine_with({"linked.rego": Linker(modules, modules).link(["t.names"])})
    assert outcome(engine, ANSWERS, "{}")["t.names"]["failures"] == original["t.names"].failures != []


@pytest.mark.parametrize(
    "rules",
    [
        "failures contains data.lib.a if true",
        'failures contains data["lib"].a.limit if true',
        "failures contains data.lib.a[name] if some name in {`limit`}",
    ],
)
def test_a_control_with_other_references_is_not_linked(rules):
    modules = {"a.rego": LIBRARY, "other.rego": control("other", rules)}
    original, linked = both(modules, ["t.other"])
    assert (Linker(modules, modules).link(["t.other"]), linked) == (None, original)


def test_a_control_with_an_import_is_not_linked():
    modules = {"a.rego": LIBRARY, "limited.rego": LIMITED.replace("\n\n", "\nimport data.lib.a\n", 1)}
    assert Linker(modules, modules).link(["t.limited"]) is None


@pytest.mark.parametrize("package", ["lib.a", "lib", "lib.a.b", 'lib["a"]', "\n\tlib.a"])
def test_nothing_is_linked_if_another_module_can_change_a_built_in_package(package):
    built_in = {"a.rego": LIBRARY, "limited.rego": LIMITED}
    assert Linker({**built_in, "own.rego": "package lib.own\n"}, built_in).contains("t.limited")
    assert not Linker({**built_in, "own.rego": f"package {package}\n"}, built_in).contains("t.limited")


def test_controls_of_users_are_evaluated_in_the_original_modules(requests):
    modules = {"a.rego": LIBRARY, "limited.rego": LIMITED, "named.rego": NAMED}
    with open_engine("embedded").load(modules, built_in=["a.rego", "named.rego"]) as policies:
        answers = policies.ask(["t.limited", "t.named"], TWO, timeout=60)
    assert (list(answers), answers["t.limited"]) == (["t.limited", "t.named"], Value(["a", "b"], [1]))
    assert (requests["load"], requests["query"], requests["link"]) == (1, 1, 1)


def test_a_syntax_error_of_a_user_is_raised_when_loading():
    with pytest.raises(CompileError, match=r"own\.rego"):
        open_engine("embedded").load({"a.rego": LIBRARY, "own.rego": "package own\nx := ["}, built_in=["a.rego"])


def test_a_process_keeps_a_limited_number_of_linked_modules(requests):
    names = [f"c{number}" for number in range(worker.KEPT_LINKED + 1)]
    modules = {name: control(name, f'failures contains "{name}" if true') for name in names}
    with open_engine("embedded").load(modules, built_in=modules) as policies:
        for name in [*names, names[-1], names[0]]:
            assert policies.ask([f"t.{name}"], TWO, timeout=60)[f"t.{name}"].failures == [name]
    assert requests["link"] == len(names) + 1
