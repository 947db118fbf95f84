"""`python -m tests.bench_registry [IMAGES]`: what it costs to verify images in a registry; writes its part of
reports/bench.md.

Each image has a signature, an SBOM and provenance, as cosign 2 keeps them, in docker's own registry on this machine.
`cosign verify` and two `cosign verify-attestation` for each do the same, as many at a time as there are processors; of
them a sample is measured and scaled, which the table says.
"""

from __future__ import annotations

import json
import os
import subprocess
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import suppress
from pathlib import Path
from typing import Any

from tests import bench, bench_page, real
from tests.registry.test_real import push, running
from tests.registry.writing import CYCLONEDX, SLSA, Shelf, pem, provenance, sbom

TITLE = "## Images in a registry"
IMAGES, SAMPLE, COMPONENTS = 200, 20, 500
TIMES = 5
"""How often each is measured: the run that took the least processor time counts."""
Measured = tuple[bench.Cost, float, float]
"""What it costs, also the registry, and the requests for each image."""
CONFIGURATION = """\
organization: my-org
scope:
  production: {{images: ["{address}/*"]}}
  signers: [{{name: release, public_key: cosign.pub}}]
sources:
  registry:
    images:
{images}
"""


def component(number: int) -> dict[str, Any]:
    """A package of Debian in the shape that syft 1.18 gives it: of 800 the mean is 1,535 bytes."""
    name, version = f"libpart{number}-dev", f"3.6.{number}-1"
    purl = f"pkg:deb/debian/{name}@{version}?arch=amd64&distro=debian-12"
    spelled = [
        f"cpe:2.3:a:{part}:{other}:{version}:*:*:*:*:*:*:*"
        for part in (name, "libpart", "part")
        for other in (name, "part")
    ]
    said = [
        ("package:foundBy", "dpkg-db-cataloger"),
        ("package:type", "deb"),
        ("package:metadataType", "dpkg-db-entry"),
    ]
    said += [("cpe23", part) for part in spelled[1:]]
    said += [("location:0:path", f"/usr/share/doc/{name}/copyright"), ("location:1:path", "/var/lib/dpkg/status")]
    said += [("location:2:path", f"/var/lib/dpkg/info/{name}.md5sums"), ("metadata:installedSize", "247")]
    return {
        "bom-ref": f"{purl}&package-id=4998ded886abf971",
        "type": "library",
        "publisher": "The maintainers of a part <parts@lists.example.org>",
        "name": name,
        "version": version,
        "licenses": [{"license": {"id": "GPL-2.0-only"}}, {"license": {"name": "public-domain"}}],
        "cpe": spelled[0],
        "purl": purl,
        "properties": [{"name": f"syft:{key}", "value": value} for key, value in said],
    }


def fill(address: str, images: int) -> list[str]:
    """The references of the images."""
    found, components = [], [component(number) for number in range(COMPONENTS)]
    for number in range(images):
        shelf = Shelf(f"{address}/my-org/app-{number}")
        digest = shelf.image("v1.0", text=str(number))
        shelf.sign(digest)
        shelf.attest(digest, CYCLONEDX, sbom(digest) | {"components": components})
        shelf.attest(digest, SLSA, provenance())
        push(shelf)
        found.append(f"{address}/my-org/app-{number}@{digest}")
    return found


def cosign(program: Path, references: list[str], folder: Path) -> tuple[float, float]:
    """Seconds of wall and processor time for all of them."""
    how = ["--key", "cosign.pub", "--insecure-ignore-tlog"]
    how += ["--new-bundle-format=false"]
    commands = [
        [str(program), *command, *how, reference]
        for reference in references
        for command in (
            ["verify"],
            ["verify-attestation", "--type", "cyclonedx"],
            ["verify-attestation", "--type", "slsaprovenance1"],
        )
    ]

    def one(command: list[str]) -> None:
        subprocess.run(command, cwd=folder, capture_output=True, check=True, env=os.environ | {"HOME": str(folder)})

    began, spent = time.perf_counter(), os.times()
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        list(pool.map(one, commands))
    after = os.times()
    used = after.children_user + after.children_system - spent.children_user - spent.children_system
    return time.perf_counter() - began, used


def moment() -> str:
    """As answers are kept with it."""
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


def asked(answers: Path, since: str) -> int:
    """How many questions were answered since then."""
    return sum(json.loads(record.read_bytes())["given"] >= since for record in (answers / "requests").iterdir())


def served() -> float:
    """Seconds of processor time of the registry, the one process that this one has started and not ended."""
    for place in Path("/proc").glob("[0-9]*/stat"):
        with suppress(OSError):  # another one that ends meanwhile
            said = place.read_text(encoding="utf-8").rpartition(") ")[2].split()
            if int(said[1]) == os.getpid():
                return (int(said[11]) + int(said[12])) / os.sysconf("SC_CLK_TCK")
    return 0.0


