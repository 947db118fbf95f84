"""Reads a running cluster through its API server.

granting: the role that allows exactly the requests for the objects in `../resources.py`.

login, api: credentials from the kubeconfig, and requests.

kept_fields: the list of the fields that are kept of each kind. field_rules, containers, config_maps and secret_metadata
implement its rules, and redact applies them before a response is stored.

projection: summarizes the kept fields.

reading: turns responses into the same objects as manifests.

survey, production, publishers: find the production namespaces and first-party images, before other sources are read.

webhooks, active_policies: determine whether policies are active.

pods, analysis_runs: what the Pods of each workload run, and results of earlier analyses.

roles, deployers, secrets: permissions, accounts that deploy to production, and ages of Secrets.

probing, admission_errors: test whether the cluster rejects an unsigned image.

rights: permissions of the account, for `auditor doctor`.
"""
