# Commands and options of Wrangler. Keep each list sorted.

# Options of Wrangler with a value. If an option is missing here, auditor reads its value as an argument.
wrangler_options:
  - --branch
  - --commit-hash
  - --commit-message
  - --config
  - --cwd
  - --env
  - --env-file
  - --message
  - --name
  - --project-name
  - --tag
  - --var
  - -c
  - -e
  - -m

# Effects of commands of Wrangler. `upload` creates a version that receives no traffic. For commands that are missing
# here, the verb decides, as for other cloud clients.
wrangler_effects:
  check: ""
  d1 execute: change
  d1 export: ""
  d1 insights: ""
  d1 migrations apply: change
  d1 migrations create: ""
  d1 time-travel restore: change
  delete: change
  deploy: deploy
  dev: ""
  pages deploy: deploy
  pages deployment create: deploy
  pages dev: ""
  pages download: ""
  pages functions: ""
  pages project validate: ""
  pages publish: deploy
  pages secret bulk: change
  pages secret delete: change
  pages secret put: change
  publish: deploy
  rollback: rollback
  secret bulk: change
  secret delete: change
  secret put: change
  triggers deploy: change
  types: ""
  versions deploy: deploy
  versions secret bulk: upload
  versions secret delete: upload
  versions secret put: upload
  versions upload: upload
  versions view: ""
