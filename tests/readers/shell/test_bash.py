"""The reader finds the same calls of `ship` as Bash. In Bash, `ship` only logs its arguments, and `ready` succeeds."""

import shlex
import shutil
import subprocess

import pytest

from tests.readers.shell.commands import commands

DECIDED = r"""
n=prod; (n=dev; ship $n); x=$(n=qa); echo qa | read n; n=qa & wait; ship $n
n=prod; { n=dev; }; ship $n
n=prod; f() { declare n=dev; ship $n; }; f; ship $n
n=prod; f() { declare -g n=dev; }; f; ship $n
f() ( exit 0 ); f; (ship() { :; }); ship prod
ship() { command ship --wait "$@"; }; ship a; unset -f ship; ship b
f() { echo text >&2; echo prod 2>&1; }; ship "$(f)"
f() { local c=$1; $c; }; f "ship prod"
f() { ship $# "${@: -1}" "${*:2}" $4; }; f a b c
f() { if (( $# < 2 )); then ship usage; else ship $2; fi; }; f a; f a b
exec 2>&1; (exec ship a); exec ship b; ship c
bash --norc -c 'ship $1' _ prod
a=(dev "a b"); a+=(prod); ship "${a[@]}" $a "${a[1]}" "${a[-1]}" ${#a[@]} "${a[@]:1}"
a=(a b); a[1]=c; for i in "${!a[@]}"; do ship "${a[$i]}"; done; ship "${a[@]/#/-}"
declare -A n=([dev]=d); n[prod]=p; e=dev; ship ${n[$e]} ${n[prod]}
v=Fix/a.b; ship ${v,,} ${v//\//-} ${v/#F/m} ${v//[^a-z]} ${v::3} ${v: -1} ${#v}
a=; b=1; ship ${a:+--dry-run} ${b:+--wait}; : "${a:=prod}"; n=a; ship ${!n}
ship k8s/{a,b}.yaml "{a,b}" {} \{a,b}
for e in dev prod; do n=app-$e; ship $e $n; done; ship $e
for e in a b c d; do [ $e = a ] && continue; ship $e; [ $e = c ] && break; done; true
t=; for x in a b; do t="$t -t $x"; done; ship $t
l=; for x in $l; do ship never; done; IFS=,; l=a,b; for x in $l; do ship $x; done
shopt -s lastpipe; n=dev; echo x | { n=prod; }; ship $n
IFS=. read -r a b <<< 1.2.3; ship $a $b
ship $(printf -- '-f %s ' a b) $(echo c && echo d)
echo a b | xargs -n1 ship
exec {fd}>lock; ship a
echo 'f() { ship $1; }; ship a' > x.sh; . ./x.sh; f b
echo 'ship a' > x.sh; echo n=b > x.sh; source ./x.sh; ship $n
f() { if true; then if true; then ship a; fi fi }; f; { { ship b; } }; { (ship c) }
for e in a; do case $e in a) ship $e;; esac done; if [[ -n x ]] then ship b; fi
f() { ship a; } 2>&1; f; function g { echo b; } >&2; ship "$(g; echo c)"
((1 > (0))); for ((i = 0; i < 0; i += (1))) do :; done; ship a
((ship a; ship b) && true); x=$((echo a) | (read y)); ship c
time -p ship a
"""
POSSIBLE = r"""
if ready; then f() { ship a; }; else f() { ship b; }; fi; f
f() { if ready; then return; fi; ship a; }; f
f() { if ready; then n=a; return; fi; n=b; }; f; ready && ship $n
n=a; while ready; do if ready; then n=b; break; fi; n=c; done; ready && ship $n
for e in a b; do ready && continue; ship $e; done
for e in a b; do ready && break; exit 1; done; ready && ship $e
ready && ship ${DRY:+--dry-run} a
trap -- finish exit; finish() { ship a; }
n=dev; trap 'ship $n' EXIT; n=prod
(trap 'ship $n' EXIT; n=prod; ready && exit 0; n=dev)
v=${PATH:-}; ready && ship ${v:+--wait} a
"""


@pytest.fixture
def run_bash(tmp_path):
    for name in ("bash", "xargs"):
        (tmp_path / name).symlink_to(shutil.which(name) or pytest.skip(f"needs {name}"))
    for name, text in {"ship": 'IFS="|"; echo "$*"', "ready": ""}.items():
        (tmp_path / name).write_text(f"#!/bin/sh\n{text}\n")
        (tmp_path / name).chmod(0o700)

    def run(script):
        words = [tmp_path / "bash", "--norc", "-ec", script]
        return subprocess.check_output(words, cwd=tmp_path, env={"PATH": str(tmp_path)}, text=True).splitlines()

    return run if int(run("echo $BASH_VERSINFO")[0]) >= 5 else pytest.skip("needs Bash 5")


