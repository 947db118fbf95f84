# The tasks of Ansible. A module that is neither listed here nor translated can do anything. Keep each list sorted.

# Keys of a task that are not modules.
keywords: [any_errors_fatal, args, async, changed_when, check_mode, connection, delay, delegate_to, diff, environment,
  failed_when, ignore_errors, listen, loop, loop_control, name, no_log, notify, poll, register, retries,
  run_once, tags, timeout, until, vars, when]

# Module -> a command with the same effect.
commands:
  debug: echo
  discord: echo
  docker_prune: docker image prune
  find: ls
  git: git pull
  mail: echo
  mattermost: echo
  meta: echo
  pause: sleep 1
  setup: ls
  slack: echo
  slurp: cat file
  stat: ls
  telegram: echo
  wait_for: wait_for condition

# Modules that change files, packages or accounts, and neither start nor test a service.
preparations: [acl, apk, apt, apt_key, apt_repository, archive, authorized_key, blockinfile, bundler, composer, copy, cron,
  deb822_repository, dnf, docker_compose_v2_pull, docker_image, docker_image_pull, docker_login, docker_network,
  docker_volume, file, firewalld, gem, get_url, group, hostname, htpasswd, ini_file, iptables, known_hosts, lineinfile,
  mount, npm, package, pip, replace, synchronize, sysctl, tempfile, template, timezone, ufw, unarchive, user, yarn, yum]
