"""Read a Terraform module with the local modules that it calls, and determine what its resources do."""

import re
from typing import Literal, NamedTuple

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.files.workspace import Workspace, join_path
from auditor.model.place import At
from auditor.readers.text.files import Unreadable

MAX_FILES = 400
_FILE = re.compile(r"\.tf$|terragrunt\.hcl$|(?:container|task)[^.]{0,100}\.json$|\.json\.(?:tftpl|tmpl|tpl)$")
_ROOT = "${get_repo_root()}/"
_EXAMPLE = re.compile(r"(?:^|/)(?:examples?|tests)/")
_RESOURCE = re.compile(r"""(?m)^[ \t]*(?:resource\s+["\w]|removed\s*\{)|\bbackend[ \t]+"|\bcloud[ \t]*\{""")
"""With a stored state, a module without resources destroys the previous ones."""
_MODULE = re.compile(r"""(?m)^[ \t]*module[ \t]+["\w]""")
_SOURCE = re.compile(r"""(?m)(?:^|\{)[ \t]*source[ \t]*=[ \t]*"?([^"\n]*)""")
_ECS_SERVICE = re.compile(r'(?m)^[ \t]*resource[ \t]+"aws_ecs_service"')
_STEADY_STATE = re.compile(r"(?m)^[ \t]*wait_for_steady_state[ \t]*=(?![ \t]*false)")
_WAITING_SERVICE = re.compile(
    r'(?m)^[ \t]*resource[ \t]+"(?:aws_(?:apprunner_service|elastic_beanstalk_environment|lambda_function)'
    r"|aws_lightsail_container_service_deployment_version|azurerm_container_(?:app|group)|cloudflare_workers?_script"
    r"|digitalocean_app|fastly_service_compute|google_(?:app_engine_\w{8}_app_version|cloud_run(?:_v2)?_service)"
    r'|google_cloudfunctions2?_function|helm_release|kubernetes_(?:deployment|stateful_set)(?:_v1)?|scaleway_container)"'
    r'|^[ \t]*source[ \t]*=[ \t]*"(?:terraform-aws-modules/lambda/aws|GoogleCloudPlatform/cloud-run/google)["/]'
)
_TASKS = frozenset({"azurerm_container_app_job", "google_cloud_run_v2_job", "kubernetes_cron_job_v1"})
_TYPE = re.compile(r'(?m)^[ \t]*(?:provisioner|resource)[ \t]+"?([\w-]+)')
_SUPPORTS_TASKS = re.compile(
    r"azurerm_(?:container_registry|key_vault_secret|resource_group|role_(?:assignment|definition)|user_assigned_identity)"
    r"|google_(?:artifact_registry|cloud_scheduler|iam|logging|monitoring|pubsub|secret_manager)_\w+"
    r"|google_(?:\w+_iam_(?:binding|custom_role|member|policy)|project_service(?:_identity)?|service_account(?:_key)?)"
    r"|kubernetes_(?:(?:cluster_)?role(?:_binding)?|namespace|secret|service_account)(?:_v1)?"
)
_SKIPS_WAITING = re.compile(r"(?m)^[ \t]*wait(?:_for_rollout)?[ \t]*=(?![ \t]*true)[ \t]*(\w*)")
BLOCK_START = re.compile(r"(?m)^(?=(?:data|locals|module|output|resource|variable)\b)")
_REMOTE_SOURCE = re.compile(r'(?m)^[ \t]*source[ \t]*=[ \t]*"(?!\.)(?:app\.terraform\.io)?([^"\n]{0,300})')
_SERVICE_NAME = re.compile(r"\b(?:app|application|ecs|fargate|service)(?![a-z]|-account|_(?!app|fargate|service))")
_IMAGE_INPUT = re.compile(r"(?m)^[ \t]*(?:container_|docker_)?image(?:_tag|_uri)?[ \t]*=")
_WEB_APP = re.compile(r'resource "azurerm_(?:linux|windows)_web_app(?:_slot)?"')
_WEB_APP_IMAGE = re.compile(r'(?m)^[ \t]{0,80}(docker_image_name)[ \t]{0,80}=[ \t]{0,80}"?([^"\n]{1,300})')
_IGNORED_STACK = re.compile(
    r"ignore_changes\s{0,40}=[^=}]{0,500}(?:application_stack|site_config)(?:\[0\]|\.0)?[\s,\]]"
)
_BUILD_OUTPUT = re.compile(r"(?:^|[/.])(?:build|dist|generated|out|target)(?:/|$)")
_PACKAGE = re.compile(
    r"(?m)^[ \t]*(?:(?:local|s3)_existing_package|source_archive_object|source_code_hash|storage_source|zip_deploy_file)"
    r"[ \t]*[={]"
)
_IGNORED_PACKAGE = re.compile(
    r"ignore_changes\s{0,40}=\s{0,40}(?:all|\[[^=}]{0,500}(?:build_config|filename|package|s3_key|source_|zip_deploy))"
    r"|ignore_source_code_hash\s{0,40}=\s{0,40}true"
)


