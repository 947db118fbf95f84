"""Find the production jobs that may exchange their OIDC token for a key in a way that is not evaluated.

An environment protects only its own secrets. Another system, such as Vault, decides by itself which runs it accepts.
"""

from collections.abc import Iterator

from auditor.analysis.reconciliation.shapes.people import reads_with_role
from auditor.analysis.steps.credentials.loaded_secrets import loads_secrets
from auditor.analysis.vocabulary.secrets import gives_no_access, names_secret_manager
from auditor.collect.resolve.services.audit import ask, doubt
from auditor.collect.resolve.services.credentials.entrances import Entrance
from auditor.collect.resolve.services.production_jobs import SelectedJob
from auditor.collect.resolve.services.refs import ANY_REF
from auditor.model.facts.actions import PULLED_IMAGE, Touch
from auditor.model.facts.pipelines import Job

_HINT = (
    "Log in with the action of your cloud provider, or store the key as a secret of the environment. If the job does "
    "not use an OIDC token, remove `id-token: write`."
)


def list_unknown_logins(item: SelectedJob) -> Iterator[Entrance]:
    """Yield the runs of any branch, which may get the key of such a job. Without an environment or a role, the job
    already has a question or a path for these runs."""
    job = item.job
    if not (job.id_tokens and item.changes and (job.environment or job.authentication == "identity")):
        return
    has_stored_token = any(names_secret_manager(secret.name) for secret in job.secrets)
    actions = (each for each in job.images if each.role == "action" and not has_stored_token)
    loaders = [each for each in actions if loads_secrets(each.name) and not reads_with_role(each.name)]
    unexplained = [touch.at for touch in item.changes if not _shows_login(touch, job)]
    unexplained += [token.script_at for token in job.id_tokens if token.script_at]  # also beside a recognized login
    if loaders or unexplained:
        way = f"through `{loaders[0].name}`" if loaders else "in a way that is not evaluated"
        reason = f"Job `{item.name}` may log in with its OIDC token {way}. It is unknown whether other branches can log in too."
        known = " ".join([job.environment, *sorted({each.name for each in loaders})])
        topic = ask("job", item.name, "login", known=known, hidden=True)
        at = loaders[0].at if loaders else unexplained[0]
        yield Entrance(ANY_REF, unread=doubt(reason, _HINT, at, topic=topic))


def _shows_login(touch: Touch, job: Job) -> bool:
    """Return whether a change uses a stored secret, a cloud role, or the token that GitHub creates for the job."""
    if touch.commits or touch.tool == PULLED_IMAGE or job.authentication in {"identity", "token"} or job.cloud_logins:
        return True
    secrets = {secret.name for secret in job.secrets if not gives_no_access(secret.name)}
    return touch.credential in secrets or any(each.kind == "key" for each in touch.access or ())
