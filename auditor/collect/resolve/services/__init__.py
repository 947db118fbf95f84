"""Derive the fact `service`: how many people it takes to change production with each repository.

1. `audit` indexes the facts and gaps of all sources.
2. `accounts`, `branches`, `code_owners`, `environments` and `ci_server` turn them into groups, branches and gates.
3. `production_jobs` selects the jobs of a repository, `packages` those that publish. `workflows` and `gocdnext`
   determine how each one can run; `credentials` determines which runs get the secrets and cloud roles of a job.
4. `handovers` adds the paths through other repositories, `gitops` the branches that Argo CD or Flux deploys,
   `other_systems` those that another system deploys, `cluster_access` the permissions in clusters, and
   `changed_deliveries` the deliveries that someone changed there.
5. `inputs` adds the paths through all other inputs of these jobs and branches, such as actions and variables.
6. `credentials` also adds the machine accounts that act for people, and those that outsiders get.
7. `paths` combines them, and `counting` counts the people with `auditor/analysis/people`. `bases` records why
   each job counts.
8. `access` and `access_accounts` keep the names: who has which permission, and who can act alone.
9. `job_reviews` lists the paths of each job that need no review, for the process `reviewed`.
10. `plans` adds to each step of a plan the jobs that it stops, and the settings that it deletes.
11. `uncounted` adds the questions about jobs that no count includes.

Evidence that is configured but unread becomes `unread` in the permissions. A source that is not configured becomes an
assumption (`assumptions`), except for GitHub, because every path through Git depends on its rules.
"""
