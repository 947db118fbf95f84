# Words that the outline of a command keeps. See outlines.py.

# The number of words in the subcommands of a program. Any other program has one.
subcommand_words:
  argocd: 2
  aws: 2
  az: 3
  cargo: 2
  docker: 2
  doctl: 3
  dotnet: 3
  flux: 2
  gcloud: 3
  gh: 2
  git: 3
  helm: 2
  kubectl: 3
  oc: 2
  podman: 2

# Programs whose first operand is data.
without_subcommands: [awk, base64, bash, cat, echo, eval, grep, htpasswd, jq, printf, sed, sh, sshpass, test, tr]

# Controls find these even inside a longer word, as in `predeploy`.
stems: [argocd, build, compile, deploy, ggshield, gitguardian, gitleaks, helm, kubectl, lint, migrat, promote, publish,
  push, release, ripsecrets, rollout, seekret, shipit, talisman, terraform, trufflehog, upload, vuln]

# Whole words that show the purpose of a command, besides the names of environments and of migration tools.
purposes: [all, apply, audit, ci, db, detect, down, drop, e2e, exec, fmt, format, fresh, jest, load, login, pytest, reset,
  rollback, rspec, run, sast, scan, schema, secret, secrets, security, setup, ship, spec, sql, style, sync, tests, "true",
  typecheck, up, vitest, wipe]

# Extensions of scripts and settings.
extensions: [bash, cjs, conf, exs, go, hcl, jar, js, json, mjs, php, ps1, py, rb, sh, sql, tf, tfvars, toml, ts, txt, xml, yaml,
  yml]
