"""Lists of leavers, as HR systems and spreadsheets save them."""

import pytest

from auditor.model.configuration import LeaversFile
from auditor.readers.text.leavers import read_leavers

PLAIN = "login,last day\nben,2026-10-31\nkim,2026-02-01\n"
EXPECTED = [("ben", "2026-10-31"), ("kim", "2026-02-01")]


def read(data, **options):
    rows, problems = read_leavers(data.encode() if isinstance(data, str) else data, LeaversFile(path="x", **options))
    return [((row.logins or row.addresses or row.names)[0], row.left_on) for row in rows], problems


@pytest.mark.parametrize(
    "data",
    [
        *(PLAIN.encode(encoding) for encoding in ("utf-8-sig", "utf-16")),
        *(PLAIN.replace(",", separator) for separator in (";", "\t", "|", " , ")),
        *(PLAIN.replace("\n", end) for end in ("\r\n", "\r", ",,\n,,\n")),
        *(
            f"{header},Name,Last day\nE1,ben,2026-10-31\nE2,kim,2026-02-01\n"
            for header in ("Employee #", "User#", "Employee (ID)", "Account (#)", "Worker №", "Email (manager)")
        ),
        *(
            f"Login,Email,Name,Last day,End date\n{no},{no},ben,{no},2026-10-31\n{no},,kim,2026-02-01,\n"
            for no in ("N/A", "n.a.", "#N/A", "#REF!", "—", "?", "0", "(none)", "NULL", "TBD", "no account")
        ),
        "Employee,Name,Last day\n1,ben,2026-10-31\n2,kim,2026-02-01,\n",
        "# login,date,status\nben,2026-10-31,,\nkim,2026-02-01,,\nada,9999-12-31,active,\n",
        f"```csv\n{PLAIN}```\n",
        "sep=;\nLeavers, all teams\n\n" + PLAIN.replace(",", ";") + "Total;2\n",
        "Grund;GitHub Username;Termination Date (UTC)\nKündigung;@ben;31.10.2026\n;kim;01.02.2026\n".encode("cp1252"),
        "Hire date,Manager,User,Exit date,Status\n2020-01-01,ada,ben,10/31/26,left\n,ada,kim,2/1/26,\n,,ada,,Active\n",
        'name,date\nben,"Saturday, October 31st, 2026"\nkim,1-Feb-26\n',
        "name,left_on\nben,2026-10-31T17:00:00+01:00\nname,left_on\nkim,46054\n",
        "Worker,All,End Date,12/31/2026\nUser,Contract End Date,Termination Date\nben,6/30/27,10/31/26\nkim,2/1/26,\n",
        "User,Termination Date,Last Day of Work\nben,2027-01-31,2026-10-31\nkim,2026-02-01,\n",
        "E-Mail;Status;Austrittsdatum\nben;;31.10.26\nkim;;01.02.26\nada;Aktiv;0000-00-00\nSumme;2;\n",
        'login,date,note\nben,2026-10-31,"Laptop, badge\nSigned 2026-11-02"\nkim,2026-02-01,\n',
    ],
)
def test_each_form_gives_the_same_people(data):
    assert read(data) == (EXPECTED, [])


def test_a_name_can_resemble_a_placeholder():
    rows, _ = read("Login,First name,Last name,Date\n-,Na,Li,2026-10-31\nnona,,,2026-10-31\n")
    assert [name for name, _ in rows] == ["Na Li", "nona"]


def test_headers_and_order_can_be_configured():
    options = {"name_column": "Konto", "date_column": "Austritt", "date_order": "MDY"}
    assert read("Konto,Austritt\nkim,02/01/2026\n", **options) == (EXPECTED[1:], [])
    assert read("login,date\nben,26/10/31\nkim,26/02/01\n", date_order="YMD") == (EXPECTED, [])


@pytest.mark.parametrize(
    "data",
    [
        "First Name;Preferred Name;Last Name;Last day\nZoé;Sam;Ott;2026-10-31",
        "Name;Vorname;Austritt\nOtt;Zoé;31.10.2026",
        "Nom;Prénom;Date de sortie\nOtt;Zoé;31/10/2026",
    ],
)
def test_the_parts_of_a_name_are_joined(data):
    assert read(data) == ([("Zoé Ott", "2026-10-31")], [])


@pytest.mark.parametrize(
    ("data", "line", "message"),
    [
        (PLAIN + "lee,03/04/2026\n", 4, "`03/04/2026` can mean 2026-03-04 or 2026-04-03"),
        (PLAIN + "a,13/04/2026\nb,04/13/2026\nc,03/04/2026\n", 6, "`03/04/2026` can mean"),
        (PLAIN + "lee,2026-02-30\n", 4, "`2026-02-30` is not a date"),
        (PLAIN + "count-zero,soon\n", 4, "`soon` is not a date"),
        (PLAIN + "lee,\n", 4, "the last day is missing"),
        (PLAIN + ",2026-02-03\n", 4, "the row has no name"),
        ('login,date,note\nben,2026-10-31,"open\nkim,2026-02-01,\n', 2, "a quoted value contains further rows"),
        ('login,date,note\nben,31 Oct 2026,"open\nkim,1 Feb 2026\n', 2, "a quoted value contains further rows"),
        ("name,login,date\n#N/A,ben,#N/A\n", 2, "the last day is missing"),
        (PLAIN + "N/A,2026-02-03\n", 4, "the row has no name"),
        (PLAIN + "lee,2026-02-03,sam,2026-02-04\n", 4, "the row has 4 cells, but there are 2 headers"),
        ("date,name,login,note\n2026-02-03,Ott, Ben,bo,\n2026-02-03,Kim,kim,\n", 2, "the row has 5 cells"),
        ("status,name,note,date\nActive,Ott, Ben,,2026-02-03\n", 2, "the row has 5 cells"),
        ("Employee #,Last day\n17,2026-02-03\n", 1, "no row has headers"),
        (PLAIN + "Sum Yi Wong,\n", 4, "the last day is missing"),
        ("login,date,type,state\nben,,Employee,Terminated\n", 2, "the last day is missing"),
        ("login,date,status,employment status\nben,,Active,Terminated\n", 2, "the last day is missing"),
        (PLAIN + "login,badge expires,last day\n", 4, "the row looks like the headers of another table"),
        ("ben,2026-10-31\n", 1, "no row has headers"),
        ("", 1, "no row has headers"),
        (b"PK\x03\x04", 1, "the file is a workbook"),
    ],
)
def test_a_row_that_is_not_understood_is_reported(data, line, message):
    [problem] = read(data)[1]
    assert (problem[0], problem[1][: len(message)]) == (line, message)
