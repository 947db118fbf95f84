"""Build `verify.html`: `python -m auditor.browser.build TARGET`."""
