"""What asking GitHub costs: requests for a repository, cold and unchanged, and how time and memory grow with their
number, against the one of the tests."""

from __future__ import annotations

import os
import tempfile
from pathlib import Path
from unittest import mock

from tests import bench_page
from tests.github import compliant
from tests.github.server import GitHub

TITLE = "## Requests to GitHub"
SIZES = (1, 20, 200)


def measure(folder: Path) -> list[str]:
    """Rows of a table with its head."""
    from tests.bench import run

    made = compliant.world()
    names = compliant.copies(made, "my-org/pay", SIZES[-1])
    rows = []
    with (
        GitHub(made, checked=False, limit=10**6) as github,
        mock.patch.dict(os.environ, GITHUB_TOKEN=compliant.ADMINISTRATOR),
    ):
        for size, files in [*((size, False) for size in SIZES), *((size, True) for size in SIZES[:-1])]:
            place = folder / f"github-{size}-{files}"
            place.mkdir()
            listed = ", ".join(names[:size])
            (place / "auditor.yaml").write_text(
                f'sources: {{github: {{api_url: "{github.url}", repositories: [{listed}], files: {str(files).lower()}, since: 28d}}}}\n'
            )
            for state in ("cold", "unchanged"):
                spent = github.spent()
                cost = run(["collect", "-q", "-o", "evidence.json", "--record", "answers"], place)
                what = f"{size} repositor{'y' if size == 1 else 'ies'}{' with files' * files}, {state}"
                rows.append(
                    f"| {what} | {(github.spent() - spent) / size:.1f} | {cost.wall:.2f} s | {cost.cpu:.2f} s | {cost.peak:.0f} MB |"
                )
    return [
        TITLE,
        "",
        "`auditor collect` from the fake GitHub of the tests, on the same machine. `python -m tests.bench_github` writes this part.",
        "",
        "| what | requests that count, each | wall | processor | peak memory |",
        "|---|---|---|---|---|",
        *rows,
    ]


if __name__ == "__main__":
    with tempfile.TemporaryDirectory() as temporary:
        bench_page.write(measure(Path(temporary)))
