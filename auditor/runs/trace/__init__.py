"""Trace an image: its digest, signatures, commit, approvals and release pipeline.

A missing part is shown with the data source that provides it. The trace of a workload shows how it is updated, what it
runs, and the traces of its images.
"""

from auditor.runs.trace.gocdnext import find_versions, match_versions, trace_version
from auditor.runs.trace.image_page import trace_image
from auditor.runs.trace.images import find_images, full_name, match_images
from auditor.runs.trace.page import Page, Section, Statement
from auditor.runs.trace.workload_page import trace_workload
from auditor.runs.trace.workloads import find_workloads, match_workloads, suggest_workloads

__all__ = [
    "Page",
    "Section",
    "Statement",
    "find_images",
    "find_versions",
    "find_workloads",
    "full_name",
    "match_images",
    "match_versions",
    "match_workloads",
    "suggest_workloads",
    "trace_image",
    "trace_version",
    "trace_workload",
]
