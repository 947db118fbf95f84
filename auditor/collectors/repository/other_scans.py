"""Determine whether the pipelines of unsupported CI products may scan for secrets or vulnerabilities."""

import re
from collections.abc import Collection
from pathlib import Path

from auditor.discovery import unsupported_ci
from auditor.readers.text import files

MAX_FILES = 50
_SCAN = re.compile(
    r"(?i)scan|audit|secur(?!e:)|vuln|leaks|sast|secops|\bsca\b|\bcve|owasp|advisor|dependency.?check|pre-commit|lefthook"
    r"|(?:check|detect|git|rip).?secret|secrets?.?(?:check|detect|lint)|(?:mega|super).?linter|cargo.deny|docker.scout"
    r"|anchore|bandit|black.?duck|brakeman|checkmarx|checkov|clair|codeql|fortify|fossa|ggshield|gitguardian|gosec|grype"
    r"|nancy|safety|seekret|semgrep|snyk|sonar|talisman|tfsec|trivy|trufflehog|twistcli|veracode|whitesource|xray"
)
_INCLUDE = re.compile(
    r"(?m)^[\"']?(?:import|include|load|setup)[\"']?:|^[ \t-]*(?:pipelineRef|template|trigger):|pipeline upload"
    r"|^[ \t]+[\w-]+: [\"']?(?!circleci/)[\w-]+/[\w-]+@"
)
"""Matches steps from another file, such as an include of GitLab or a third-party orb."""
_PATH = re.compile(r"[\w./-]+")
_TASK_FILES = {
    **dict.fromkeys(("bun", "npm", "pnpm", "yarn"), ("package.json",)),
    **dict.fromkeys(("gradle", "gradlew"), ("build.gradle", "build.gradle.kts")),
    **dict.fromkeys(("mvn", "mvnw"), ("pom.xml",)),
    "just": ("justfile", "Justfile"),
    "make": ("Makefile",),
    "rake": ("Rakefile",),
    "task": ("Taskfile.yml", "Taskfile.yaml"),
    "tox": ("tox.ini",),
}
_SCRIPT = re.compile(r"\.(?:bash|mk|ps1|sh)$|(?:^|/)[\w-]+$")


def may_scan(root: Path, paths: Collection[str], products: Collection[str]) -> bool:
    """Return False if the pipelines include no other pipeline, and neither they nor their scripts name a scan."""
    # A Jenkinsfile can call libraries that it does not declare.
    pipelines = [None if "Jenkinsfile" in name else text for name, text in unsupported_ci.texts(root, products)]
    if any(text is None or _INCLUDE.search(text) for text in pipelines):
        return True
    pending, unread = list(filter(None, pipelines)), set(paths)
    while pending:
        text = pending.pop()
        words = {word.removeprefix("./") for word in _PATH.findall(text)}
        used = unread & {
            *filter(_SCRIPT.search, words),
            *(name for word in words for name in _TASK_FILES.get(word, ())),
        }
        unread -= used
        if _SCAN.search(text) or len(paths) - len(unread) > MAX_FILES:
            return True
        try:
            pending += [files.read(root / path, root=root).decode(errors="replace") for path in sorted(used)]
        except files.Unreadable:
            return True
    return False
