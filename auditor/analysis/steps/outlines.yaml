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

# Common words in subcommands, besides those in the catalog of tools.
subcommands: [access, account, activate, add, addons, admin, alias, am, analyze, api, archive, artifact, assets, assume,
  attach, auth, backup, bench, blob, branch, bucket, bump, bundle, cache, caller, cancel, change, changelog, checkout,
  cherry, clean, cleanup, clear, clippy, clone, close, cloudfront, cluster, collect, comment, commit, completion,
  compose, config, configure, connect, context, convert, copy, coverage, credentials, cron, disable, dispatch, doc,
  docs, download, dump, edit, enable, ensure, env, export, extract, fetch, file, files, fix, flush, for, gen, group,
  identity, image, images, import, index, init, inspect, invalidate, invalidation, invoke, issue, job, jobs, key, keys,
  label, link, lock, log, logout, merge, mod, notify, open, pack, package, parameter, parameters, password, patch, pick,
  ping, plugin, post, pr, prepare, prune, pull, purge, put, python, query, rebase, refresh, register, reload, remote,
  remove, render, report, restart, restore, role, save, scale, seed, send, serve, server, service, set, sign, snapshot,
  sourcemaps, ssm, start, stash, stop, storage, sts, submit, submodule, subtree, switch, tag, task, tidy, token, tool,
  trigger, uninstall, update, upgrade, use, user, validate, value, verify, version, vet, view, wait, warm, watch,
  workflow, write]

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
