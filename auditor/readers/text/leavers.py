"""Read a list of leavers from a CSV file, as HR systems and spreadsheets save it."""

import csv
import io
import re
import unicodedata
from collections.abc import Iterator, Mapping, Sequence
from datetime import date, timedelta
from typing import NamedTuple

from auditor.model.configuration import LeaversFile
from auditor.readers.text.text_cache import cache_by_arguments
from auditor.readers.text.yaml import TextError, decode_own_file
from auditor.words import clip, plural

MOST_TITLE_ROWS = 20
_HEADERS = {
    "login": r"(github)?(login|username|user|account|handle)(name)?|github(id)?",
    "address": r"(work|business|company|primary|employee)?e?mail(address)?(primary)?(work)?",
    "name": r"(full|display|employee|legal|preferred)?name|employee|person|worker|leaver",
    "first": r"(legal)?(first|given)name|vorname|prénom",
    "last": r"(legal)?(last|family)name|surname|nachname|nom",
    "status": r"(employment|employee|worker)?status",
    "last day": r"last(working)?day(worked|ofwork|ofemployment)?|letzterarbeitstag",
    "date": r"(dateof)?(termination|term|leaving|leave|exit|separation|departure|offboarding)(date)?"
    r"|(date)?(left|terminated)(on|at|date)?|austritt(sdatum)?|datede(sortie|départ)",
    "planned end": r"(dateof)?(employment|contract)?end(date)?",
    "other date": r"(effective)?date",
}
"""Type of column -> pattern for the letters of its header, without remarks in parentheses."""
_REMARK = re.compile(r"\((?!.*\b(?:id|no|nr|number|manager|supervisor|hire|start)\b).*\)")
"""A remark in a header, unless it changes the meaning, as in `Employee (ID)` or `Email (manager)`."""
_PLACEHOLDER = re.compile(
    r"[\W_0]*(?:n\W*[adv]|k\W+a|nan|nil|no|none|null|blank|empty|missing|unknown|undefined|pending|tb[acd]|todo|x+|keiner?"
    r"|not (?:applicable|available|found|provided|set)|no (?:account|e-?mail|github|login)(?: account)?)\W*"
    r"|[\W_0]*|#\w+[!?]|9999-12-31.*|\d\d\W\d\d\W9999",
    re.IGNORECASE,
)
"""What people, spreadsheets and HR systems write instead of a missing value."""
_MONTHS = "january february march april may june july august september october november december".split()  # noqa: SIM905
_TIME = re.compile(r"(?:t|,? +)\d{1,2}:\d\d.*")
_WEEKDAY = re.compile(r"^(?:mon|tue|wed|thu|fri|sat|sun)[a-z]*\.?,? +")
_SUMMARY = re.compile(
    r"(?:#|(?:grand |sub)?total|generated|exported|end of report)(?:[ :]|$)|(?:sum|summe|gesamt|count) ?(?:[:\d]|$)"
    r"|\(?\d+ (?:rows|records)|```$",
    re.IGNORECASE,
)
_ACTIVE = frozenset({"active", "actif", "aktiv", "onboarding", "on leave"})
_ORDER_HINT = "Set `date_order: DMY` or `MDY` in `scope.leavers_file`, or save the dates as YYYY-MM-DD."

Problem = tuple[int, str, str]
"""A line, what is wrong in it, and what to do."""


class Row(NamedTuple):
    """A person and their last day (YYYY-MM-DD)."""

    line: int
    logins: list[str]
    addresses: list[str]
    names: list[str]
    left_on: str


