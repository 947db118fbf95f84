# Ansible
programs: [ansible]
key_platform: ssh
hook: ansible.ansible.record_command
traits: [changes_services, deploying_options]
examples:
  ansible web -m service -a name=shop: {effect: change}
