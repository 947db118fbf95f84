"""Find the commits that a deployment brought to production."""

from datetime import timedelta

from auditor.collectors.gocdnext.server.deployments.finding import PastDeployment
from auditor.collectors.gocdnext.server.deployments.staging import Staging
from auditor.collectors.gocdnext.server.missing import Missing
from auditor.collectors.gocdnext.server.repository import Repository
from auditor.readers.git.history import AuthoredCommit
from auditor.readers.text.files import Unreadable

FIRST_DEPLOYMENT = timedelta(days=90)
"""If no earlier deployment is known, the commits of this time before a deployment count as deployed by it."""


def previous_of_pipeline(deployment: PastDeployment) -> PastDeployment | None:
    """Return the last successful deployment of the same pipeline to the environment. Raises Missing."""
    pipeline, previous = deployment.context().run.pipeline_name, deployment.previous
    while previous is not None and previous.run_id and previous.context().run.pipeline_name != pipeline:
        previous = previous.previous
    return previous


def deployed_commits(
    deployment: PastDeployment, previous: PastDeployment | None, staging: Staging, repository: Repository
) -> list[AuthoredCommit]:
    """Return the commits of the run and of its release that a previous deployment lacked. Raises Missing."""
    history = repository.history()
    release = staging.release_of(deployment)
    newest = dict.fromkeys([deployment.context().commit, *([release.commit] if release is not None else [])])
    try:
        if previous is None or not previous.run_id:
            since = deployment.when - FIRST_DEPLOYMENT
            commits = [entry for commit in newest for entry in history.between(commit, since=since)]
        else:
            before = previous.context().commit
            earlier_release = staging.release_of(previous)
            if release is not None and release is earlier_release:
                return history.between(deployment.context().commit, [before])
            commits = [entry for commit in newest for entry in history.between(commit, [before])]
            if release is not None and earlier_release is not None:
                # Commits between the previous release and its deployment are first built by this release.
                built = history.between(release.commit, [earlier_release.commit])
                known = {entry.id for entry in commits}
                late = [entry for entry in built if entry.id not in known]
                commits += [entry for entry in late if not history.changes_only(entry.id, repository.config_path)]
    except Unreadable as error:
        raise Missing.in_git("The deployed commits", error) from None
    return list({entry.id: entry for entry in commits}.values())
