"""Plugins that change clusters, clouds, servers and databases."""

from itertools import groupby

from msgspec.structs import replace

from auditor.analysis.steps.commands.interpreting import interpret
from auditor.analysis.steps.commands.migrations import migrations, timeouts, wipes
from auditor.analysis.steps.effects.deployments import record_touch
from auditor.analysis.tools.hooks.kubectl import cluster
from auditor.analysis.tools.hooks.wrangler import pages_environment
from auditor.analysis.tools.loading import load_hook
from auditor.collectors.gocdnext.plugin_steps.step import Step
from auditor.collectors.gocdnext.plugins import variable_name
from auditor.model.record import Remark


def _cluster_options(step: Step) -> list[str]:
    """Return the options that the entry point puts before the command."""
    namespace, kubeconfig = step.value("namespace"), step.value("kubeconfig")
    return (["--namespace", namespace] if namespace else []) + ([f"--kubeconfig={kubeconfig}"] if kubeconfig else [])


def helm(step: Step) -> None:
    load_hook("helm.helm.record_command")(step.split_command(*_cluster_options(step)), step.context)


def kubectl(step: Step) -> None:
    """Run kubectl. `continue_on_error` counts unless the tag of the plugin names a release without this input."""
    command = step.split_command(*_cluster_options(step))
    # upstream: klinux/gocdnext plugins/kubectl/entrypoint.sh, since 0.114
    inputs = () if step.is_since(114) is False else step.plugin.inputs
    for name in (name for name in inputs if variable_name(name) == "PLUGIN_CONTINUE_ON_ERROR"):
        if "$" in step.value(name):
            command.fails, command.why = False, f"`{name}` is set by a value that the file does not contain"
        elif step.is_enabled(name, "true", "1", "yes", "on"):
            command.fails, command.why = False, f"`{name}` is set"
    cluster.kubectl(command, step.context)


def kustomize(step: Step) -> None:
    command = step.command(["kubectl", *_cluster_options(step)], at=step.input_location("action", "path"))
    setter = step.command(["kustomize"], at=step.input_location("images"))
    images = [image.strip() for image in step.value("images").replace(",", "\n").splitlines()]
    step.context.actions.image_settings += cluster.list_kustomize_images(images, setter, step.context)
    action = step.value("action")
    if action in {"apply", "diff", "validate"}:
        command.words += ["apply" if action == "apply" else "diff", "-k", step.value("path")]
        command.words += step.value("extra_args").split() if action == "apply" else []
        cluster.kubectl(command, step.context)


def argocd(step: Step) -> None:
    interpret(step.split_command(prefix={"ARGOCD_AUTH_TOKEN": step.value("auth_token")}), step.context)


def cloud(step: Step) -> None:
    """Run gcloud, aws or terraform with the words of `command`."""
    key = step.value("credentials-json")
    interpret(step.split_command(prefix={"CLOUDSDK_AUTH_CREDENTIAL_FILE_OVERRIDE": key} if key else None), step.context)
    if "&&" in step.value("command").split() and step.pipeline_context.version == "documented":
        _run_chained_commands(step)


def _run_chained_commands(step: Step) -> None:
    """Run the commands after `&&`, which only the documented version supports."""
    command = step.split_command()
    parts = [list(words) for is_operator, words in groupby(command.words, lambda word: word == "&&") if not is_operator]
    for words in parts[1:]:
        interpret(replace(command, words=words), step.context)


def migrate(step: Step) -> None:
    command = step.split_command()
    verbs = migrations.list_changes(step.plugin.name)
    changes = [
        word
        for word in command.words[1:]
        if word in verbs
        or (step.plugin.name == "liquibase" and word.startswith("rollback") and "sql" not in word.lower())
    ]
    preamble = (step.value("init-sql") or command.variable("FLYWAY_INIT_SQL")) if step.plugin.name == "flyway" else ""
    if preamble:
        # upstream: klinux/gocdnext plugins/flyway/entrypoint.sh, up to 0.93
        replaces, at = "`init-sql` replaces the default SQL of the plugin", step.input_location("init-sql")
        disabled = [
            Remark(message=f"{replaces} and {problem}.", at=at) for problem in timeouts.missing_timeouts(preamble)
        ]
    else:
        timeout_inputs = [name for name in ("lock-timeout", "statement-timeout") if step.has_input(name)]
        disabled = timeouts.find_disabled(
            (name, step.value(name), Remark(message=f"`{name}` is disabled.", at=step.input_location(name)))
            for name in timeout_inputs
        )
    if changes:
        executed = wipes.attach_wipe(" ".join(changes), wipes.find_wipe(step.plugin.name, changes, command))
        migrations.record_change(step.plugin.name, command, step.context, "", executed, disabled)


def remote(step: Step) -> None:
    secrets = step.context.secrets_in(" ".join(map(step.value, ("key", "password", "ssh-private-key"))))
    verb = "observe" if step.is_enabled("check") else "change"
    record_touch(step.context, step.at, verb, step.plugin.name, credentials=secrets)


def site(step: Step) -> None:
    """Publish a website. Vercel and Netlify create a preview without `prod`. For Cloudflare Pages, the branch
    determines the environment."""
    environment = ""
    if step.plugin.name in {"vercel", "netlify"}:
        environment = "production" if step.is_enabled("prod") else "preview"
    elif step.plugin.name == "cloudflare-pages":
        environment = pages_environment(step.value("branch"), step.context)
    record_touch(step.context, step.at, "deploy", step.plugin.name, environment=environment)


def app(step: Step) -> None:
    """Publish a mobile app. Only the track `production` of Google Play reaches all users; the others reach testers.
    The plugin has no default track."""
    track = step.value("track") if step.plugin.name == "google-play" else "testers"
    environment = "" if not track or "$" in track else "production" if track.endswith("production") else "preview"
    record_touch(step.context, step.at, "deploy", step.plugin.name, environment=environment)


def record_unknown_deployment(step: Step) -> None:
    """Record an unknown plugin whose inputs name a deploy target."""
    kubeconfig = step.value("kubeconfig")
    record_touch(
        step.context,
        step.at,
        "deploy" if step.plugin.manifest is not None and step.plugin.manifest.category == "deploy" else "change",
        step.plugin.name,
        namespace=step.value("namespace"),
        cluster=step.value("cluster"),
        environment=step.value("environment"),
        credentials=step.context.secrets_in(kubeconfig) or None,
    )
