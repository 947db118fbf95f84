"""The reasons why the origin of an input is unknown. Fingerprints cover their names, so a name must not change."""

import re

_REASONS = {
    "computed-program": "The script computes the path of a program, and it is unknown whether this value can select one.",
    "shifted": "A loop shifts the arguments of the script, and it is unknown which variable receives this value.",
    "moved": "The script changes the value, and it is unknown where the result contains it.",
    "unevaluated-script": "The script was not evaluated.",
    "unread-file": "`{}` could not be read.",
    "program-output": "It is unknown whether the output of `{}` contains it.",
    "selecting-program": "`{}` selects it, and has no description under `tools` in auditor.yaml.",
    "digest": "The files do not show where its digest comes from.",
    "address": "The files do not contain its address.",
    "submodules": "`git submodule update --remote` uses the newest commit of each submodule.",
    "unlisted-command": "This command is not known to fetch only reviewed code.",
    "merge-base": "It is unknown whether `git merge-base` rejects unmerged code before this code runs.",
    "commit": "The files do not show which commit is checked out.",
    "patch": "The repository does not contain the patch that the job applies.",
    "repository": "The files do not contain the name of its repository.",
    "unread-workflow": "The called workflow was not read.",
    "unread-action": "The action `{}` was not read, and it can run its input `{}`.",
    "action-outputs": "It is unknown whether the outputs of `{}` contain it.",
    "script-command": "The script can run it as a command.",
    "script-environment": "The script can write it to `GITHUB_ENV`.",
    "script-outputs": "It is unknown whether the outputs of the script contain it.",
    "levels": "It has too many levels.",
    "run": "The files do not show which run it comes from.",
    "fork-run": "The search also finds the pull requests of forks whose branch has the same name.",
    "kustomization": "A kustomization may change it.",
    "chart-values": "Some values of its chart are not read.",
    "generated": "A generator or variable sets it.",
    "pull-request-generator": "The generator deploys open pull requests.",
    "unread-generator": "The repositories and branches of this generator are not read.",
    "template-patch": "It sets the sources of the Applications.",
    "missing-object": "No file contains this {}.",
    "variable-ref": "A variable sets its ref.",
    "unread-writers": "The writers of a {} are not read.",
    "signer": "Its signature is not limited to one branch.",
    "neighbors": "More than {} sources for other namespaces can deploy to production.",
    "variable-version": "A variable sets its version.",
    "no-repository": "Its address is not that of a Git repository.",
}


def explain_input(cause: str, *values: object) -> str:
    """Return `source` for an input of unknown origin."""
    return _REASONS[cause].format(*values)


def identify_reason(source: str) -> str:
    """Return the cause and the values that `explain_input` has received. Any other text is returned unchanged."""
    for cause, reason in _REASONS.items():
        parts = reason.split("{}")
        if not source.startswith(parts[0]):  # building the pattern takes much longer
            continue
        if match := re.fullmatch("(.*)".join(map(re.escape, parts)), source, re.DOTALL):
            return " ".join([cause, *match.groups()])
    return source
