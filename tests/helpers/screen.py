"""Read the parts of what `auditor audit` and `auditor explain NUMBER` print."""

import re


def read_marks(text: str) -> dict[str, str]:
    """Return the name of each row in the table of services -> its six marks, such as `✓✕✕–??`."""
    rows = re.findall(r"(?m)^  (\S.*?)((?: +[✓✕!?–]){6}) *$", text)
    return {name: marks.replace(" ", "") for name, marks in rows}


def read_people(text: str) -> dict[str, str]:
    """Return the name of each row in the table of services -> its mark for the number of people."""
    return {name: marks[0] for name, marks in read_marks(text).items()}


def read_part(text: str, label: str) -> str:
    """Return the text after the first label such as `Not read`, with its indented lines, on one line."""
    match = re.search(rf"(?m)^{label}:(.*(?:\n .*)*)", text)
    assert match, f"No line begins with `{label}:`\n{text}"
    return " ".join(match[1].replace("\\\n", "").split())


def read_problems(text: str) -> list[str]:
    """Return the text of each numbered problem on one line, without its number."""
    listed = text.partition("\nProblems: ")[2].partition("\nNot read:")[0]
    return [" ".join(each.split()) for each in re.split(r"(?m)^\d+\. ", listed)[1:]]
