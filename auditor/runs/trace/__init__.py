"""Trace an image: its digest, signatures, commit, approvals and release pipeline.

A missing part is shown with the data source that provides it. The trace of a workload shows how it is updated, what it
runs, and the traces of its images.
"""
