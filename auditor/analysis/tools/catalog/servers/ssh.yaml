# OpenSSH and rsync
programs: [rsync, scp, ssh]
keys: [SSHPASS]
key_platform: ssh
hook: ssh.remote.ssh
traits: [changes_services, deploying_options]
lists:
  options: -D -E -F -J -L -P -R -W -b -c -e -i -l -m -o -p
  selecting: --dry-run --exclude-from --files-from --filter --ignore-existing --relative -R -f -n
  options of scp: -F -J -P -S -c -i -l -o
  options of rsync: --chmod --chown --exclude --rsh --rsync-path -e
actions:
  appleboy/scp-action, appleboy/ssh-action, burnett01/rsync-deployments: {hook: remote_access.run_over_ssh}
  easingthemes/ssh-deploy: {hook: remote_access.run_over_ssh, traits: [rsync]}
  samkirkland/web-deploy: {hook: remote_access.run_over_ssh, platform: source, waits: always, traits: [rsync]}
examples:
  rsync -a dist/ deploy@shop.example:/srv/shop: {effect: change}
  rsync -a dist/ backup/: {effect: none}
action_examples:
  - uses: appleboy/ssh-action@v1
    with: {host: shop.example.com, username: ci, key: "${{ secrets.SHOP_KEY }}", script: systemctl restart shop}
    effects: &server-changed {touches: [{verb: change, cluster: shop.example.com, credential: SHOP_KEY}]}
  - uses: appleboy/scp-action@v1
    with: {host: shop.example.com, username: ci, key: "${{ secrets.SHOP_KEY }}", source: dist, target: /srv}
    effects: *server-changed
  - uses: easingthemes/ssh-deploy@v5
    with: {REMOTE_HOST: shop.example.com, REMOTE_USER: ci, SSH_PRIVATE_KEY: "${{ secrets.SHOP_KEY }}"}
    effects: *server-changed
  - uses: SamKirkland/web-deploy@v1
    with: {target-server: shop.example.com, private-ssh-key: "${{ secrets.SHOP_KEY }}"}
    effects: *server-changed
  - uses: burnett01/rsync-deployments@v8
    with:
      switches: -avz
      remote_path: /srv
      remote_host: shop.example.com
      remote_user: ci
      remote_key: "${{ secrets.SHOP_KEY }}"
    effects: *server-changed
  - uses: burnett01/rsync-deployments@v8
    with: {switches: -avz --dry-run, remote_host: a}
    effects: {touches: [{verb: observe, cluster: a}]}
