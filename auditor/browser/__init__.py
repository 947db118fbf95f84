"""`verify.html`: one file that runs `auditor verify` in a browser.

session.py    what the page calls in Python
reading.py    the summary, the tables and the exported conclusions of a verified bundle
page/         the page, and the Web Worker that runs Python with Pyodide
regorus/      the policy engine as a WebAssembly module
build/        `make verify-page`
"""
