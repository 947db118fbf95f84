"""Work out who signs each image after step 1."""

import hashlib
import re
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

from msgspec import Struct
from msgspec.structs import replace

from auditor.collect.starter.images import Image
from auditor.collect.starter.step import BUILDER, PUBLIC_KEY, Step, Unsupported
from auditor.collect.starter.team import GITHUB, Team
from auditor.errors import UsageError
from auditor.model.facts.pipelines import Start
from auditor.model.place import At
from auditor.model.record import group_by
from auditor.readers.text.encoding import decode_text
from auditor.readers.text.files import Unreadable, read

ISSUER = "https://token.actions.githubusercontent.com"
KEY_FILE = "keys/cosign.pub"
_PEM = r"-----BEGIN PUBLIC KEY-----\n(?:[A-Za-z0-9+/=]+\n)+-----END PUBLIC KEY-----"


class Signer(Struct, frozen=True, kw_only=True):
    """The signer of some images: workflows of one repository, or a key."""

    name: str
    repository: str
    images: tuple[str, ...]
    builders: tuple[str, ...]
    """The IDs in the provenance. For workflows, those that start the runs. A final `*` is any text."""
    subjects: tuple[str, ...] = ()
    """The workflows that contain the signing jobs, in the same form."""
    key: str = ""
    """The public key, "" for workflows."""
    key_file: Path | None = None

    @property
    def identity(self) -> str:
        """The subject of the certificates, or an anchored regular expression for several."""
        if len(self.subjects) == 1 and not self.subjects[0].endswith("*"):
            return self.subjects[0]
        patterns = [each.replace(".", r"\.").replace("*", ".+") for each in self.subjects]
        return f"^{patterns[0]}$" if len(patterns) == 1 else f"^({'|'.join(patterns)})$"


def find_signers(step: Step, team: Team, images: Sequence[Image]) -> list[Signer]:
    """Return the signers, with unique names. Images with the same repository and workflows share one. Raises UsageError."""
    groups: dict[Signer, list[Image]] = {}
    for same in group_by(images, lambda image: image.name).values():
        groups.setdefault(_describe_signer(step, team, same), []).append(same[0])
    uses, signers = Counter(signer.name for signer in groups), dict[str, Signer]()
    for signer, group in groups.items():
        names = tuple(sorted(each.name for each in group))
        name = signer.name if uses[signer.name] == 1 else _to_label(group[0].short_name)
        if name in signers or (uses[name] == 1 and name != signer.name):
            name += "-" + hashlib.sha256(names[0].encode()).hexdigest()[:6]
        signers[name] = replace(signer, name=name, images=names)
    return list(signers.values())


def _describe_signer(step: Step, team: Team, pushes: Sequence[Image]) -> Signer:
    """Return the signer of one image, with the name of its repository."""
    signer = Signer(name=_to_label(pushes[0].repository), repository=pushes[0].repository, images=(), builders=())
    if pushes[0].job.product != GITHUB:
        builder, (key_file, key) = find_builder(team), _read_key(team)
        return replace(signer, builders=(builder,), key=key, key_file=key_file)
    builders, subjects = set[str](), set[str]()
    for image in pushes:
        starting = team.evidence.pipeline[image.job.pipeline].at
        builders.update(_list_workflows(step, team, image, starting))
        subjects.update(_list_workflows(step, team, image, starting if image.job.isolated else image.job.at))
    return replace(signer, builders=tuple(sorted(builders)), subjects=tuple(sorted(subjects)))


def find_builder(team: Team) -> str:
    """Return the ID of gocdnext's builder."""
    declared = [each for each in team.evidence.scope.builders if "/.github/workflows/" not in each]
    is_clear = len(declared) == 1 and re.fullmatch(BUILDER.pattern, declared[0], re.ASCII)
    return team.ask(BUILDER._replace(default=declared[0]) if is_clear else BUILDER)


def _to_label(name: str) -> str:
    """Return the last part of a name, as a name for Kubernetes."""
    return re.sub(r"[^a-z0-9]+", "-", name.rpartition("/")[2].lower())[:50].strip("-") or "release"


def _read_key(team: Team) -> tuple[Path | None, str]:
    """Return the file and the text of the public key. Raises UsageError for anything else, such as the private key."""
    declared = [str(team.root / each.public_key) for each in team.evidence.scope.signers if each.public_key]
    answer = team.ask(PUBLIC_KEY._replace(default=declared[0]) if len(declared) == 1 else PUBLIC_KEY)
    if not answer:  # the command reports all missing options together
        return None, ""
    path = Path(answer).expanduser().absolute()
    hint = "Run `cosign generate-key-pair`, and name the file cosign.pub."
    try:
        data = read(path, root=path.resolve().parent, limit=64 * 1024)
    except Unreadable as error:
        raise UsageError(f"--public-key {answer}: {error.reason}", hint) from None
    text = "\n".join(line.strip() for line in decode_text(data).text.strip().splitlines())
    if not re.fullmatch(_PEM, text):
        raise UsageError(f"--public-key {answer}: the file does not contain exactly one public key.", hint)
    return path, text


def _list_workflows(step: Step, team: Team, image: Image, at: At) -> Iterator[str]:
    """Yield the workflow that contains a location, with each ref for which an image is released."""
    repository = team.evidence.repository.get(image.repository)
    if repository is None or not repository.remote:
        hint = "Add the remote: `git remote add origin https://github.com/OWNER/NAME`."
        raise UsageError(f"The signer of `{image.name}` is unknown, because its repository has no remote.", hint)
    if not repository.remote.startswith("github.com/"):
        reason = "The starter signs without a key, which the public Sigstore supports only for github.com."
        raise Unsupported(
            reason, "For a repository there, run `git remote set-url origin https://github.com/OWNER/NAME`."
        )
    workflow = f"https://{repository.remote}/.github/workflows/{team.locate(at).name}"
    starts = [each for each in team.evidence.pipeline[image.job.pipeline].starts or () if each.cause != "pull_request"]
    # Anyone with write access can start a manual run for their own branch, so only the default branch is trusted.
    refs = {ref for start in starts for ref in _list_refs(start, repository.default_branch or "main")}
    if "refs/heads/*" in refs:
        step.note("The policy ignores branch filters that begin with a pattern, because it would trust every branch.")
    for ref in refs - {"refs/heads/*"} or {f"refs/heads/{repository.default_branch or 'main'}"}:
        if not re.fullmatch(r"[\w./:@-]+\*?", subject := f"{workflow}@{ref}", re.ASCII):
            hint = "Rename the workflow with `git mv`, or change its filter under `on`."
            raise Unsupported(
                f"The starter cannot write the signer `{subject}`, because it has special characters.", hint
            )
        yield subject


def _list_refs(start: Start, default_branch: str) -> Iterator[str]:
    """Yield the refs of the runs that an event starts. A filter is cut at its first special character."""
    if start.cause == "tag" or start.event == "release":
        folder, patterns = "refs/tags/", start.tags or ["*"]
    elif start.event == "push":
        folder, patterns = "refs/heads/", [each for each in start.branches if each.strip("*")] or [default_branch]
    else:
        folder, patterns = "refs/heads/", [default_branch]
    for pattern in (each for each in patterns if not each.startswith("!")):
        yield folder + re.sub(r"(?:.?[?+]|[*\[]).*", "*", pattern, count=1)