def table(folder: Path, images: int = IMAGES) -> str:
    program = real.tool("cosign")
    with running(folder) as address:
        references = fill(address, images)
        (folder / "cosign.pub").write_bytes(pem())

        def collect(cache: str, which: list[str], *, replayed: bool = False) -> Measured:
            """With a cache of its own, as a user has it."""
            listed = "\n".join(f"      - {reference}" for reference in which)
            (folder / "auditor.yaml").write_text(CONFIGURATION.format(address=address, images=listed))
            time.sleep(1)  # times are kept in whole seconds
            since, before, answers = moment(), served(), folder / cache / "auditor/answers"
            how = ["--replay", str(answers)] if replayed else []
            cost = bench.run(["collect", "-q", *how, "-o", "evidence.json"], folder, XDG_CACHE_HOME=str(folder / cache))
            return cost, served() - before, asked(answers, since) / len(which)

        single = collect("one", references[:1])
        start = min(collect("one", references[:1])[0].cpu for _ in range(TIMES))
        sample = references[:: max(1, images // SAMPLE)]

        def compare() -> Measured:
            """The same with cosign, scaled from the sample."""
            before, scale = served(), images / len(sample)
            wall, cpu = cosign(program, sample, folder)
            return bench.Cost(wall * scale, cpu * scale, 0), (served() - before) * scale, 0

        rounds = [  # by turns, as other programs take more at one time than at another
            (
                collect(cache, references),
                collect(cache, references),
                collect(cache, references, replayed=True),
                compare(),
            )
            for cache in map(str, range(TIMES))
        ]
    first, second, replayed, other = (
        min(runs, key=lambda run: run[0].cpu + run[1]) for runs in zip(*rounds, strict=True)
    )
    wall, cpu, theirs = other[0].wall, other[0].cpu, other[1]
    times, work = wall / first[0].wall, (cpu + theirs) / (first[0].cpu + first[1])
    both = [cost.cpu + registry for cost, registry, _ in (first, second)]
    rows = {"one image": single, f"{images} images, the first time": first, "again, with nothing changed": second}
    rows["the same answers with `--replay`, without servers"] = replayed
    return "\n".join(
        [
            f"{TITLE}\n",
            (
                f"{images} images, each with a signature, an SBOM of {COMPONENTS} components, each of 1.3 kB, as syft "
                f"writes them, and provenance.  Docker's registry runs on the same {os.cpu_count()} processors. Other "
                "programs may have kept them busy: read the processor time. The first row is a single run, each "
                f"other the least of {TIMES}.\n"
            ),
            "| | requests for each image | time | processor time | that of the registry | memory |",
            "|---|---|---|---|---|---|",
            *(
                (
                    f"| `auditor collect`: {what} | {requests:.1f} | {cost.wall:.2f} s | {cost.cpu:.2f} s | "
                    f"{registry:.2f} s | {cost.peak:.0f} MB |"
                )
                for what, (cost, registry, requests) in rows.items()
            ),
            (
                f"| `cosign verify` and two `cosign verify-attestation` each, {os.cpu_count()} at a time (scaled from "
                f"{len(sample)} images) | | {wall:.0f} s | {cpu:.0f} s | {theirs:.1f} s | |"
            ),
            "",
            (
                f"The first time takes {times:.1f} times less time than cosign (the target is 10), and {work:.1f} "
                "times less processor time with that of the registry."
            ),
            (
                f"The second takes {first[0].wall / second[0].wall:.1f} times less time than the first (the target is "
                f"5), and {both[0] / both[1]:.1f} times less processor time with that of the registry."
            ),
            "",
            (
                f"What bounds the first is the registry, which takes {100 * first[1] / both[0]:.0f} % of the "
                f"processor time: {1000 * first[1] / first[2] / images:.1f} ms for each request."
            ),
            f"If the auditor itself took none, cosign would take {(cpu + theirs) / first[1]:.0f} times as much.",
            (
                f"Of the second {100 * second[1] / both[1]:.0f} % are the registry's, "
                f"{1000 * second[1] / second[2] / images:.1f} ms for each request, and {100 * start / both[1]:.0f} % "
                "are what an audit of one image takes."
            ),
            (
                f"If nothing but these two were left, it would take {both[0] / (second[1] + start):.1f} times less "
                "than the first. The rest goes into asking: what was found about an unchanged digest is kept."
            ),
            "A replay verifies everything anew, since others check recorded answers that way.",
            "`python -m tests.bench_registry` measures it.",
            "",
        ]
    )


def main() -> None:
    images = int(sys.argv[1]) if len(sys.argv) > 1 else IMAGES
    with tempfile.TemporaryDirectory() as folder:
        bench_page.write(table(Path(folder), images).splitlines())


if __name__ == "__main__":
    main()
