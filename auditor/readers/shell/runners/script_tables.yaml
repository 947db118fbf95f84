# Task runners whose tasks are a table in a JSON or TOML file. Add a row here, and the program to `RUNNERS`.
#
# verbs: the subcommands that start a task. "" stands for none.
# builtins: the subcommands that never name a task.
# tables: file -> the paths of its tables. `*` stands for any key, and `ENV` for the environment in `ENV:TASK`.
# list: what a list in place of a task contains: `commands`, `tasks`, or the `words` of one command.
# nests: whether a command can start with the name of another task.
# hooks: the prefixes of the tasks that run before and after a task.
# errexit: whether the first failure ends a command with several lines.
composer:
  verbs: [run, run-script, ""]
  builtins: [audit, exec, install, outdated, require, update, validate]
  tables: {composer.json: [scripts]}
deno:
  verbs: [task]
  tables: {deno.json: [tasks], deno.jsonc: [tasks]}
hatch:
  verbs: [run]
  tables: {hatch.toml: [envs.ENV.scripts], pyproject.toml: [tool.hatch.envs.ENV.scripts]}
  nests: true
mise:
  verbs: [run, r, ""]
  builtins: [env, exec, i, install, ls, set, settings, trust, up, upgrade, use, x]
  tables: {mise.toml: [tasks], .mise.toml: [tasks], .config/mise.toml: [tasks], .mise/config.toml: [tasks]}
  errexit: true
pdm:
  verbs: [run, ""]
  builtins: [add, build, export, install, list, lock, publish, sync, update, use, venv]
  tables: {pyproject.toml: [tool.pdm.scripts]}
  hooks: [pre_, post_]
pipenv:
  verbs: [run]
  tables: {Pipfile: [scripts]}
pixi:
  verbs: [run, r]
  tables:
    pixi.toml: [tasks, feature.*.tasks, target.*.tasks, feature.*.target.*.tasks]
    pyproject.toml:
      [tool.pixi.tasks, tool.pixi.feature.*.tasks, tool.pixi.target.*.tasks, tool.pixi.feature.*.target.*.tasks]
  list: tasks
poe:
  verbs: [""]
  tables: {pyproject.toml: [tool.poe.tasks], poe_tasks.toml: [tasks, tool.poe.tasks]}
  list: tasks
rye:
  verbs: [run]
  tables: {pyproject.toml: [tool.rye.scripts]}
  list: words
