# Words in the names of actions, scripts and steps. Keep each list sorted.

# Words for a linter. Add a word that only a check of style or types has.
lint: [eslint, lint, linter, linters, linting, megalinter, typecheck]

# Words for tests. Add a word that only a test run has.
tests: [e2e, specs, test, testing, tests, unittests]

# Words for a build. Add a word that only a build has.
build: [build, compile]

# Words that do not change what a name means. Add a general word, or a part of a project.
fillers: [action, actions, all, api, app, backend, check, checks, ci, code, execute, frontend, gh, gha, github, project, run, runner, suite, the]

# Words for work that prepares a check, reports it, or checks something other than the code. Add such a word.
other_work: [
  after, annotate, args, artifact, artifacts, badge, before, branch, cache, cancel, changed, changelog, clean, cleanup,
  comment, commit, commits, configure, copy, create, delete, deploy, detect, determine, docs, documentation, download,
  fetch, find, fix, generate, get, id, info, init, install, label, list, load, matrix, message, metadata, name, notification,
  notify, number, post, pr, pre, prepare, promote, publish, release, remove, report, reports, reset, result, results,
  seed, select, send, set, setup, skip, smoke, split, start, status, stop, storybook, summary, switch, tag, title, to,
  trigger, update, upload, version, wait,
]
