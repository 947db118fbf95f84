# Wrangler, the client for Cloudflare Workers and Pages. For other subcommands, the verb decides.
programs: [wrangler]
keys: [CF_API_KEY, CF_API_TOKEN, CLOUDFLARE_API_KEY, CLOUDFLARE_API_TOKEN]
key_platform: cloudflare
hook: wrangler.record_command
traits: [deploying_options, named_actions, package_program, rolls_back]
values:
  other: --branch --commit-hash --commit-message --config --cwd --env --env-file --message --name --project-name --tag
    --var -c -e -m
lists:
  subcommands: build check d1 delete deploy deployments dev init kv login logout pages publish r2 rollback secret tail
    telemetry triggers types versions whoami
defaults: {builds_hook: wrangler.builds_image}
commands:
  deploy, pages deploy, pages deployment create, pages publish, publish, versions deploy: deploy
  rollback: rollback
  d1 migrations apply: migrate
  d1 execute, d1 time-travel restore, delete, triggers deploy: change
  pages secret bulk, pages secret delete, pages secret put, secret bulk, secret delete, secret put: change
  # A new version receives no traffic.
  versions secret bulk, versions secret delete, versions secret put, versions upload: {effect: change, environment: preview}
  check, d1 export, d1 insights, d1 migrations create, dev, types, versions view: none
  pages dev, pages download, pages functions, pages project validate: none
actions:
  cloudflare/pages-action: {hook: websites.deploy_to_cloudflare_pages, traits: [previews]}
  cloudflare/wrangler-action:
    hook: websites.run_wrangler
    script: precommands
    script_after: postcommands
    folder: workingdirectory
    disabled_by: publish=false
  adriangonz97/refined-cf-pages-action: {platform: source, waits: always}
examples:
  wrangler deploy --env production: {effect: deploy, environment: production}
  wrangler pages deploy dist --branch feature: {effect: deploy, environment: preview}
  wrangler versions upload: {effect: change, environment: preview}
  wrangler d1 migrations apply shop --remote: {effect: migrate}
  wrangler d1 migrations apply shop: {effect: none}
action_examples:
  - uses: cloudflare/wrangler-action@v3
    with: {apiToken: "${{ secrets.SHOP_KEY }}", environment: production}
    effects: &site-deployed {touches: [{verb: deploy, environment: production, credential: SHOP_KEY}]}
  - uses: cloudflare/pages-action@v1
    with: {apiToken: "${{ secrets.SHOP_KEY }}", accountId: a, projectName: shop, directory: dist, branch: main}
    effects: *site-deployed
  - uses: cloudflare/wrangler-action@v4
    with: {apiToken: "${{ secrets.SHOP_KEY }}", command: deploy --env production, environment: staging}
    effects: *site-deployed
  - uses: cloudflare/wrangler-action@v4
    with: {apiToken: "${{ secrets.SHOP_KEY }}", command: pages deploy dist --branch=main}
    effects: *site-deployed
  - uses: cloudflare/wrangler-action@v4
    with: {apiToken: "${{ secrets.SHOP_KEY }}", command: pages deploy dist}
    effects: *site-deployed
  - uses: cloudflare/wrangler-action@v4
    when: pull_request
    with: {apiToken: "${{ secrets.SHOP_KEY }}", command: pages deploy dist}
    effects: &previewed {touches: [{verb: deploy, environment: preview, credential: SHOP_KEY}]}
  - uses: cloudflare/wrangler-action@v4
    with: {command: deploy --dry-run, preCommands: npm test}
    effects: {checks: [{of: tests, blocks: true}, {of: build, blocks: true}]}
  - uses: cloudflare/wrangler-action@v4
    with: {apiToken: "${{ secrets.SHOP_KEY }}", command: deploy --dry-run, environment: production, secrets: KEY}
    effects: {touches: [{verb: change, environment: production, credential: SHOP_KEY}], checks: [{of: build, blocks: true}]}
  - uses: cloudflare/pages-action@v1
    when: pull_request
    with: {apiToken: "${{ secrets.SHOP_KEY }}", branch: main}
    effects: *site-deployed
  - {uses: cloudflare/pages-action@v1, with: {apiToken: "${{ secrets.SHOP_KEY }}", branch: next}, effects: *previewed}
