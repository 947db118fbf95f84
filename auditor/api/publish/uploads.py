"""Upload the report to code scanning. For a pull request, GitHub then shows the findings that its base does not
have."""

import base64
import gzip
import time

from auditor.api.publish.destination import Server, Target
from auditor.model.report import Report
from auditor.readers.http.errors import RequestError
from auditor.readers.text import redact
from auditor.reports import sarif_github
from auditor.reports.common.words import one_line

MAX_STATUS_REQUESTS = 6
"""Maximum number of status requests, after 1, 2, 3 … seconds."""


def send(server: Server, target: Target, report: Report) -> str:
    """Upload the report and return the outcome as a sentence. Raises RequestError, also if GitHub rejects the file, and
    NothingToUpload."""
    compressed = gzip.compress(sarif_github.render(report).encode(), mtime=0)
    body = {"commit_sha": target.analysed, "ref": target.ref, "sarif": base64.b64encode(compressed).decode("ascii")}
    path = f"/repos/{target.repository}/code-scanning/sarifs"
    upload = server.send("POST", path, body)
    outcome = f"Uploaded the report for {target.ref} to code scanning."
    identity = upload.get("id") if isinstance(upload, dict) else None
    for number in range(1, MAX_STATUS_REQUESTS + 1) if identity else ():
        state = server.send("GET", f"{path}/{identity}")
        if state.get("processing_status") == "complete":
            return outcome
        if state.get("processing_status") == "failed":
            errors = "; ".join(map(str, state.get("errors") or ["it gives no reason"]))
            raise RequestError(f"GitHub rejects the file: {redact.remove_secrets(one_line(errors)[:500])}")
        time.sleep(number)
    return f"{outcome} GitHub is still processing it."
