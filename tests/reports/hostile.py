"""A report in which names contain commands and markup. Each name is used as a repository, resource, file, person and
message."""

from auditor.model.evidence import Assumed, Unsupported
from auditor.model.gap import Gap
from auditor.model.place import At
from auditor.model.report import Checkout, ImportedFinding, ImportedRun, Reason, Report, Result, WaiverLine
from tests.reports import minimal

NAMES = {
    "plain": "my-org/app#prod/deploy",
    "quotes": "a \"b\", 'c'; d \\ e",
    "formula": "=1+1",
    "formula-after-semicolon": "x;=1+1;\"=2+2;'=3+3;\t=4+4",
    "formula-plus": "+1+1",
    "formula-minus": "-1+1",
    "formula-at": "@SUM(A1)",
    "formula-in-line": "x\n=1+1\n;@SUM(A1)",
    "formula-link": '=HYPERLINK("https://evil.example";"x")',
    "apostrophe": "'x",
    "command": "::error::x",
    "commands": "x\n::warning::y\r::set-output name=a::b\n  ##[error]z\n##vso[task.complete]a\n##teamcity[buildStop]",
    "azure": "##vso[task.setvariable variable=a]b",
    "teamcity": "##teamcity[buildProblem description='x']",
    "umlauts": "Übergröße/straße-ñ-é",
    "decomposed": "U\u0308bergro\u0308\u00dfe",
    "chinese": "支付/发布流程，生产",
    "hebrew": "שלום/ייצור",
    "arabic": "الإنتاج/نشر (1)",
    "emoji": "🚀 👩‍💻 🇩🇪",
    "spaces": "a  b   c",
    "tabs": "a\tb",
    "lines": "a\nb\r\nc",
    "pipes": "a | b || c",
    "backticks": "a ` b `` c ```",
    "html": "<script>alert(1)</script><img src=x onerror=alert(2)>&lt;b&gt;",
    "comment": "--> </details></table></style></script><!--",
    "cdata": "]]><x/>",
    "entity": "&amp; &#x41; &copy",
    "nul": "a\x00b\x07c\x1b[31md\x7f\x85e",
    "direction": "a\u202egnp.exe\u2066b\u200fc",
    "unseen": "a\u200bb\ufeffc\u00add\U000e0041",
    "surrogate": "a\ud83d b\udce9",
    "noncharacter": "a\ufffe\uffffb",
    "excel-escape": "a_x000D_b_x0041_",
    "link": "https://evil.example/x www.evil.example ftp://evil.example evil@evil.example mailto:a@evil.example",
    "markdown-link": "[x](https://evil.example) ![y](https://evil.example/y.png) <https://evil.example> [z]: /u",
    "mention": "@kim @my-org/team",
    "reference": "#123 GH-123 my-org/app#1 !12 ~bug %v1 $5 &7 my-org/app!3",
    "commit": "3f2a9c1b7d10a5e4c3b2a1908f7e6d5c4b3a2918 my-org/app@3f2a9c1b7d10a5e4c3b2a1908f7e6d5c4b3a2918 3f2a9c1",
    "markup": "*a* _b_ **c** ~~d~~ # e\n# f\n- g\n1. h\n> i\n---\n$x$ :tada: [ ] [x] [^1]",
    "number": "0012",
    "long": "x" * 10_000,
    "long-words": "abc " * 2_500,
}
"""What is tried -> the name."""

CONTROL = "duties.gate_quorum"
RISK = minimal.CONTROLS[CONTROL].risk


def _source(name: str) -> str:
    return f"source-{name}"


def results(name: str, text: str, number: int) -> list[Result]:
    """Return a failed, an unknown and a waived result with the name in all their texts."""
    first = minimal.finding(text, _source(name), 7, fix=f"Do it: {text}\n\n    {text}\n::error::x", pointer=f"/{text}")
    second = minimal.finding(f"also {text}", _source(name), 8, pointer="")
    fields = {"container": text, "about": text}
    return [
        minimal.result(CONTROL, "fail", text, findings=[first, second], **fields),
        minimal.result("digests.plugins_pinned", "unknown", text, reasons=[Reason(text=text), Reason(gap=number)], **fields),
        minimal.result("digests.deploy_by_digest", "waived", text, findings=[first], waiver=number, **fields),
    ]  # fmt: skip


def report(*names: str) -> Report:
    """Return a report with these names (default: all)."""
    tried = {name: NAMES[name] for name in names or NAMES}
    texts = list(tried.values())
    text = texts[0] if names else NAMES["commands"]
    return minimal.make(
        [result for number, (name, value) in enumerate(tried.items()) for result in results(name, value, number)],
        organization=text,
        containers=dict.fromkeys(texts, "repository"),
        sources={"configuration": minimal.SOURCES["configuration"]}
        | {_source(name): minimal.changed(minimal.source(name), uri=value) for name, value in tried.items()},
        gaps=[
            Gap("gate", value, value, "test.unread", hint=value, source=_source(name), line=3)
            for name, value in tried.items()
        ],
        waivers=[
            WaiverLine(
                control="digests.deploy_by_digest",
                subject=value,
                reason=value,
                requested_by=value,
                approved_by=value,
                expires="2027-01-31",
                state="in force",
                matched=[value],
                at=At(source="configuration", line=31, column=5),
            )
            for value in texts
        ],
        checkout=Checkout(uri="https://github.com/my-org/app", revision="3f2a9c1b7d10", branch=text),
        other_namespaces=texts,
        unsupported=[Unsupported(product="GitHub Actions", files=texts)],
        assumed=[Assumed(what=value, value=value, line=value, code="test.assumed", subject=value) for value in texts],
        imported=[
            ImportedRun(
                tool=value, version=value, findings=[ImportedFinding(rule=value, level="error", message=value, file=value, line=3)]
            )
            for value in texts
        ],
    )  # fmt: skip
