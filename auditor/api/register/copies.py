"""Copy the register of changes to another run store, so that a change of the store loses no readings."""

import shlex
from collections.abc import Sequence
from pathlib import Path

import msgspec

from auditor.api.runtime import Runtime
from auditor.api.store.default_place import default_place
from auditor.errors import StoreError, UsageError
from auditor.evidence.chunks import hash_content
from auditor.model.readings import Reading, StoredReading
from auditor.model.record import ORGANIZATION
from auditor.readers.http.response_store import ResponseStore, UsedResponse
from auditor.readers.text.files import git_root
from auditor.runs.register import has_register, load_readings
from auditor.runs.register.storing import ReadingWriter, load_records
from auditor.runs.store import Store
from auditor.runs.store.answers import read_responses
from auditor.runs.store.contents import REGISTER
from auditor.runs.store.objects import BUCKETS
from auditor.words import shorten_list


def copy_from(place: str, target: Store, owner: str, runtime: Runtime) -> None:
    """Copy the register of the store that `--copy-from` names. Raises UsageError and StoreError."""
    if runtime.offline and place.startswith(BUCKETS):
        raise UsageError("A run store in a bucket cannot be read with --offline.", "Remove --offline.")
    source = Store(place)
    if not has_register(source):
        raise UsageError(f"--copy-from {place}: there is no register of changes", "Check the location.")
    if not _copy(source, target, owner, runtime):
        runtime.note(f"{target.objects.name} already contains all changes in {source.objects.name}.")


def copy_default_register(root: Path, target: Store, owner: str, runtime: Runtime) -> None:
    """Copy what was read in the folder `root` while no store was configured. Errors are warnings."""
    if runtime.is_replay:
        return
    for place in dict.fromkeys(default_place(folder) for folder in (root, git_root(root) or root)):
        try:
            source = Store(place) if Path(place).is_dir() else None
            # with another name, the changes may belong to another configuration in the same folder
            if source is not None and (owner == ORGANIZATION or source.organization.lower() == owner.lower()):
                _copy(source, target, owner, runtime)
        except StoreError as error:
            runtime.warn(f"The earlier register of changes was not copied: {error}", error.hint)


def suggest_other_registers(root: Path, readings: Sequence[Reading], runtime: Runtime) -> None:
    """Report the default stores that have earlier readings of the same repositories, such as that of another clone."""
    started: dict[str, str] = {}
    for reading in readings:
        started[reading.repository] = min(started.get(reading.repository, reading.read_at), reading.read_at)
    for folder in sorted(Path(default_place(root)).parent.glob("*")):
        try:
            others = [record.reading for record in load_records(Store(str(folder)))]
        except StoreError:
            continue  # the store of another folder must not stop this command
        if dates := [other.read_at[:10] for other in others if other.read_at < started.get(other.repository, "")]:
            runtime.note(
                f"Another store has changes that were read earlier, on {min(dates)}. To add them to this register, run "
                f"`auditor changes --copy-from {shlex.quote(str(folder))}`."
            )


def _copy(source: Store, target: Store, owner: str, runtime: Runtime) -> bool:
    """Append the readings that `target` lacks, with their responses. Return whether there were any."""
    known = {_identify(reading) for reading in load_readings(target)}
    stored = zip(load_readings(source), load_records(source), strict=False)  # another command can add a record
    missing = [(reading, record) for reading, record in stored if _identify(reading) not in known]
    if not missing:
        return False
    target.claim(owner)
    writer = ReadingWriter(target)
    for reading, record in missing:
        writer.add(reading, _load_responses(source, record, runtime))
    repositories = shorten_list(sorted({reading.repository for reading, _ in missing}), 4)
    runtime.note(f"Copied the changes of {repositories} from {source.objects.name} to {target.objects.name}.")
    return True


def _identify(reading: Reading) -> str:
    return hash_content(msgspec.json.encode(reading, order="sorted"))


def _load_responses(store: Store, record: StoredReading, runtime: Runtime) -> ResponseStore | None:
    """Return the API responses that prove a reading."""
    if not record.answers:
        return None
    index = msgspec.json.decode(store.content(REGISTER, record.answers), type=dict[str, str])
    used = {
        response.request: UsedResponse(
            response.request, response.status, response.headers, response.sha256, response.body
        )
        for group in store.contents(REGISTER, index.values())
        for response in read_responses(group, lambda names: store.contents(REGISTER, names))
    }
    return msgspec.structs.replace(runtime.responses, used=used)
