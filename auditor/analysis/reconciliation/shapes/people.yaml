# What a ✓ for people allows. Anything else of these kinds gives a question. Keep each list sorted.

# Code

# Subcommands of `git` that bring in no code, or whose source is recorded as an input of the job.
git_commands: [
  add, archive, blame, branch, cat-file, check-ignore, check-ref-format, checkout, cherry, cherry-pick, clean, cliff,
  clone, commit, config, count-objects, credential, crypt, describe, diff, diff-files, diff-index, diff-tree, fetch,
  for-each-ref, format-patch, fsck, ftp, gc, grep, hash-object, help, init, lfs, log, ls-files, ls-remote, ls-tree,
  merge, merge-base, mv, name-rev, notes, prune, pull, push, rebase, reflog, remote, reset, restore, rev-list,
  rev-parse, revert, rm, secret, shortlog, show, show-branch, show-ref, sparse-checkout, stash, status, submodule,
  subtree push, subtree split, switch, symbolic-ref, tag, update-index, var, verify-commit, verify-tag, version,
  worktree,
]

# Subcommands of `git` that are safe if each operand is a file of the repository.
git_file_commands: [am, apply]

# The same as `git_commands`, for `gh`. An option must occur among the arguments.
gh_commands: [
  api, attestation, auth, cache, config, ext, extension, issue, label, pr checkout, pr checks, pr close, pr comment,
  pr create, pr diff --name-only, pr edit, pr list, pr merge, pr ready, pr reopen, pr review, pr status, pr view,
  project, release, repo clone, repo edit, repo list, repo set-default, repo view, run, search, secret, status,
  variable, version, workflow,
]

# Keys

# Owners of the actions that read secrets with the cloud role of the job, whose trust policy is evaluated.
role_readers: [aws-actions, azure, google-github-actions]

# Argo CD

# Actions in a policy that change nothing.
reading_actions: [get]

# Built-in roles that change nothing. Any role that a policy defines is evaluated by its own lines.
reading_roles: [role:none, role:readonly]
