"""Read a gocdnext server: its settings, the pipelines that it runs, its approvers and its past deployments.

Requests: `api` sends them, `records` describes the responses, `admin` and `admin_file` provide the responses that only
an administrator can read.

Inputs: `projects` finds the project of a repository, `repository` reads pipeline files and authors from Git,
`definitions` analyzes one version of a pipeline, and `people` matches accounts.

Facts: `collecting` runs `settings`, `pipelines` (with `drift`), `approvers` and the package `deployments`. `register`
converts the deployments for the register of changes.
"""
