import contextlib
import time

import pytest

from auditor.model.place import At
from auditor.readers.shell.run import run
from auditor.readers.shell.tree import ShellError
from tests.readers.shell.commands import commands, state


def lines(text, **options):
    return [" ".join(command.words) for command in commands(text, **options)]


def test_failures_of_recipes():
    """Each line of a recipe stops `make` if it fails. In a line, only the last command does."""
    makefile = "all:\n\ta\n\tb; c \\\n\t  d\n\t-e \\\n\t  f\n\tg\n"
    found = commands("make all\nh", scripts={"Makefile": makefile})
    assert {command.name: command.fails for command in found if command.name not in {"make", "true"}} == {
        "a": True,
        "b": False,
        "c": True,
        "e": False,
        "g": True,
        "h": True,
    }


GUARD = "need = $(strip $(foreach 1,$1,$(call _need,$1)))\n_need = $(if $(value $1),,$(error Set $1))\n"


@pytest.mark.parametrize(
    ("makefile", "expected"),
    [
        ("dc = compose $(1)\nrun = $(call dc,run $1)\nall:\n\t@$(call run,test)\n", ["compose run test"]),
        ("define ship\n\t@build $(1)\n\tpush $(1) \\\n\t  ${2}\nendef\nall:\n\t$(call ship,app,prod)\n", ["build app", "push app prod"]),
        ("define ship =\nbuild\n@push\nendef\nall:\n\t$(ship)\n", ["build", "push"]),
        ("ship = push $(1) $(2)\nall:\n\t$(call ship,app, \\\n\t  prod)\n", ["push app prod"]),
        ("NS = dev\ndefine use\n$(eval NS=$(1))\necho\nendef\nall:\n\t$(call use,prod)\n\tpush $(NS)\n", ["echo", "push prod"]),
        ("tag = v$(1)\nTAG = $(call tag,2)\nall:\n\tpush $(TAG)\n", ["push v2"]),
        ("define HELP\nother:\n\tpush prod\nendef\nall:\n\t$(info $(HELP))\n\tbuild\n", ["build"]),
        (GUARD + "all:\n\t$(call need,TAG)\n\tbuild\n", ["build"]),
        ("all:\n\t$(call from-elsewhere,prod)\n", ["${call}"]),
        ("loop = $(call loop,$(1)$(1))\nall:\n\t$(call loop,x)\n", []),
    ],
)  # fmt: skip
def test_macros_in_recipes(makefile, expected):
    assert lines("make all", scripts={"Makefile": makefile})[1:] == expected


def test_a_macro_stops_at_its_first_failure_unless_its_line_ignores_failures():
    makefile = "define two\n$(1)1\n$(1)2\nendef\nall:\n\t$(call two,a)\n\t-$(call two,b)\n"
    found = commands("make all", scripts={"Makefile": makefile})
    fails = {each.name: each.fails for each in found if each.name[0] in "ab"}
    assert fails == {"a1": True, "a2": True, "b1": False, "b2": False}


def test_functions_in_recipes():
    """Checks and messages produce no commands, `$(shell …)` runs one, and the results of others are unknown."""
    makefile = (
        "TAG := $(shell git rev-parse HEAD)\nNAME = $(notdir $(CURDIR))\n"
        "check = $(if $(value $1),,$(error Set $1))\nall:\n\t@:$(call check, TAG, the application's tag (short))\n\tpush $(NAME):$(TAG) $$HOME\n\t$(MAKE) next\n"
        "next:\n\tfinish\n"
    )
    assert lines("make all", scripts={"Makefile": makefile})[1:] == [
        ":",
        "git rev-parse HEAD",
        "push ${notdir}:$(git rev-parse HEAD) ${HOME}",
        "make next",
        "finish",
    ]


def test_makefiles_in_folders():
    """`make` reads the file of the current folder. Each line of a recipe starts in the same folder."""
    scripts = {"Makefile": "all:\n\tcd api && make all\n\tmake last\nlast:\n\ta\n", "api/Makefile": "all:\n\tb\n"}
    found = [line for line in lines("make; cd api; make", scripts=scripts) if "make" not in line and "cd" not in line]
    assert found == ["b", "a", "b"]
    assert lines("cd api; ./x.sh", scripts={"api/./x.sh": "c"})[-1] == "c"