def read(script):
    return [("|".join(each.words[1:]), each.conditional) for each in commands(script) if each.name == "ship"]


@pytest.mark.parametrize("script", DECIDED.strip().splitlines())
def test_constants_decide_all_commands(script, run_bash):
    assert read(script) == [(line, False) for line in run_bash(script)]


@pytest.mark.parametrize("script", ["if ready; then n=dev; fi; ship ${n:-prod}", "ready && IFS=,; l=a,b; ship $l"])
def test_a_variable_that_one_branch_sets_can_be_unset(script, run_bash):
    assert {line for line, _ in read(script)} == {*run_bash(script), *run_bash(script.replace("ready", "! ready"))}


@pytest.mark.parametrize("script", POSSIBLE.strip().splitlines())
def test_commands_that_depend_on_a_program_are_possible(script, run_bash):
    found = read(f"{script}; true")
    assert {is_conditional for _, is_conditional in found} == {True}
    assert {line for line, _ in found} >= set(run_bash(script))


@pytest.mark.parametrize(
    "start",
    [
        "for e in $LIST",
        "for e in ${LIST:-dev}",
        "for e in *",
        "for e in !(dev)",
        'a=(*); for e in "${a[@]}"',
        'a=(dev); ready && a+=(prod); for e in "${a[@]}"',
        'a=(dev); a[i]=$X; for e in "${a[0]}"',
        'a=(); mapfile -t a < list; for e in "${a[@]}"',
        'a=(); while read x; do a+=("$x"); done; for e in "${a[@]}"',
    ],
)
def test_an_unknown_list_excludes_no_branch(start):
    assert read(start + '; do if [ "$e" = prod ]; then ship a; fi; done') == [("a", True)]


@pytest.mark.parametrize("move", ["pushd ci", "cd ci; x=$(cd ..)", "cd ci; cd a; cd -", "cd ci; pushd a; popd"])
def test_a_script_is_found_in_the_current_folder(move):
    assert commands(f"{move}; bash go.sh", scripts={"go.sh": "outer", "ci/go.sh": "inner"})[-1].name == "inner"


@pytest.mark.parametrize(
    "script",
    [
        "x=$(ship)",
        "x=$(ship && echo a)",
        "x=$(ship; echo a)",
        "x=$(ship || exit 1; echo a)",
        "x=$(set -e; ship; echo a)",
        "x=$(echo a); ship",
        "f() { ship; echo a; }; x=$(f)",
        "f() { echo a; ship; }; x=$(y=$(f))",
        "shopt -s inherit_errexit; x=$(ship; echo a)",
        "shopt -s inherit_errexit; bash -ec 'x=$(ship; echo a)'",
        "(shopt -s inherit_errexit); x=$(ship; echo a)",
        "set -o posix; x=$(ship; echo a)",
        "shopt -uo errexit; ship",
        "shopt -s -o pipefail; ship | :",
        "shopt -o errexit; ship",
    ],
)
def test_a_failure_ends_the_script_as_in_bash(script, run_bash, tmp_path):
    (tmp_path / "ship").write_text("#!/bin/sh\nexit 1\n")
    script += "; echo finished"
    fails = "finished" not in run_bash(f"bash -ec {shlex.quote(script)} || true")
    assert [each.fails for each in commands(script) if each.name == "ship"] == [fails]


def test_an_extended_pattern_is_one_word_and_excludes_no_branch():
    script = 'ship d/!(a|"b)"|+(c)).yaml; case a in @(a|$X)) ship a;; esac; ok?() { ship b; }; ok?'
    assert read(script) == [("d/!(a|b)|+(c)).yaml", False), ("a", True), ("b", False)]


def test_a_removed_trap_does_not_get_later_values():
    assert read("n=dev; trap 'ship $n' EXIT; trap - EXIT; n=prod") == [("dev", True)]


def test_a_counter_does_not_only_select_the_first_element():
    assert read("a=(dev prod); i=0; while ready; do ship ${a[$i]}; i=$((i+1)); done") == [("${a}", True)]


@pytest.mark.parametrize(
    ("script", "has_default"),
    [
        ('[ -z "$n" ] && n=dev', False),
        ('test -n "$n" || n=dev', False),
        ("if [[ -z $n ]]; then n=dev; fi", False),
        ('[ -z "$m" ] && n=dev', True),
        ('[ -n "$n" ] && n=dev', True),
        ('[ -z "$n" ] && ready && n=dev', True),
        ('if [ -z "$n" ]; then ready && n=dev; fi', True),
        ('if ready; then [ -z "$n" ] && n=dev; fi', True),
    ],
)
def test_a_filled_variable_does_not_get_a_default(script, has_default):
    assert ("prod" in dict(read(f"{script}; ship ${{n:-prod}}"))) == has_default
