"""Generate a gocdnext pipeline."""

from auditor.config.schedules import REGION, ROLE, TODO, Setup, cron_expression

PATH = ".gocdnext/audit.yaml"
PLACES = ("s3",)


def text(setup: Setup) -> str:
    """Return a pipeline that audits the default branch.

    gocdnext keeps schedules in its settings. A scheduled run uses the commit of the last manual run, so the job checks
    out the current commit itself.
    """
    # upstream: klinux/gocdnext server/internal/cron/project.go, since 0.93
    names = [*(["GITHUB_TOKEN"] if setup.github else []), *setup.gocdnext_tokens]
    secrets = f"    secrets: [{', '.join(names)}]\n" if names else ""
    servers = "".join(f"      {name}: {url}\n" for name, url in setup.list_server_variables().items())
    folder = f"      - cd {setup.folder}\n" if setup.folder else ""
    report = f"{setup.folder}/report.html" if setup.folder else "report.html"
    return f"""\
# Audits this repository on a schedule, and saves each run in {setup.place}.
# To schedule it, add this expression under Settings, Crons: {cron_expression(setup.every)}
name: audit
when:
  event: [manual]
stages: [audit]
jobs:
  auditor:
    stage: audit
    {setup.image_line("--build-arg USER=0")}
{secrets}    id_tokens:
      AWS_ID_TOKEN: {{aud: sts.amazonaws.com}}
    variables:
      AWS_ROLE_ARN: {ROLE}  {TODO} a role that can read and write the bucket
      AWS_REGION: {REGION}  {TODO} the region of the bucket
      AWS_WEB_IDENTITY_TOKEN_FILE: /tmp/aws-id-token
{servers}    script:
      - printf %s "$AWS_ID_TOKEN" >"$AWS_WEB_IDENTITY_TOKEN_FILE"
      - git fetch --quiet --refetch --no-filter origin
      - git checkout --quiet --detach origin/HEAD  # gocdnext checks out the commit of the last manual run
{folder}      - auditor audit --format text --format html=report.html
    artifacts:
      paths: [{report}]
      when: always
"""