def test_variables_that_recipes_set():
    """`$(eval …)` sets a variable for all later lines."""
    makefile = "ci:\n\t$(eval export FLAG=-auto-approve)\n\t$(if $(X), , $(error no X))\ndeploy:\n\ta $(FLAG)\n"
    assert "a -auto-approve" in lines("make ci deploy", scripts={"Makefile": makefile})


@pytest.mark.parametrize(
    ("script", "expected"),
    [
        ("a b \\\n  c; d && e || f | g & h", ["a b c", "d", "e", "f", "g", "h"]),
        ("a 'b c' \"d $X\" \\$Y # no\n# nor this", ["a b c d x $Y"]),
        ("if a; then b; elif c; then d; else e; fi", ["a", "b", "c", "d", "e"]),
        ("for i in 1 2; do a $i; done; while b; do c; done", ["a 1", "a 2", "b", "c"]),
        ("case $X in\n a|b) c ;;\n *) d;;\nesac", ["c", "d"]),
        ("( a; { b; } ) && c", ["a", "b", "c"]),
        ("a() { b $1; }; a c", ["b c"]),
        ("cat <<EOF\nhelm upgrade\nEOF\na", ["cat", "a"]),
        ("bash <<'EOF'\nhelm upgrade\nEOF\n", ["helm upgrade"]),
        ("sh -c 'a; b'; bash -ec \"c $X\"", ["a", "b", "c x"]),
        ("sudo -u root env A=1 timeout -k 5 10m nice -n 3 a b", ["a b"]),
        ("echo x | xargs -n 1 a b", ["echo x", "a b x"]),
        ("a=(b --n '${{ x y }}'); a+=(c); e \"${a[@]}\"", ["e b --n ${{ x y }} c"]),
        ('f() { a "$@"; }; f b c; X=y f; X=z ./s.sh; b $X', ["a b c", "a", "./s.sh", "b x"]),
        ("f() { b $1; }; g() { f y; a $1; }; g x", ["b y", "a x"]),
        ("echo x | xargs -I{} a -n {}; b | xargs a", ["echo x", "a -n x", "b", "a ${stdin}"]),
        ("eval 'a b; c'; eval \"a $X\"", ["a b", "c", "a x"]),
        ("alias h='a b'; h c", ["a b c"]),
        ("trap 'a b' EXIT; c", ["c", "a b"]),
        ('A="$(command -v a)"; "$A" b', ["command -v a", "a b"]),
        ("a; exit 0; b", ["a"]),
        ("a || exit 0; b", ["a", "b"]),
        ("f() { return; a; }; f; b; (exit 0); c", ["b", "c"]),
        ("f() { shift; a $1; }; f x y", ["a y"]),
        ("f() { while c; do N=$2; shift 2; done; a $N; }; f -a x -n y", ["c", "a ${2}"]),
        ("[[ $X == x && $Y =~ ^(a|b)$ ]] || a", ["[[ x == x && ${Y} =~ ^(a|b)$", "a"]),
        ("N=prod\nexport M=${N}-1 K=$N\na $M $K ${L:-d} ${N%od} ${N#p}", ["a prod-1 prod d pr rod"]),
        ('N=$(a b)\nc $N "$(cat f)"', ["a b", "cat f", "c $(a b) $(cat f)"]),
        ('a b > f\nc "$(cat f)"\necho 1 > g; d $(cat g)', ["a b", "cat f", "c $(a b)", "echo 1", "cat g", "d 1"]),
        ("a=(b 'c d'); e ${a[@]}", ["e b c d"]),
        ('f() { local a=(b --n c) d=e; e "${a[@]}" $d; }; f', ["e b --n c e"]),
        ('declare -a a=(b c); e "${a[@]}"', ["e b c"]),
    ],
)
def test_the_commands_of_a_script_are_found(script, expected):
    """Quotes, branches, loops, functions, here-documents, nested shells and wrappers hide no command."""
    assert lines(script, X="x") == expected


