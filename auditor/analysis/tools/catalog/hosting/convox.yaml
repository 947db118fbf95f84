# Convox
programs: [convox]
keys: [CONVOX_PASSWORD]
values:
  app: -a --app
  rack: -r --rack $CONVOX_RACK
  other: --build-args --count --cpu --description --entrypoint --manifest --memory --release -d -m
defaults: {cluster: "{rack}", name: "{app}", platform: source}
commands:
  deploy: {effect: deploy, builds: always, waits: always}
  releases promote: {effect: deploy, waits: always}
  releases rollback: rollback
  apps delete, env set, env unset, restart, scale: change
  exec, run: {effect: change, runs: "{2..}"}
  apps, builds, env, ps, rack, releases, services: {when: unless 1, effect: observe}
  apps info, builds info, builds logs, env get, logs, ps info, releases info: observe
  login: none
actions:
  convox/action-deploy: {runs: "convox deploy --rack={rack} --app={app}", env: {CONVOX_PASSWORD: password}}
examples:
  CONVOX_PASSWORD=$SHOP_KEY convox -r acme/production deploy -a shop:
    {effect: deploy, cluster: acme/production, name: shop, credentials: SHOP_KEY, builds: true, waits: true}
  "convox run web bin/rails db:migrate -a shop": [{effect: migrate, tool: rails}, {effect: change, tool: convox}]
  "convox run web 'bin/rails db:migrate' -r staging": [{effect: migrate, cluster: staging}, {effect: change}]
  convox run web -- bin/cleanup --dry-run: {effect: change}
  convox ps info web-1 -r production: {effect: observe}
  convox releases -a shop: {effect: observe}
  convox rack params set count=0: {effect: unknown}
action_examples:
  - uses: convox/action-deploy@v2
    with: {rack: acme/production, app: shop, password: "${{ secrets.SHOP_KEY }}"}
    effects: {touches: [{verb: deploy, cluster: acme/production, credential: SHOP_KEY, waits: deployment}]}
