# OpenSSH and rsync
programs: [rsync, scp, ssh]
keys: [SSHPASS]
key_platform: ssh
hook: ssh.remote.ssh
traits: [changes_services, deploying_options]
examples:
  rsync -a dist/ deploy@shop.example:/srv/shop: {effect: change}
  rsync -a dist/ backup/: {effect: none}