@pytest.mark.parametrize(
    ("script", "fails"),
    [
        ("x", True),
        ("x || true", False),
        ("x || exit 1", True),
        ("x || { echo; exit 2; }", True),
        ("x || echo no", False),
        ("x && echo\necho", False),
        ("x && echo", True),
        ("x | tee f", False),
        ("set -o pipefail\nx | tee f", True),
        ("a | x", True),
        ("set +e\nx\necho", False),
        ("set +e\nx\ncode=$?\nset -e\nexit $code", True),
        ("set +e\nx\ncode=$?\nif [ $code -ne 0 ]; then exit 1; fi", True),
        ("if x; then a; fi", False),
        ("if ! x; then a; exit 1; fi", True),
        ("if ! x; then a; fi", False),
        ("if x; then a; else exit 1; fi", True),
        ("x &", False),
        ("! x", False),
        ("while x; do a; done", False),
        ("for i in 1; do x; done\na", True),
        ("y=$(x)\na", True),
        ("echo $(x)\na", False),
        ("export y=$(x)\na", False),
        ("( x ) || true", False),
        ("sh -c 'x; a'\nb", False),
        ("sh -ec 'x; a'\nb", True),
        ("sh -ec 'x' || true", False),
        ("die() { echo; exit 1; }\nx || die", True),
        ("x; exit 0", True),
        ("x || exit", True),
        ("x || { echo; exit; }", False),
        ("x || { echo; exit $?; }", False),
        ("x || exit 256", False),
        ("x || exit ${CODE:-0}", False),
        ("bad=3\nx || exit $bad", True),
        ("if ! x; then exit; fi", False),
        ("if x; then a; else exit; fi", True),
    ],
)
def test_whether_a_failure_fails_the_job(script, fails):
    """The product runs a script with `set -e`; what hides a failure from it is seen, and said."""
    found = next(command for command in commands(script) if command.name == "x")
    assert found.fails is fails
    assert bool(found.why) is not fails


def test_a_comparison_stops_by_success():
    """`if [ a != b ]; then exit 1` and `[ a != b ] && exit 1` fail the job when the comparison succeeds."""
    for script in (
        "if [ $a != b ]; then exit 1; fi\nc",
        "[ $a != b ] && exit 1\nc",
        "if ! [ $a = b ]; then exit 1; fi",
    ):
        found = commands(script)[0]
        assert found.stops or found.fails, script


def test_a_case_that_passes_one_word_is_a_test():
    """`case` with one word that passes and `*` that fails compares, as `[` does."""
    (tested, *_) = commands('case "$X" in "$Y") ;; *) exit 1 ;; esac', X="x")
    assert (tested.words, tested.fails) == (["[", "x", "=", "${Y}", "]"], True)
    assert commands('case "$X" in a) b ;; *) c ;; esac')[0].words == ["b"]


@pytest.mark.parametrize(
    "script",
    [
        "trap 'exit 0' EXIT\na",
        "( a || exit 1 ) || true",
        "{ a || exit 1; } &",
        '[ -n "$S" ] && exit 0\na',
        "if b; then a; fi",
    ],
)
def test_a_failure_that_is_hidden_or_not_reached(script):
    """Traps, subshells, the background and branches keep a failure from failing the job, or the command from running."""
    assert next(command for command in commands(script) if command.words == ["a"]).weakness


@pytest.mark.parametrize(
    "script",
    [
        "trap 'rm x' EXIT\na",
        "{ a || exit 1; } || true",
        "for i in 1 2; do a; done",
        "(a)",
        "f() { a || exit 1; }\nf || true",
        "b && a",
    ],
)
def test_a_failure_that_counts(script):
    """Braces, functions, loops over known words and traps that clean up hide nothing."""
    assert not next(command for command in commands(script) if command.words == ["a"]).weakness


@pytest.mark.parametrize(
    "script",
    [
        "printf -v N %s prod",
        "echo N=prod > env.sh\n. ./env.sh",
        "echo export N=prod > n.env\nsource n.env",
        "echo N=prod > env.sh\nexport $(cat env.sh)",
        'echo N=prod > env.sh\neval "$(cat env.sh)"',
    ],
)
def test_a_variable_that_a_text_sets_has_its_value(script):
    """What is read in stands over what was known before."""
    assert lines(f"N=stage\n{script}\nhelm -n $N")[-1] == "helm -n prod"