def read_leavers(data: bytes, file: LeaversFile) -> tuple[list[Row], list[Problem]]:
    """Return the rows that were understood, and the problems of the others."""
    if data.startswith((b"PK\x03\x04", b"\xd0\xcf\x11\xe0")):
        return [], [(1, "the file is a workbook", "Save the sheet as CSV.")]
    try:
        text = decode_own_file(data)
    except TextError as error:
        return [], [(error.line, "the file mixes two encodings", "Save it as CSV UTF-8.")]
    if "\0" in text[:2]:
        return [], [(1, "the file seems to be UTF-16 without a byte order mark", "Save it as CSV UTF-8.")]
    table = _find_table(text, file)
    if table is None:
        hint = (
            "Name the columns `login` and `last day`, or set `name_column` and `date_column` in `scope.leavers_file`."
        )
        return [], [(1, "no row has headers for a person and a date", hint)]
    columns, width, records, problems = table
    # Some programs end each row with a separator.
    padded = max(width, min((len(cells) for _, cells in records if any(map(_list_dates, cells))), default=0))
    dated, undated = [], []
    for line, cells in records:
        values = _select_values(cells, columns)
        logins = [re.sub(r"^(?:@|(?:https?://)?github\.com/)", "", one).rstrip("/") for one in values["login"]]
        # Beside a first name, a single word under `Name` is the last name or a nickname.
        names = [name for name in values["name"] if " " in name or not values["first"]]
        names = names or [" ".join([*values["first"][:1], last]) for last in (values["last"] or values["name"])[:1]]
        row = Row(line, logins, values["address"], names, next(iter(values["date"]), ""))
        statuses, headers = {one.lower() for one in values["status"]}, _find_columns(cells, file)
        if headers == columns or (_SUMMARY.match(next(filter(None, cells))) and not _list_dates(row.left_on)):
            continue
        if headers and row.left_on:
            problems.append((line, "the row looks like the headers of another table", "Keep one table in the file."))
        elif any(cells[width:]) or (len(cells) > padded and columns["date"] != [width - 1]):
            hint = "Put quotes around each value that contains the separator, or add the missing header."
            problems.append((line, f"the row has {len(cells)} cells, but there are {width} headers", hint))
        elif not row.left_on and statuses & _ACTIVE and "terminated" not in statuses:
            continue
        elif not (logins or row.addresses or names):
            problems.append((line, "the row has no name", "Enter the login or e-mail address, or remove the row."))
        elif row.left_on:
            dated.append(row)
        else:
            undated.append(line)
    if undated:
        hint = "Enter the last day. Remove current employees, or mark them as `active` in a column `status`."
        problems.append((undated[0], f"the last day is missing ({plural(len(undated), 'row')})", hint))
    return list(_with_dates(dated, file.date_order, problems)), sorted(problems)


def _select_values(cells: Sequence[str], columns: dict[str, list[int]]) -> dict[str, list[str]]:
    """Return the values of a row for each type of column, without placeholders and personnel numbers."""
    written = {kind: [cells[n] for n in numbers if n < len(cells) and cells[n]] for kind, numbers in columns.items()}
    values = {kind: [one for one in found if not _PLACEHOLDER.fullmatch(one)] for kind, found in written.items()}
    if values["first"] or values["last"]:  # `Na` and `Null` are also parts of names
        values |= {kind: values[kind] or list(filter(str.isalpha, written[kind])) for kind in ("first", "last")}
    if values["last"] or not all(map(str.isdigit, values["name"])):
        values["name"] = [name for name in values["name"] if not name.isdigit()]
    return values


def _find_table(
    text: str, file: LeaversFile
) -> tuple[dict[str, list[int]], int, list[tuple[int, list[str]]], list[Problem]] | None:
    """Return the columns, the number of headers, the rows and their problems. The first separator with headers counts."""
    for separator in ",;\t|":
        reader = csv.reader(io.StringIO(text.rstrip("\x1a\0"), newline=""), delimiter=separator, skipinitialspace=True)
        columns, width, records, problems, line = None, 0, [], [], 1
        try:
            for written in reader:
                cells = [_clean(cell) for cell in written]
                if columns is None:
                    width = len(cells)
                    if (columns := _find_columns(cells, file)) is None and reader.line_num > MOST_TITLE_ROWS:
                        break
                elif any(_contains_rows(cell, separator) for cell in written):
                    problems.append((line, "a quoted value contains further rows", "Add the missing closing quote."))
                elif any(cells):
                    records.append((line, cells))
                line = reader.line_num + 1
        except csv.Error as error:
            problems.append((line, f"invalid CSV ({error})", "Check the quotes in this row."))
        if columns is not None:
            return columns, width, records, problems
    return None


def _contains_rows(cell: str, separator: str) -> bool:
    """Return whether a value has further lines that look like rows, as after a missing closing quote."""
    lines = (line.split(separator) for line in cell.splitlines()[1:] if separator in line)
    return any(len(parts) > 2 or any(_list_dates(_clean(part)) for part in parts) for parts in lines)


