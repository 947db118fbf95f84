"""Work out who signs each image after step 1."""

import re
from collections import Counter
from collections.abc import Iterator, Sequence
from pathlib import Path

from msgspec import Struct

from auditor.collect.starter.step import BUILDER, PUBLIC_KEY, Unsupported
from auditor.collect.starter.team import GITHUB, Image, Team
from auditor.errors import UsageError
from auditor.model.facts.pipelines import Start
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
    """The IDs in the provenance. For workflows, they are also the subjects. A final `*` is any text."""
    key: str = ""
    """The public key, "" for workflows."""
    key_file: Path | None = None

    @property
    def identity(self) -> str:
        """The subject of the certificates, or an anchored regular expression for several."""
        if len(self.builders) == 1 and not self.builders[0].endswith("*"):
            return self.builders[0]
        patterns = [each.replace(".", r"\.").replace("*", ".+") for each in self.builders]
        return f"^{patterns[0]}$" if len(patterns) == 1 else f"^({'|'.join(patterns)})$"


def find_signers(team: Team, images: Sequence[Image]) -> list[Signer]:
    """Return the signers. Images with the same repository and builders share one. Raises UsageError."""
    groups: dict[tuple[str, tuple[str, ...], bool], list[Image]] = {}
    for same in group_by(images, lambda image: image.name).values():
        if len({(each.repository, each.job.product) for each in same}) > 1:
            raise Unsupported(f"Pipelines of several repositories or CI systems release `{same[0].name}`.")
        is_keyless = same[0].job.product == GITHUB
        ids = {it for each in same for it in _list_subjects(team, each)} if is_keyless else {find_builder(team)}
        groups.setdefault((same[0].repository, tuple(sorted(ids)), is_keyless), []).append(same[0])
    uses = Counter(_to_label(repository) for repository, _, _ in groups)
    signers = []
    for (repository, builders, is_keyless), group in groups.items():
        name = _to_label(repository if uses[_to_label(repository)] == 1 else group[0].name)
        key_file, key = (None, "") if is_keyless else _read_key(team)
        names = tuple(sorted(each.name for each in group))
        signers.append(
            Signer(name=name, repository=repository, images=names, builders=builders, key=key, key_file=key_file)
        )
    return signers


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


def _list_subjects(team: Team, image: Image) -> Iterator[str]:
    """Yield the workflow of an image with each ref for which it releases."""
    repository = team.evidence.repository.get(image.repository)
    if repository is None or not repository.remote:
        hint = "Add the remote: `git remote add origin https://github.com/OWNER/NAME`."
        raise UsageError(f"The signer of `{image.name}` is unknown, because its repository has no remote.", hint)
    if not repository.remote.startswith("github.com/"):
        raise Unsupported("The starter signs without a key, which the public Sigstore supports only for github.com.")
    workflow = f"https://{repository.remote}/.github/workflows/{team.locate(image.job.at).name}"
    starts = [each for each in team.evidence.pipeline[image.job.pipeline].starts or () if each.cause != "pull_request"]
    # Anyone with write access can start a manual run for their own branch, so only the default branch is trusted.
    refs = {ref for start in starts for ref in _list_refs(start, repository.default_branch or "main")}
    for ref in refs or {f"refs/heads/{repository.default_branch or 'main'}"}:
        if not re.fullmatch(r"[\w./:@-]+\*?", subject := f"{workflow}@{ref}", re.ASCII):
            raise Unsupported(f"The starter cannot write the signer `{subject}`, because it has special characters.")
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
        ref = folder + re.sub(r"(?:.?[?+]|[*\[]).*", "*", pattern, count=1)
        if ref == "refs/heads/*":
            reason = f"For the branch filter `{pattern}`, the policy would trust every branch."
            raise Unsupported(reason, "Begin the names of your release branches with a fixed text, such as `release/`.")
        yield ref
