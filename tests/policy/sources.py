"""The source of a small control."""

SOURCE = """# METADATA
# title: Every job is named
# description: Why.
# custom:
#   severity: medium
#   aspects: [design]
#   subjects: [job]
#   per: repository
#   remediation: Name it.
#   added_in: "1"
package controls.own.named
"""