def _clean(cell: str) -> str:
    """Return a value without invisible characters, and without the marks that make a spreadsheet keep it as text."""
    text = "".join(letter for letter in unicodedata.normalize("NFKC", cell) if letter.isprintable() or letter.isspace())
    return re.sub(r'^="(.*)"$', r"\1", " ".join(text.split())).strip("'\"‘’“”")


def _find_columns(cells: Sequence[str], file: LeaversFile) -> dict[str, list[int]] | None:
    """Return the numbers of the columns of each type. None if the row lacks the headers for a person and a date."""
    if any(map(_list_dates, cells)):  # a person, or the filter of a report
        return None
    spelled = (cell.lower().lstrip("#").replace("#", " number") for cell in cells)
    headers = ["".join(filter(str.isalpha, _REMARK.sub("", cell))) for cell in spelled]
    columns = {
        kind: [n for n, one in enumerate(headers) if re.fullmatch(pattern, one)] for kind, pattern in _HEADERS.items()
    }
    columns["date"] = [*columns["last day"], *columns["date"], *columns["planned end"]] or columns["other date"]
    for kind, header in (("login", file.name_column), ("date", file.date_column)):
        if header:
            columns[kind] = [n for n, cell in enumerate(cells) if cell.lower() == _clean(header).lower()]
            if not columns[kind]:
                return None
    return columns if columns["date"] and any(columns[kind] for kind in ("login", "address", "name", "last")) else None


def _with_dates(rows: list[Row], order: str, problems: list[Problem]) -> Iterator[Row]:
    """Yield the rows whose date has one meaning. A date such as 31/10/2026 shows the order for the whole file."""
    meanings = [_list_dates(row.left_on, order) for row in rows]
    shown = {min(dates) for dates in meanings if len(dates) == 1} - {""}
    order = order or (min(shown) if len(shown) == 1 else "")
    for row, dates in zip(rows, meanings, strict=True):
        # No country writes the month first with dots.
        own = order or ("DMY" if not shown and re.match(r"\d+\. ?\d+\. ?\d{4}", row.left_on) else "")
        days = sorted({day for key, day in dates.items() if not own or key in {"", own}})
        if len(days) == 1:
            yield row._replace(left_on=days[0])
        elif days:
            problems.append((row.line, f"`{clip(row.left_on)}` can mean {' or '.join(days)}", _ORDER_HINT))
        else:
            expected = f" in the order {own}" if dates else ""
            problems.append(
                (row.line, f"`{clip(row.left_on)}` is not a date{expected}", "Write the date as YYYY-MM-DD.")
            )


@cache_by_arguments
def _list_dates(written: str, configured: str = "") -> Mapping[str, str]:
    """Return the days that a text can mean, by the order of its parts: `DMY`, `MDY`, `YMD`, or "" if it is certain."""
    text = _WEEKDAY.sub("", _TIME.sub("", written.lower()))
    if re.fullmatch(r"[3-6]\d{4}([.,]\d+)?", text):  # spreadsheets count days
        return {"": (date(1899, 12, 30) + timedelta(days=int(text[:5]))).isoformat()}
    parts = re.findall(r"\d+|[^\W\d]+", re.sub(r"(?<=\d)(?:st|nd|rd|th)\b| of\b", "", text))
    parts = [text[:4], text[4:6], text[6:]] if re.fullmatch(r"\d{8}", text) else parts
    if len(parts) != 3:
        return {}
    first, second, third = parts
    if len(first) == 4 and first.isdigit():
        orders = {"": (first, second, third)}
    elif not (first.isdigit() and second.isdigit()):
        orders = {"": (third, second, first) if first.isdigit() else (third, first, second)}
    else:
        orders = {"DMY": (third, second, first), "MDY": (third, first, second)}
        orders |= {"YMD": (first, second, third)} if len(third) == 2 and ("-" in text or configured == "YMD") else {}
    days: dict[str, str] = {}
    for order, (year, month, day) in orders.items():
        named = [number for number, name in enumerate(_MONTHS, 1) if len(month) > 2 and name.startswith(month)]
        try:
            found = date(int(year) + 2000 * (len(year) == 2), named[0] if named else int(month), int(day))
        except ValueError, OverflowError:
            continue
        days |= {order: found.isoformat()} if found.year >= 1970 else {}
    return days
