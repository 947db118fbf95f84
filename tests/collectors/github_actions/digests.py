"""The configuration for tests of digests."""

CONFIGURATION = """
organization: my-org
scope: {production: {namespaces: [prod], environments: [production]}}
sources: {github_actions: {path: .github/workflows}}
"""
