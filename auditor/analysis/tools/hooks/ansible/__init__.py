"""Record what Ansible and its playbooks change on servers."""
