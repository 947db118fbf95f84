# Git. A push to a hosting platform can be a deployment.
programs: [git]
hook: git.record_command
commands:
  push: {platform: other, waits: never}
examples:
  git status: {effect: none}
