# Options of commands that start another command. Keep each list sorted.

# Options of `docker run` without a value. If one is missing here, auditor skips the word after it.
run_flags:
  - --build
  - --compatibility
  - --detach
  - --init
  - --interactive
  - --no-TTY
  - --no-deps
  - --privileged
  - --quiet-pull
  - --read-only
  - --remove-orphans
  - --rm
  - --service-ports
  - --tty
  - --use-aliases
  - --verbose
  - -T
  - -d
  - -i
  - -it
  - -t
  - -ti
