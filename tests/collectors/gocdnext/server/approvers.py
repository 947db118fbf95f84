"""The groups that can approve a gate."""

GATE = """\
stages: [_compliance_gate]
jobs:
  _compliance_gate: {stage: _compliance_gate, approval: {approver_groups: [security, missing], required: 2}}
"""


def members(evidence):
    return {fact.name: [member.partition("@")[0] for member in fact.members] for fact in evidence.server_group.values()}


def enforced(evidence):
    return {gate.name: gate.enforced for gate in evidence.server_gate.values()}