def test_a_variable_that_something_unknown_sets_is_not_known():
    """A command that prints NAME=... sets it, and so does who assigns to another name of it."""
    for script in ("export $(ask | sed s/^/N=/)", "declare -n M=N\nM=prod"):
        assert lines(f"N=stage\n{script}\nhelm -n $N")[-1] == "helm -n ${N}"


def test_a_variable_that_a_branch_sets_has_both_values():
    """What a script may do in one branch is looked at besides what it does in the other."""
    assert lines("N=stage\nif a; then N=prod; fi\nhelm -n $N")[1:] == ["helm -n stage", "helm -n prod"]


def test_scripts_of_the_repository_are_followed():
    """A script that is called is read in its own place, and so is one that it calls; a script that calls itself ends,
    and is said to be unread."""
    found = state(scripts={"./a.sh": "helm upgrade $1 b\n./b.sh\n", "./b.sh": "c $1\n./a.sh"})
    run("./a.sh x", found)
    assert [(" ".join(command.words), command.at.source) for command in found.commands] == [
        ("helm upgrade x b", "./a.sh"),
        ("c", "./b.sh"),
    ]
    assert len(found.unread) == 1


@pytest.mark.parametrize(
    "script",
    [
        "'a",
        '"a $(b',
        "$(a",
        "if a; then",
        "case a in b",
        "a )",
        "fi",
        "${a",
        "`a",
        "(" * 5000,
        "if a; then\n" * 200,
        "f() { f; }; f",
    ],
)
def test_what_is_no_script_is_an_error_with_its_line(script):
    """Unbalanced, endless and too deep scripts stop with a reason."""
    with pytest.raises(ShellError) as error:
        run(script, state())
    assert error.value.reason
    assert error.value.line >= 0


@pytest.mark.slow
@pytest.mark.parametrize(
    "script",
    [
        "helm upgrade a b\n" * 10_000,
        "A=aaaaaaaaaaaaaaaa\n" + "A=$A$A$A$A\n" * 200 + "a $A",
        "$" * 50_000,
        "a " + "$A " * 20_000,
        "for i in $A; do\n" * 30 + "a\n" + "done\n" * 30,
    ],
)
def test_hostile_scripts_are_bounded(script):
    """Neither time nor memory grows beyond what a script's size justifies."""
    begin = time.process_time()
    with contextlib.suppress(ShellError):
        run(script, state())
    assert time.process_time() - begin < 80


@pytest.mark.parametrize(("call", "conditional"), [("./check.sh", False), (". ./check.sh", True)])
def test_the_main_part_of_a_script_runs_unless_it_is_sourced(call, conditional):
    script = 'if [[ "${BASH_SOURCE[0]}" == "${0}" ]]; then\n  a\nfi\n'
    found = commands(call, scripts={"./check.sh": script, "check.sh": script})
    assert [command.conditional for command in found if command.name == "a"] == [conditional]


@pytest.mark.parametrize(
    "start",
    [
        '"$(dirname "$0")/b.sh"',
        "D=$(cd $(dirname $0); pwd)\n$D/b.sh",
        'D="$( cd -- "$( dirname -- "${BASH_SOURCE[0]}" )" &> /dev/null && pwd -P )"\nsource "$D/b.sh"',
        'D=$(dirname "$(readlink -f "$0")")\nR=$(cd "$D/.." && pwd)\nbash "$R/ci/b.sh"',
        '"$(git rev-parse --show-toplevel)/ci/b.sh"',
        '"${0%/*}/b.sh"',
        '. "${BASH_SOURCE%/*}/b.sh"',
        "D=`dirname $0`\n$D/b.sh",
    ],
)
def test_a_script_starts_another_in_its_folder(start):
    assert lines("ci/a.sh", scripts={"ci/a.sh": start, "/workspace/ci/b.sh": "zork"})[-1] == "zork"


