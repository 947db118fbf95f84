"""A request is a smoke test if the script checks its response, whatever happens to its exit code."""

import pytest

CODE = 'S=$(curl -s -o /dev/null -w "%{http_code}" https://shop.example/health || echo 000)'
BODY = "B=$(curl -s https://shop.example/version || true)"
FAIL_LAST = 'if [ "$i" = "$N" ]; then exit 1; fi'


@pytest.mark.parametrize(
    "script",
    [
        CODE + '; if [ "$S" != 200 ]; then exit 1; fi',
        CODE + '; if [ "$S" != 200 ] && [ "$S" != 301 ]; then exit 1; fi',
        CODE + '; if [ "$S" -lt 200 ] || [ "$S" -ge 400 ]; then exit 1; fi',
        CODE + '; case "$S" in 200|301) echo ok;; *) exit 1;; esac',
        CODE + '; if [ "$S" != 200 ]; then BAD=1; fi; if [ "$BAD" = 1 ]; then exit 1; fi',
        f'N=9; for i in $(seq 1 $N); do {CODE}; if [ "$S" = 200 ]; then break; fi; {FAIL_LAST}; done',
        f'for i in 1 2; do {CODE}; [ "$S" = 200 ] && exit 0; done; exit 1',
        f'for i in 1 2; do {CODE}; if [ "$S" = 200 ]; then OK=1; break; fi; done; [ "$OK" = 1 ]',
        f'while [ $i -lt 5 ]; do {CODE}; if [ "$S" = 200 ]; then exit 0; fi; done; exit 1',
        f'while true; do {CODE}; if [ "$S" = 200 ]; then break; fi; {FAIL_LAST}; done',
        BODY + '; echo "$B" | grep -q ok || exit 1',
        BODY + '; jq -e .ok <<< "$B"',
        BODY + '; V=$(echo "$B" | jq -r .version); [ "$V" = "$GITHUB_SHA" ]',
    ],
)
def test_a_checked_response_can_fail_the_job(actions, script):
    assert [probe.fails for probe in actions(script).probes] == [True]


@pytest.mark.parametrize(
    "script",
    [
        CODE + '; if [ "$S" != 200 ]; then echo bad; fi',
        CODE + '; if [ "$S" = 500 ]; then exit 1; fi',
        CODE + '; [ "$S" != 500 ]',
        CODE + '; S=200; [ "$S" = 200 ]',
        CODE + '; [ "$OTHER" = 200 ]',
        CODE + '; if [ -n "$STRICT" ]; then [ "$S" = 200 ]; fi',
        CODE + '; case "$S" in 500) exit 1;; esac',
        f'trap "exit 0" EXIT; {CODE}; [ "$S" = 200 ]',
        f'for i in 1 2; do {CODE}; if [ "$S" = 200 ]; then break; fi; done',
        f'while true; do {CODE}; if [ "$S" = 200 ]; then break; fi; if [ $i = 5 ]; then break; fi; done',
        CODE + '; if [ "$S" != 200 ] && [ "$STRICT" = true ]; then exit 1; fi',
        CODE + '; [[ "$S" = 200 || "$S" = 000 ]]',
        CODE + '; case "$S" in 200) ;; 000|5*) echo warn;; *) exit 1;; esac',
        f'trap "exit 0" EXIT; {CODE}; case "$S" in 200|301) ;; *) exit 1;; esac',
        f'if [ -n "$URL" ]; then {CODE}; else S=200; fi; [ "$S" = 200 ]',
        'S=$(curl -sf https://shop.example || echo ok); [ "$S" = ok ]',
        "while true; do if curl -sf https://shop.example; then break; fi; if [ $i = 5 ]; then exit; fi; done",
        BODY + '; if echo "$B" | grep -q error; then exit 1; fi',
    ],
)
def test_a_response_without_an_effective_check_cannot_fail_the_job(actions, script):
    assert not any(probe.fails for probe in actions(script).probes)
