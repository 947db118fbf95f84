"""Build `verify.html`: `make verify-page`, or `python -m auditor.browser.build TARGET`.

    inputs.py      what `.ci/tools verify-page` prepares: downloads.py and engine.py, kept by cache.py
    product.py     the files of `auditor` that the page contains, and its version
    runtime.py     Pyodide with the Python packages, compiled to bytecode by precompile.mjs
    licenses.py    the licenses of everything in the page
    document.py    the HTML file, with the placeholders of page/page.html

The same commit gives the same bytes: the page contains no time and no path.
"""