def test_a_function_starts_a_script_beside_its_own_file():
    scripts = {
        "ci/a.sh": "source lib/functions.sh\nstart",
        "lib/functions.sh": 'start() { "$(dirname "${BASH_SOURCE[0]}")/b.sh"; }',
        "/workspace/ci/b.sh": "echo",
        "/workspace/lib/b.sh": "zork",
    }
    assert lines("ci/a.sh", scripts=scripts)[-1] == "zork"


def test_a_guard_in_a_recipe_is_no_command():
    makefile = "all:\n\t$(if $(TAG), , $(error Set TAG, please))\n\t$(if $(TAG),zork)\n"
    assert [line for line in lines("make all", scripts={"Makefile": makefile}) if "$" in line] == ["${if}"]


@pytest.mark.parametrize(
    ("values", "attempt", "last", "fails"),
    [
        ("1 2 3", "if zork; then break; fi", "[ $i -eq 3 ]", True),
        ("{1..30}", "zork && break", '[[ "$i" == 30 ]]', True),
        ('$(seq 1 "$n")', "if zork; then exit 0; fi", '[ "$i" -ge "${n}" ]', True),
        ("1 2 3", "if zork; then break; fi", "[ $i -eq 30 ]", False),
        ("1 2 3", "if ! zork; then break; fi", "[ $i -eq 3 ]", False),
        ("1 2 3", "zork || true", "[ $i -eq 3 ]", False),
        ("$(seq 1 2 30)", "zork && break", "[ $i -eq 30 ]", False),
        ("{1..10..3}", "zork && break", "[ $i -eq 3 ]", False),
        ("1 2 3", "if zork; then break; else continue; fi", "[ $i -eq 3 ]", False),
        ("1 2 3", "zork && break\nother && break", "[ $i -eq 3 ]", False),
        ("1 2 3", "zork && break\n[ $i -eq 3 ] && exit 1", "other", True),
        ("1 2 3", "if zork; then break; elif [ $i -eq 3 ]; then exit 1; fi", "other", True),
        ("1 2 3", "zork && break\nif other; then :; elif [ $i -eq 3 ]; then exit 1; fi", "other", False),
    ],
)
def test_a_loop_fails_after_its_last_attempt(values, attempt, last, fails):
    script = f"for i in {values}; do\n{attempt}\nif {last}; then exit 1; fi\ndone\necho done"
    assert {command.fails for command in commands(script) if command.name == "zork"} == {fails}


@pytest.mark.parametrize(
    ("text", "fails"),
    [
        ("a || s=$?; b || s=$?", True),
        ("a || { echo bad; s=1; }; b", True),
        ("if ! a; then s=2; fi", True),
        ("for x in 1 2; do a || s=1; done; b || exit 1", True),
        ("a || s=1; s=0", False),
        ("a || s=1; export s=0", False),
        ("a || s=1; b; s=$?", False),
        ("a || other=1", False),
        ("a || s=256", False),
        ("a && s=1", False),
        ("(a || s=1)", False),
        ("b | while read x; do a || s=1; done", False),
        ("a || s=1; if b; then exit 0; fi", False),
        ("a || { b && s=1; }", False),
        ("reset() { s=0; }; a || s=1; reset", False),
    ],
)
def test_a_variable_passes_a_failure_to_exit(text, fails):
    assert {command.fails for command in commands(f's=0; {text}; exit "$s"') if command.name == "a"} == {fails}


@pytest.mark.parametrize(
    ("text", "is_read"),
    [
        ("source $(pwd)/ci/lib.sh", True),
        ('cd ci; . "$PWD/lib.sh"', True),
        ("cd /opt; . $(pwd)/ci/lib.sh", False),
        ("cd web; . $(pwd)/ci/lib.sh", False),
        ("top=$(pwd); cd ci; . $top/lib.sh", False),
        (". $OLDPWD/ci/lib.sh", False),
        (". $(pwd)-old/ci/lib.sh", False),
    ],
)
def test_functions_from_the_current_folder_keep_their_location(text, is_read):
    *_, called, last = commands(f"{text}; ship; b", scripts={"ci/lib.sh": "ship() {\n a\n}"})
    assert last.at == At(source="s", line=1)
    assert (called.name, called.at) == (("a", At(source="ci/lib.sh", line=2)) if is_read else ("ship", last.at))
