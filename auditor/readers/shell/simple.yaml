# Programs that the evaluation of shell scripts follows. Keep each list sorted.

# Program that runs its arguments as a command -> its options that have a value.
wrappers:
  builtin: ""
  command: ""
  cross-env: ""
  doas: -u
  dumb-init: ""
  env: -u -C
  exec: ""
  flock: -w -E -c
  ionice: -c -n
  nice: -n
  nohup: ""
  setsid: ""
  sshpass: -P -d -f -p
  stdbuf: -i -o -e
  sudo: -u -g -h -p
  time: ""
  timeout: -s -k --signal --kill-after
  tini: ""
  unbuffer: ""
  xvfb-run: -e -f -n -p -s -w --server-args
