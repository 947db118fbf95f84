# Playbooks of Ansible
programs: [ansible-playbook]
hook: ansible.ansible.record_command
traits: [deploying_action, deploying_options, named_actions]
actions:
  dawidd6/action-ansible-playbook: {hook: running.run_playbook}
examples:
  ansible-playbook site.yml: {tool: ansible}
action_examples:
  - uses: dawidd6/action-ansible-playbook@v2
    with: {playbook: site.yml, check_mode: true}
    effects: {touches: [{verb: observe}]}
