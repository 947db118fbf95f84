# commitlint
programs: [commitlint]
lists:
  idle_arguments: --print-config -v
