"""Read images from registries and verify their signatures and attestations.

- client.py, login.py, accounts.py: requests to a registry and its credentials
- attachments.py: finds everything that is attached to an image
- verification.py: verifies signatures
- provenance.py, sbom.py: read the content of attestations
- facts.py: converts the results into facts
"""
