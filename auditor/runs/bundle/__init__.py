"""Evidence bundles: a ZIP file with runs and reports that third parties can verify offline.

    index.html, evidence.xlsx, csv/…   reports for assessors and other programs (auditor/runs/assessment)
    register/                          the register of changes for the period, if the store has one (`register`)
    inputs.json                        what the reports depend on besides the runs (`deriving`)
    store/                             run store with the records up to the end of the period (`selection`), and its contents
    manifest.json                      description of the bundle, with the SHA-256 of all files above
    SHA256SUMS                         the same hashes for `sha256sum -c`, and the hash of manifest.json
    signature.json                     optional signature of manifest.json: a DSSE envelope (`signing`)
    timestamp.tsr                      optional RFC 3161 timestamp of signature.json, else of manifest.json

The same input gives the same files, except for the signature and the timestamp. A bundle can be malicious: it is never
unpacked to disk, `archive` limits its size, and `verifying` defines the order of the checks.
"""

MANIFEST = "manifest.json"
INPUTS = "inputs.json"
SUMS = "SHA256SUMS"
SIGNATURE = "signature.json"
STAMP = "timestamp.tsr"
STORE = "store/"
CLOSING = frozenset({MANIFEST, SUMS, SIGNATURE, STAMP})
"""Files that the manifest does not list, because they are created from it."""
