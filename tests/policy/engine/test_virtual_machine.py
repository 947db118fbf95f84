"""Why policies are not compiled: the virtual machine of regorus answers differently from its interpreter.

It treats a rule with an error as undefined, and gives wrong answers for default functions and for `else` after a loop.
The controls also exceed its limit for instructions, which the Python binding cannot raise.

If one of these tests fails after an update of regorus, remove the case and check docs/contributing/engine.md.
"""

import json

import pytest
import regorus

ERROR = "error"
UNDEFINED = "<undefined>"
INPUT = '{"none": null, "list": [1, 2]}'
CASES = {  # name -> rules, value of `r` in the interpreter, and in the virtual machine
    "Errors of built-in functions": ("r contains 1 if count(input.none) == 0", ERROR, []),
    "Errors of loops": ("r contains x if some x in input.none", ERROR, []),
    "Conflicts": ("f(_) := 1\nf(_) := 2\nr contains f(0) if true", ERROR, [UNDEFINED]),
    "Instruction limit": ("r := count([x | some x in numbers.range(1, 20000)])", 20000, ERROR),
    "Default functions": ('default f(_) := ""\nf(x) := "one" if x == 1\nr := f(2)', "", UNDEFINED),
    "Objects of sets": ("r[x] contains 0 if some x in input.list", {"1": [0], "2": [0]}, [0]),
    "Undefined members": ('r contains {"a": input.missing} if true', [], [UNDEFINED]),
    "`else` after a loop": ('r := "a" if { some x in input.list; x == 3 } else := "b"', "b", UNDEFINED),
    "Conditions in comprehensions": ("r contains count([1 | x == 3]) if some x in input.list", [0], []),
    "Undefined arguments": ("f(_) := 1\nr := f(input.missing)", UNDEFINED, 1),
    "Constant keys": ('r["a b"] := 1', {"a b": 1}, ERROR),
}


def interpreted(source: str) -> str:
    engine = regorus.Engine()
    engine.add_policy("a.rego", source)
    engine.set_input_json(INPUT)
    result = json.loads(engine.eval_query_as_json("data.a.r")).get("result")
    return json.dumps(result[0]["expressions"][0]["value"] if result else UNDEFINED)


def compiled(source: str) -> str:
    machine = regorus.Rvm()
    machine.load_program(regorus.Program.compile_from_modules("{}", [("a.rego", source + "s := r\n")], ["data.a.s"]))
    machine.set_input_json(INPUT)
    return machine.execute()


def value(run, rules: str) -> object:
    try:
        return json.loads(run(f"package a\n{rules}\n"))
    except RuntimeError:
        return ERROR


@pytest.mark.parametrize("name", CASES)
def test_the_virtual_machine_differs(name):
    rules, correct, wrong = CASES[name]
    assert (value(interpreted, rules), value(compiled, rules)) == (correct, wrong)


def test_the_virtual_machine_agrees_in_a_simple_case():
    rules = "r contains x if some x in input.list"
    assert value(interpreted, rules) == value(compiled, rules) == [1, 2]
