"""Find rollbacks on servers, and those that may leave the broken version in production."""

import re
from collections.abc import Collection, Iterable, Iterator

from msgspec import UNSET
from msgspec.structs import replace

from auditor.analysis.steps.context import Actions, Clues
from auditor.analysis.tools.hooks.ssh import server_effects as effects
from auditor.model.facts.actions import Touch
from auditor.model.place import At

_COPIES = frozenset({"cp", "rsync", "scp", "sync"})
_DRY_RUN = frozenset({"--dry-run", "--dryrun", "-n"})
_FIXED_HOST = re.compile(r"[\w.-]+|\$\{\{ (?:secrets|vars)\.\w+ \}\}")


def mark_doubtful_rollbacks(jobs: Collection[Actions]) -> None:
    """Mark the rollbacks of smoke tests as doubtful if each runs on another server or selects no earlier version."""
    touches = [(touch, job.clues.get(touch.at)) for job in jobs for touch in job.touches]
    rollbacks = {touch.at: clues for touch, clues in touches if touch.verb == "rollback"}
    others = [(touch.verb, clues) for touch, clues in touches if clues and touch.verb != "rollback"]
    is_saved = bool(rollbacks) and effects.saves_version([c for _, clues in others for c in clues.server_commands])
    hosts = {host for verb, clues in others if verb == "deploy" and clues.hosts for host in clues.hosts[0]}
    are_fixed = bool(hosts) and all(map(_FIXED_HOST.fullmatch, hosts))
    for clues in rollbacks.values():
        if clues is None or not (clues.hosts and (commands := clues.server_commands)):
            return
        targets = clues.hosts[-1]  # one line can contain the deployment and its rollback
        is_elsewhere = are_fixed and hosts.isdisjoint(targets) and all(map(_FIXED_HOST.fullmatch, targets))
        restores = effects.restores_version(commands) or (is_saved and effects.selects_by_variable(commands))
        restores = restores or clues.restores_backup
        if restores and not is_elsewhere:
            return
    for job in jobs if rollbacks else ():
        job.smokes = [
            replace(each, rolls_back=False, may_roll_back=True) if each.rolls_back else each for each in job.smokes
        ]


def mark_unsaved_rollbacks(jobs: Collection[Actions]) -> None:
    """Mark rollbacks as doubtful if they select a name such as `prev`, under which no command saves a version."""
    steps = [(clues, clues.server_commands + clues.local_script) for job in jobs for clues in job.clues.values()]
    commands = list(dict.fromkeys(each for clues, script in steps if not clues.handles_failure for each in script))
    handlers = {handler for each in commands for handler in each.on_failure}
    saved = effects.list_saved_names([each for each in commands if each not in handlers])
    tests = {each.at for each in commands if effects.restores_by_name(each.on_failure, each, saved)}
    rollbacks = [job.clues.get(each.at) for job in jobs for each in job.touches if each.verb == "rollback"]
    later = [each for clues, script in steps if clues.handles_failure for each in script]
    later += [each for clues in rollbacks if clues for each in clues.server_commands]
    is_unsaved = effects.restores_by_name(later, None, saved)
    for job in jobs:
        for index, smoke in enumerate(job.smokes):
            if smoke.rolls_back and (is_unsaved or smoke.at in tests):
                job.smokes[index] = replace(smoke, rolls_back=False, may_roll_back=True)


def convert_local_rollback(actions: Actions, first: int, probes: Iterable[int]) -> None:
    """Treat a step that changes a self-hosted runner again after a failure as a rollback. `first`: the position of its
    first local change. `probes`: the positions of the requests whose failure starts the step."""
    earlier, own = actions.local_changes[:first], actions.local_changes[first:]
    if any(each.command == "docker" for each in own) != any(each.command == "docker" for each in earlier):
        return
    del actions.local_changes[first:]
    if any(touch.verb in {"change", "deploy"} for touch in actions.touches):  # the runner is not the server
        return
    restores = effects.restores_version(actions.clues[own[-1].at].local_script)
    for index in probes:
        if not (probe := actions.probes[index]).rolls_back:
            actions.probes[index] = replace(probe, rolls_back=restores, may_roll_back=UNSET if restores else True)


def convert_trap_rollback(actions: Actions, first: int, handled: Collection[At]) -> None:
    """Treat a deployment in an `ERR` trap as a rollback if it may restore the previous images. `first`: the
    position of its first change. `handled`: the locations of the commands whose failure starts the trap."""
    deployments = [each for each in actions.touches[:first] if each.verb == "deploy"]
    for index, touch in enumerate(actions.touches[first:], first):
        if touch.verb == "deploy" and _may_restore_images(touch, deployments):
            actions.touches[index] = replace(touch, verb="rollback", images=[])
            actions.probes[:] = [
                replace(each, may_roll_back=True) if each.at in handled and not each.rolls_back else each
                for each in actions.probes
            ]


def _may_restore_images(touch: Touch, deployments: list[Touch]) -> bool:
    """Return whether a change sets other images, which it reads from variables, in the target of a deployment."""
    targets = [(each.tool, each.cluster, each.namespace) for each in deployments]
    deployed = {image.trace.text for each in deployments for image in each.images}
    is_saved = all("$" in image.trace.text and image.trace.text not in deployed for image in touch.images)
    return bool(touch.images) and is_saved and (touch.tool, touch.cluster, touch.namespace) in targets


def convert_restored_backup(actions: Actions, first: int) -> None:
    """Treat a copy after a failure as a rollback if it reverses a backup, and the job only copies files. `first`: the
    position of the first change of the step."""
    steps = [actions.clues.get(touch.at) or Clues() for touch in actions.touches]
    if not all(map(_only_copies, steps[:first])):  # a service also needs a restart
        return
    saved, overwritten = dict[str, str](), set[str]()
    for source, target in (copy for clues in steps[:first] for copy in _list_copies(clues)):
        if source not in overwritten:
            saved[target] = source
        overwritten.add(target)
    for index, clues in enumerate(steps[first:], first):
        if any(saved.get(source) == target and target in overwritten for source, target in _list_copies(clues)):
            clues.restores_backup = True
            actions.touches[index] = replace(actions.touches[index], verb="rollback", images=[])


def _only_copies(clues: Clues) -> bool:
    """Return whether a step only replaces files, or removes them from the cache of a CDN."""
    if clues.server_commands:
        return all(map(effects.only_writes_files, clues.server_commands))
    return "create-invalidation" in clues.arguments or any(_list_copies(clues))


def _list_copies(clues: Clues) -> Iterator[tuple[str, str]]:
    """Yield the source and the target of each copy, as `HOST:PATH` or as the address of a bucket."""
    server = f"{' '.join(sorted(clues.hosts[0]))}:" if clues.server_commands and clues.hosts else ""
    for words in [each.words for each in clues.server_commands] or [clues.arguments]:
        if _COPIES.isdisjoint(words[:3]) or not _DRY_RUN.isdisjoint(words):
            continue
        paths = [server + word.rpartition("@")[2].rstrip("/.") for word in words[1:] if not word.startswith("-")]
        last = max((index for index, path in enumerate(paths) if ":" in path), default=0)  # values of options follow
        if last:
            yield paths[last - 1], paths[last]
