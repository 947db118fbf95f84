# FTP
programs: [ftp]
traits: [deploying_action]
commands:
  "*": {platform: source, waits: always}
actions:
  samkirkland/ftp-deploy-action:
    {hook: remote_access.run_over_ssh, renamed: {ftp-server: server, ftp-password: password}, disabled_by: dry-run=true}
examples:
  ftp upload ./site: {effect: unknown, platform: source, waits: true}
action_examples:
  - uses: SamKirkland/FTP-Deploy-Action@v4.3.6
    with: {server: shop.example.com, username: ci, password: "${{ secrets.SHOP_KEY }}"}
    effects: &server-changed {touches: [{verb: change, cluster: shop.example.com, credential: SHOP_KEY}]}
  - {uses: SamKirkland/FTP-Deploy-Action@v4.3.6, with: {server: shop.example.com, dry-run: true}, effects: {}}
  - uses: SamKirkland/FTP-Deploy-Action@v4.3.6
    with: {server: shop.example.com, password: "${{ secrets.SHOP_KEY }}", dry-run: "${{ vars.CHOICE }}"}
    effects: *server-changed
