"""Record the images that .NET and the plugins of Gradle, Maven, Nx and sbt build and push."""

import re

from auditor.analysis.steps.context import JobContext
from auditor.analysis.steps.images.images import (
    BUILD_TOOLS,
    UNNAMED_BUILD,
    UNNAMED_IMAGE,
    record_builds,
    record_possible_push,
    record_unnamed_push,
)
from auditor.analysis.tools.hooks import jib
from auditor.readers.shell.state import Command
from auditor.readers.text.files import Unreadable

_JIB = re.compile(r"(?:[\w:-]*:)?jib|(?:[\w.]+:)?jib(?:-maven-plugin(?::[\d.]+)?)?:build")
_LOCAL_BUILD = re.compile(r"(?:[\w:-]*:)?jibDockerBuild|(?:[\w.]+:)?jib(?:-maven-plugin(?::[\d.]+)?)?:dockerBuild")
_PUSH = re.compile(
    r"(?:.*[ /:;])?(?:[Dd]ocker ?[/:] ?publish|docker(?:BuildAndPush|Push|PushImage|PushNative)|publishImage)(?:[ ;].*)?"
)
_MAVEN_PUSH = re.compile(r"(?:docker|dockerfile|k8s):push")
_SPRING = re.compile(r"(?:[\w:.-]*:)?(?:bootBuildImage|build-image(?:-no-fork)?)")
_DOTNET = re.compile(r"(?:.*:)?(?:PublishContainer|PublishProfile=DefaultContainer|ContainerRegistry=.+)")
"""The project can select the target, so a registry also shows that an image is published."""
_PROPERTY = re.compile(r"(?:-[DP]|[-/]{1,2}p(?:roperty)?:|--)?([\w.-]+)(?:=(.*))?")
_SKIPS = ("dry-run", "docker.skip", "docker.skip.push", "dockerfile.skip", "jib.skip")
_BUILD_FILES = ("build.gradle", "build.gradle.kts", "build.sbt", "pom.xml")
_SIGNS = re.compile(r"(?i)cosign|sigstore|\bnotation\b")


def record_image(tasks: list[str], command: Command, context: JobContext) -> None:
    """Record the image of a build tool, if one of its tasks or options builds one."""
    matches = filter(None, map(_PROPERTY.fullmatch, tasks))
    given = {match[1]: "true" if match[2] is None else match[2].strip('"') for match in matches}
    if any(given.get(name) == "true" for name in _SKIPS):
        return
    is_maven = command.name in {"mvn", "mvnw"}
    if any(map(_JIB.fullmatch, tasks)):
        _record_push(jib.find_images(command, context), command, context)
        for folder in ("build", "target", "./build", "./target"):
            context.actions.digest_files[f"{folder}/jib-image.digest"] = "build"
    elif any(map(_LOCAL_BUILD.fullmatch, tasks)) and not any(map(_PUSH.fullmatch, tasks)):
        context.actions.current[UNNAMED_BUILD] = command.name
        record_builds(command, jib.find_images(command, context), context, pushes=False)
    elif any(map(_SPRING.fullmatch, tasks)):
        _record_spring_image(given, command, context)
    elif any(map(_DOTNET.fullmatch, tasks)):
        _record_dotnet_image(given, command, context)
    elif given.get("quarkus.container-image.push", "false") != "false":
        _record_push(_list_quarkus_images(given), command, context)
    elif any(map((_MAVEN_PUSH if is_maven else _PUSH).fullmatch, tasks)):
        _record_push([], command, context)
    elif command.name == "nx" and "true" in {given.get("push"), command.variable("INPUT_PUSH")}:
        record_unnamed_push(command, context)
    elif given.get("dockerPush", "false") != "false":
        record_possible_push(command, context)


def _record_spring_image(given: dict[str, str], command: Command, context: JobContext) -> None:
    """Record the image of Spring Boot, which stays on the machine unless an option or the build file publishes it."""
    name = given.get("imageName") or given.get("spring-boot.build-image.imageName", "")
    if "--imageName" in command.words[:-1]:
        name = command.words[command.words.index("--imageName") + 1]
    names = [name] if name else []
    if given.get("publishImage", given.get("spring-boot.build-image.publish", "false")) != "false":
        _record_push(names, command, context)
    else:
        context.actions.current[UNNAMED_BUILD] = command.name
        record_possible_push(command, context)


def _record_dotnet_image(given: dict[str, str], command: Command, context: JobContext) -> None:
    """Record the image of `dotnet publish`. It is pushed if it has a registry, which the project can also set."""
    registry, name, tags, tag = (
        given.get(key, command.variable(key))
        for key in ("ContainerRegistry", "ContainerRepository", "ContainerImageTags", "ContainerImageTag")
    )
    if "ContainerArchiveOutputPath" in given:
        record_builds(command, [], context, pushes=False)
    elif registry:
        images = [f"{registry}/{name or UNNAMED_IMAGE}:{each}" for each in (tags or tag).split(";") if each]
        _record_push(images, command, context)
    else:
        record_possible_push(command, context)


def _list_quarkus_images(given: dict[str, str]) -> list[str]:
    image, tag, others = (given.get(f"quarkus.container-image.{key}") for key in ("image", "tag", "additional-tags"))
    return [] if others else [image] if image else [f"{UNNAMED_IMAGE}:{tag}"] if tag else []


def _record_push(images: list[str], command: Command, context: JobContext) -> None:
    """Record a push. The tasks of other tools than those for Java and .NET have names that their authors choose."""
    if images:
        record_builds(command, images, context, pushes=True)
    elif command.name in BUILD_TOOLS and not _may_sign(context):
        record_unnamed_push(command, context)
    else:
        record_possible_push(command, context)


def _may_sign(context: JobContext) -> bool:
    try:
        return any(_SIGNS.search(context.read_text(name, {}) or "") for name in _BUILD_FILES)
    except Unreadable:
        return True


def record_local_image(command: Command, context: JobContext) -> bool:
    """Record a build in a job that has neither a registry nor the credentials for one. Return False for other commands."""
    actions, text = context.actions, " ".join([*command.words, *command.variables, *context.variables])
    has_access = actions.logins or context.identity_tokens or context.secrets - {"GITHUB_TOKEN"}
    is_local = actions.has_temporary_machine and not has_access and not re.search("(?i)container_?re", text)
    if not (is_local and any(word.endswith(("PublishContainer", "DefaultContainer")) for word in command.words)):
        return False
    context.add_unknown_call(command)
    return True
