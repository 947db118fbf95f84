"""The commands whose first argument is the program to start, such as `npx`. Outlines need them without their analysis."""

from auditor.readers.text.word_lists import WordLists

LAUNCHERS = sorted(launcher.split() for launcher in WordLists(__file__, "launchers.yaml").words("launchers"))
