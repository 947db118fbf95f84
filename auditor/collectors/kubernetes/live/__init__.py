"""Reads a running cluster through its API server.

granting: the role that allows exactly the requests for the objects in `../resources.py`.

login, api: credentials from the kubeconfig, and requests.

redact, projection, secret_metadata: remove secrets and irrelevant fields from responses before they are stored.

reading: turns responses into the same objects as manifests.

webhooks, active_policies: determine whether policies are active.

pods, analysis_runs: images that run, and results of earlier analyses.

roles, deployers, secrets: permissions, accounts that deploy to production, and ages of Secrets.

probing, admission_errors: test whether the cluster rejects an unsigned image.

rights: permissions of the account, for `auditor doctor`.
"""
