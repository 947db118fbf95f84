# Vercel
programs: [vercel]
keys: [VERCEL_TOKEN]
key_platform: vercel
hook: clouds.client.record_command
traits: [deploying_options, deploys_by_default, hosting, named_actions, package_program, previews, rolls_back, verbs]
values:
  target: --target
  other: --build-env --cwd --env --local-config --meta --name --regions --scope --token -A -S -b -e -m -n -t
defaults: {environment: "{target}", platform: source, waits: unless --no-wait}
commands:
  build, dev, env pull, link, pull, whoami: none
actions:
  amondnet/vercel-action: {hook: websites.deploy_to_vercel}
examples:
  vercel: {effect: deploy, environment: preview}
  vercel deploy --prebuilt --prod: {effect: deploy, environment: production, waits: true}
  vercel deploy --target staging: {effect: deploy, environment: staging}
  vercel pull --yes: {effect: none}
action_examples:
  - uses: amondnet/vercel-action@v25
    with: {vercel-token: "${{ secrets.SHOP_KEY }}", vercel-args: --prod}
    effects: &site-deployed {touches: [{verb: deploy, environment: production, credential: SHOP_KEY}]}
  - uses: amondnet/vercel-action@v42
    with: {vercel-token: "${{ secrets.SHOP_KEY }}", target: production}
    effects: *site-deployed
  - uses: amondnet/vercel-action@v42
    with: {vercel-token: "${{ secrets.SHOP_KEY }}", vercel-args: --target production}
    effects: *site-deployed
  - uses: amondnet/vercel-action@v42
    with: {vercel-token: "${{ secrets.SHOP_KEY }}", vercel-args: "--meta ${{ vars.NOTE }}"}
    effects: {touches: [{verb: deploy, environment: preview, credential: SHOP_KEY}]}
  - uses: amondnet/vercel-action@v42
    with: {vercel-token: "${{ secrets.SHOP_KEY }}", vercel-args: "--prebuilt ${{ vars.FLAGS }}"}
    effects: {touches: [{verb: deploy, credential: SHOP_KEY}]}
