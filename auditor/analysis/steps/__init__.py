"""Determine what the steps of a job do: build, push, sign, attest, scan, deploy, migrate.

This package is independent of CI products. A collector creates a `JobContext` for each job (`context.py`). It passes
the script of the job to `run_script` (`scripts/scripts.py`), or single commands to `interpret`
(`commands/interpreting.py`). Afterwards, `context.actions` contains the facts.

`across_jobs.py` combines the actions of a job with those of earlier jobs.
"""
