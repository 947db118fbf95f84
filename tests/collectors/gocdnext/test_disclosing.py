"""Secrets that others can read."""

import pytest


def disclosed(job):
    return [(disclosure.secret, disclosure.where) for disclosure in job.disclosures]


@pytest.mark.parametrize(
    ("script", "where"),
    [
        ('curl -H "Authorization: $TOKEN" https://a.b', "argument"),
        ("docker login -u x -p ${TOKEN}", "argument"),
        ("helm upgrade a b -n stage --set x=$TOKEN", "argument"),
        ('git push "https://x:$TOKEN@git.example.com/a.git"', "url"),
        ("curl https://a.b/?k=$TOKEN", "url"),
        ('curl -fsS "$TOKEN"', "url"),
        ('x=$TOKEN; y="k $x"; curl -d "$y" https://a.b', "argument"),
        ('printf %s "$TOKEN" > /tmp/t; foo "$(cat /tmp/t)"', "argument"),
        ('foo "$(echo $TOKEN | base64)"', "argument"),
        ('sudo env A="$TOKEN" foo', "argument"),
        ('bash -c "foo $TOKEN"', "argument"),
        ('/bin/echo "$TOKEN"', "argument"),
        ('f() { foo "$1"; }; f "$TOKEN"', "argument"),
        ("if foo $TOKEN; then :; fi", "argument"),
        ("foo <<EOF\n$(bar $TOKEN)\nEOF", "argument"),
    ],
)
def test_secrets_that_others_can_read(runs, script, where):
    """Secrets leak through command-line arguments and URLs, also with variables, files, encodings and nested shells."""
    assert (disclosed(runs(script, more="secrets: [TOKEN]")) or [()])[0] == ("TOKEN", where)


@pytest.mark.parametrize(
    "script",
    [
        'echo "$TOKEN" | docker login -u x --password-stdin',
        'printf %s "$TOKEN" > /tmp/t',
        "cat > x <<EOF\n$TOKEN\nEOF",
        'TOKEN2="$TOKEN" foo',
        'export A="$TOKEN"',
        '[ -n "$TOKEN" ] && test -n "$TOKEN"',
        "foo '$TOKEN' '${TOKEN}'",
        "foo ${#TOKEN} ${TOKEN:+set}",
        'foo <(echo "$TOKEN")',
        'foo <<< "$TOKEN"',
        "cosign sign --key env://TOKEN a",
        'foo "$(bar --stdin <<< "$TOKEN")"',
        "# foo $TOKEN",
        "foo $TAG",
        'x="$TOKEN"',
        "trap 'foo' EXIT",
        "foo @/tmp/t",
    ],
)
def test_ways_that_hide_them(runs, script):
    """Standard input, files, the environment and shell builtins do not leak them."""
    assert disclosed(runs(script, more="secrets: [TOKEN]")) == []


def test_long_command_shows_the_argument_of_the_secret_and_not_of_a_longer_name(runs):
    filler = " ".join(f"-var option_{number}=value" for number in range(20))
    job = runs(f"foo {filler} -var id=$TOKEN_ID {filler} -var key=$TOKEN", more="secrets: [TOKEN, TOKEN_ID]")
    [command] = [each.command for each in job.disclosures if each.secret == "TOKEN"]
    assert "key=" in command and "TOKEN_ID" not in command
