"""Add the paths of readers if a private repository sends secrets or write tokens to the runs of forks.

A fork can add its own workflow, so no file has to run for pull requests. If each run needs an approval, there is no
new path: the person who approves can do the same on a branch.
"""

from msgspec.structs import replace

from auditor.analysis.people.permissions import Branch, Fix, Job, JobInput
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.inputs import outsiders
from auditor.collect.resolve.services.repository import Repository
from auditor.collect.resolve.services.service_paths import ServicePaths
from auditor.model.facts.settings import ForkCredential
from auditor.model.setting_change import GithubSetting


def find_entry(repository: Repository, credential: ForkCredential) -> JobInput | None:
    """Return how each reader gets a credential, None if the settings do not show this."""
    setting = repository.settings.find_setting("forks")[0]
    if setting is None or setting.value != "run" or credential not in (setting.sends or ()):
        return None
    text = f"Under Settings > Actions > General, stop sending {credential} to the workflows of fork pull requests."
    change = GithubSetting(type="private_forks", repository=repository.branches.repository, values=(credential,))
    entry = JobInput(
        name=f"the {credential} that forks receive",
        action="open{s} a pull request from a fork with a new workflow",
        actor="outsider",
        fix=Fix(control="", text=text, at=setting.at, settings=(change,)),
        entered=setting.at,
        at=setting.at,
    )
    return entry if outsiders.accepts_forks(repository) else None


def add_fork_path(
    paths: ServicePaths, job: Job, repository: Repository, credential: ForkCredential, *, is_proven: bool
) -> None:
    """Add the path of readers to a credential that any branch can use. Without `is_proven`, an environment or trust
    policy may reject pull requests."""
    if (entry := find_entry(repository, credential)) is None:
        return
    reason = f"The runs of forks receive {credential}, so every reader may get the credentials of a production job."
    topic = ask("forks", credential, of=repository.name, hidden=True)
    unread = () if is_proven else doubt(reason, entry.fix.text, entry.at, topic=topic)
    fork = Branch(name="a fork", type="branches", writers=outsiders.find_group(repository), at=entry.at)
    paths.add(replace(job, source=fork, input=entry, unread=(*job.unread, *unread)))