class Module(NamedTuple):
    """The configuration that one Terraform command applies."""

    texts: list[str]
    """The Terraform files and the container definitions."""
    is_complete: bool
    """Whether the folder is a module, and all local files were read."""
    has_remote_modules: bool = False
    is_generated: bool = False
    """Whether the folder is the output of a build, which the repository does not contain."""

    def has_only_outputs(self) -> bool:
        return self.is_complete and not self.has_remote_modules and not any(map(_RESOURCE.search, self.texts))

    def runs_only_tasks(self) -> bool:
        """Return whether all containers run once or on a schedule, and no other resource can serve requests."""
        types = {name for text in self.texts for name in _TYPE.findall(text)}
        is_read = self.is_complete and not self.has_remote_modules
        return is_read and bool(types & _TASKS) and all(map(_SUPPORTS_TASKS.fullmatch, types - _TASKS))

    def deploys_package(self) -> bool:
        """Return whether the module updates the code of a function or an application."""
        return any(_PACKAGE.search(text) and not _IGNORED_PACKAGE.search(text) for text in self.texts)

    def find_waiting(self) -> Literal["", "deployment", "unknown"]:
        """Return what `terraform apply` waits for. Providers wait for their resources, except for ECS services
        and those that turn the waiting off."""
        if not self.is_complete:
            return "unknown"
        text = "\n".join(self.texts)
        services = len(_ECS_SERVICE.findall(text))
        if services > len(_STEADY_STATE.findall(text)):
            return ""
        blocks = BLOCK_START.split(text)
        waiting = [block for block in blocks if _WAITING_SERVICE.search(block)]
        switches = [_SKIPS_WAITING.findall(block) for block in waiting]
        if waiting and not services and all("false" in values for values in switches):
            return ""
        if any(switches) or any(map(_may_run_service, blocks)) or list_web_app_images(self.texts):
            return "unknown"
        return "deployment" if services or waiting else "unknown"


def list_web_app_images(texts: list[str]) -> list[tuple[str, str]]:
    """Return the key and the value of each image that Terraform updates in an Azure web app."""
    blocks = (block for text in texts if _WEB_APP.search(text) for block in BLOCK_START.split(text))
    apps = (block for block in blocks if _WEB_APP.match(block) and not _IGNORED_STACK.search(block))
    return list(dict.fromkeys(pair for app in apps for pair in _WEB_APP_IMAGE.findall(app)))


def _may_run_service(block: str) -> bool:
    """Return whether a block calls an unknown remote module that is named after a service or receives an image."""
    source = _REMOTE_SOURCE.search(block) if _MODULE.search(block) else None
    if source is None or _WAITING_SERVICE.search(block) or "container-definition" in source[1]:
        return False
    return bool(_SERVICE_NAME.search(source[1]) or _IMAGE_INPUT.search(block))


def note_package(module: Module, at: At, context: JobContext) -> None:
    """Note that the command at this location deploys code, if its module has a package or may have one."""
    if module.is_generated:
        context.actions.package_deployments[at] = "unread"
    elif module.deploys_package():
        context.actions.package_deployments[at] = module.find_waiting()


def read_module(folder: str, workspace: Workspace) -> Module:
    """Return the files of the module in a folder, or else of its subfolders, and those of the local modules."""
    try:
        if "$" not in folder and _BUILD_OUTPUT.search(folder) and workspace.folder(folder) is None:
            return Module([], is_complete=False, is_generated=True)
        only_module = _find_only_module(workspace) if "$" in folder else ""
        return _read_folders(only_module or folder, workspace, is_exact=not only_module)
    except Unreadable:
        return Module([], is_complete=False)


def _read_folders(root: str, workspace: Workspace, *, is_exact: bool) -> Module:
    """Read a module. Without `is_exact`, the command can also apply a subfolder of `root`."""
    texts: dict[str, str] = {}
    folders, is_complete, has_remote_modules = [root], True, False
    for folder in folders:  # the loop appends the called modules
        names = [name for name in workspace.files(folder) if _FILE.search(name) and not _EXAMPLE.search(name)]
        has_own_files = any(name.endswith(".tf") and "/" not in name for name in names)
        if has_own_files and is_exact:  # Terraform reads a subfolder only if a module calls it
            names = [name for name in names if "/" not in name or not name.endswith(".tf")]
        for path in (path for name in names if (path := join_path(folder, name)) not in texts):
            if max(len(texts), len(folders)) >= MAX_FILES:
                return Module(list(texts.values()), is_complete=False)
            texts[path] = text = workspace.text(path, {}) or ""
            for source in _SOURCE.findall(text)[:MAX_FILES] if path.endswith(".hcl") or _MODULE.search(text) else ():
                if not source.startswith((".", _ROOT)):
                    has_remote_modules = True
                    continue
                has_own_files |= path == join_path(folder, "terragrunt.hcl")
                called = join_path(".", source[len(_ROOT) :]) if _ROOT in source else join_path(path, f"../{source}")
                if called not in folders:
                    is_file = workspace.path(called) and not workspace.folder(called)  # the source of an upload
                    folders += [] if is_file else [called]
        is_complete &= has_own_files
    return Module(list(texts.values()), is_complete, has_remote_modules)


def _find_only_module(workspace: Workspace) -> str:
    """Return the module whose folder contains all Terraform files, "" if there is none. Raises Unreadable."""
    folders = {name[: name.rfind("/") + 1] for name in workspace.files(".") if name.endswith(".tf")}
    top = min(folders, key=len, default="")
    return (top.rstrip("/") or ".") if folders and all(name.startswith(top) for name in folders) else ""
