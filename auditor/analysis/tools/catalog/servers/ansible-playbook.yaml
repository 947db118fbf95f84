# Playbooks of Ansible
programs: [ansible-playbook]
hook: ansible.ansible.record_command
traits: [deploying_action, deploying_options, named_actions]
examples:
  ansible-playbook site.yml: {tool: ansible}
