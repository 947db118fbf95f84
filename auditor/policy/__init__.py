"""Load policies, evaluate controls with them, and assemble the report.

1. `shards` divides the evidence by repository or cluster. A policy reads a fact as `input.TYPE[ID]`.
2. `engine` returns the resources and failures of each control.
3. `fold` combines them with the gaps into statuses, and `assemble` builds the report.
4. The controls about confirmations run in a second pass, because the questions depend on the other results.
5. So do the controls that read the table of services. They belong to no prerequisite, so they cannot change the table.
   The report is then built again, so that waivers, questions and the baseline apply to their results too.
6. `same_defects` links the findings for a defect that both the files and a running cluster have.

`evaluation` runs these steps. `build_report` applies the confirmations and the baseline, and adds the table of
services. This package imports no collector: `auditor.sources` provides their names and fact types.
"""
