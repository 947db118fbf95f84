# Actions that change a repository or pull request with a token, by what they do. Names are in lower case.

# These approve a pull request.
approving:
  - andrewmusgrave/automatic-pull-request-review
  - cognitedata/auto-approve-dependabot-action
  - hmarr/auto-approve-action
  - juliangruber/approve-pull-request-action
# These approve and merge the pull requests of Dependabot.
updating:
  - ahmadnassri/action-dependabot-auto-merge
  - fastify/github-action-merge-dependabot
  - ridedott/merge-me-action
# These turn on auto-merge.
queuing:
  - alexwilson/enable-github-automerge-action
  - peter-evans/enable-pull-request-automerge
  - reitermarkus/automerge
# These merge a pull request.
merging:
  - juliangruber/merge-pull-request-action
  - pascalgn/automerge-action
# These open a pull request.
opening:
  - changesets/action
  - google-github-actions/release-please-action
  - googleapis/release-please-action
  - korthout/backport-action
  - peter-evans/create-pull-request
  - release-plz/action
  - renovatebot/github-action
  - repo-sync/pull-request
# These push to the branch that is checked out.
pushing:
  - actions-js/push
  - ad-m/github-push-action
  - creyd/prettier_action
  - devops-infra/action-commit-push
  - endbug/add-and-commit
  - fjogeleit/yaml-update-action
  - planetscale/ghcommit-action
  - stefanzweifel/git-auto-commit-action
# These push to the default branch or to a branch of their own.
releasing:
  - anothrnick/github-tag-action
  - commitizen-tools/commitizen-action
  - cycjimmy/semantic-release-action
  - mathieudutour/github-tag-action
  - python-semantic-release/python-semantic-release
  - tripss/conventional-changelog-action
# Coding agents. They can do anything with the credentials of their job.
agents:
  - anomalyco/opencode/github
  - anthropics/claude-code-action
  - anthropics/claude-code-base-action
  - google-github-actions/run-gemini-cli
  - openai/codex-action
  - sst/opencode/github
