# SFTP
programs: [sftp]
key_platform: ssh
hook: ssh.remote.ssh
traits: [changes_services, deploying_action]
defaults: {platform: source, waits: always}
examples:
  sftp -b upload.txt deploy@shop.example: {effect: change}
