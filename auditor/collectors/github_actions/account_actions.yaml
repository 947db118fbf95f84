# Actions that change a repository or pull request with a token, by what they do. Names are in lower case.
approve:
  - andrewmusgrave/automatic-pull-request-review
  - cognitedata/auto-approve-dependabot-action
  - hmarr/auto-approve-action
  - juliangruber/approve-pull-request-action
# These approve and merge the pull requests of Dependabot.
update:
  - ahmadnassri/action-dependabot-auto-merge
  - fastify/github-action-merge-dependabot
  - ridedott/merge-me-action
auto-merge:
  - alexwilson/enable-github-automerge-action
  - peter-evans/enable-pull-request-automerge
  - reitermarkus/automerge
merge:
  - juliangruber/merge-pull-request-action
  - pascalgn/automerge-action
open:
  - changesets/action
  - google-github-actions/release-please-action
  - googleapis/release-please-action
  - korthout/backport-action
  - peter-evans/create-pull-request
  - release-plz/action
  - renovatebot/github-action
  - repo-sync/pull-request
# These push to the branch that is checked out.
push:
  - actions-js/push
  - ad-m/github-push-action
  - creyd/prettier_action
  - devops-infra/action-commit-push
  - endbug/add-and-commit
  - fjogeleit/yaml-update-action
  - planetscale/ghcommit-action
  - stefanzweifel/git-auto-commit-action
# These push to the default branch or to a branch of their own.
release:
  - anothrnick/github-tag-action
  - commitizen-tools/commitizen-action
  - cycjimmy/semantic-release-action
  - mathieudutour/github-tag-action
  - python-semantic-release/python-semantic-release
  - tripss/conventional-changelog-action
# Coding agents. They can do anything with the credentials of their job.
agent:
  - anomalyco/opencode/github
  - anthropics/claude-code-action
  - anthropics/claude-code-base-action
  - google-github-actions/run-gemini-cli
  - openai/codex-action
  - sst/opencode/github
