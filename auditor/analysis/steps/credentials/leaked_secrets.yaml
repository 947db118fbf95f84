# Programs by how they treat secrets. Keep each list sorted.

# Commands that the shell runs itself. Other users of the machine cannot see their arguments, because they start no
# process.
# Add a builtin of sh or Bash.
shell_builtins:
  - ((
  - .
  - ":"
  - "["
  - "[["
  - alias
  - break
  - cd
  - continue
  - declare
  - echo
  - eval
  - exit
  - export
  - false
  - getopts
  - hash
  - let
  - local
  - printf
  - pushd
  - pwd
  - read
  - readonly
  - return
  - set
  - shift
  - source
  - test
  - trap
  - true
  - type
  - typeset
  - umask
  - unset
  - wait

# Programs whose output contains what they read, also shortened or encoded. A secret that passes through them is still
# one.
# Add a program that changes only the form of a text.
text_filters:
  - awk
  - base64
  - cat
  - cut
  - echo
  - grep
  - head
  - od
  - paste
  - printf
  - rev
  - sed
  - sort
  - tail
  - tee
  - tr
  - uniq
  - xargs
  - xxd

# Programs whose arguments only name files and their owners.
path_programs:
  - chgrp
  - chmod
  - chown
  - cp
  - df
  - du
  - ln
  - ls
  - mkdir
  - mv
  - readlink
  - realpath
  - rm
  - rmdir
  - stat
  - touch
