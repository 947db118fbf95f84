"""The arguments of a script select the branches of `case` and `if`."""

import pytest

from tests.readers.shell.commands import commands

CASE = "case {} in test|check) unit;; push*) upload;; *) usage;; esac"
ALL = ["unit", "upload", "usage"]


def programs(call, script):
    """Return the marked programs that a call of `./ci.sh` runs."""
    return [command for command in commands(call, scripts={"./ci.sh": script}) if command.name in ALL]


@pytest.mark.parametrize(
    ("call", "script", "expected"),
    [
        ("./ci.sh check", CASE.format("$1"), "unit"),
        ('bash ./ci.sh push-all "$TAG"', CASE.format('"$1"'), "upload"),
        ("./ci.sh test push", "shift; main() { " + CASE.format("$1") + '; }; main "$@"', "upload"),
        ("./ci.sh test", "if [[ $1 == p* ]]; then upload; elif [[ $1 == t* ]]; then unit; fi", "unit"),
        ("./ci.sh other", CASE.format("$1"), "usage"),
        ("./ci.sh", CASE.format('"${1:-test}"'), "unit"),
        ("./ci.sh test", "set -euo pipefail; ACTION=$1; shift; " + CASE.format("$ACTION"), "unit"),
        ("./ci.sh test", "log() { echo $1; }; log push; " + CASE.format("$1"), "unit"),
        ("./ci.sh test", "main() { " + CASE.format("$1") + '; }; main "$@"', "unit"),
        ("./ci.sh test", 'if [ "$1" = push ]; then upload; elif [[ $1 == "test" ]]; then unit; else usage; fi', "unit"),
        ("./ci.sh test", 'if test "$1" != test; then upload; else unit; fi', "unit"),
        ("./ci.sh test", 'if ! [ "$1" = test ]; then upload; fi; unit', "unit"),
        ("./ci.sh a b", 'if [[ ("$1" == "a" && "$2" == "b") || $1 == c ]]; then upload; else unit; fi', "upload"),
        ("./ci.sh a b", "if [[ $1 == a&&$2 == b ]]; then upload; else unit; fi", "upload"),
        ("./ci.sh a b", "if [[ !($1 == b||$2 == a) ]]; then upload; else unit; fi", "upload"),
        ("./ci.sh a b", "if [[ ($1 == b) || ($2 =~ ^(a|c)$ ) ]]; then upload; else unit; fi", "unit"),
    ],
)
def test_only_the_selected_branch_runs_and_it_always_runs(call, script, expected):
    assert [(command.name, command.conditional) for command in programs(call, script)] == [(expected, False)]


@pytest.mark.parametrize(
    ("call", "script"),
    [
        ('./ci.sh "$MODE"', CASE.format("$1")),
        ("./ci.sh ${{ inputs.mode }}", CASE.format("$1")),
        ("./ci.sh ${FLAGS:-} test", CASE.format("$1")),
        ("./ci.sh ${FLAGS:-}", CASE.format("${1:-test}")),
        ("if a; then MODE=test; fi; ./ci.sh $MODE", CASE.format("$1")),
        ("./ci.sh test", CASE.format("${MODE:-$1}")),
        ("./ci.sh test", "set -- $(a); " + CASE.format("$1")),
        ("./ci.sh test", "for a in b; do set -- $(a); done; " + CASE.format("$1")),
        ("./ci.sh test", "if a; then MODE=$1; fi; " + CASE.format("$MODE")),
        ("./ci.sh test", "MODE=$1; end() { " + CASE.format("$MODE") + "; }; trap end EXIT; MODE=push"),
        ("./ci.sh test", "(MODE=$1); " + CASE.format("$MODE")),
        ("./ci.sh test", "MODE=$1; read MODE; " + CASE.format("$MODE")),
        ("./ci.sh test", 'MODE=$1; . "$SETTINGS"; ' + CASE.format("$MODE")),
        ("./ci.sh test", "MODE=$1; while a; do " + CASE.format("$MODE") + "; MODE=push; done"),
        ("./ci.sh test", "sh -c '" + CASE.format("$1") + "' sh $MODE"),
        ("./ci.sh test", "case $1 in test) unit;& push) upload;; *) usage;; esac"),
        ("./ci.sh test", "case $1 in $OTHER) upload;; $THIRD) unit;; *) usage;; esac"),
        ("./ci.sh test", 'if [ "$1" = push ] || a; then upload; elif [[ $1 == @(t*) ]]; then unit; else usage; fi'),
    ],
)
def test_all_branches_remain_possible_if_the_value_can_differ(call, script):
    assert sorted(command.name for command in programs(call, script) if command.conditional) == ALL


def test_each_handler_of_a_tested_command_is_recorded_once():
    found = commands("status=$(probe)\n" + 'if [ "$status" = ok ]; then undo; else undo; fi\n' * 50)
    assert len(found[0].on_failure) == 100
