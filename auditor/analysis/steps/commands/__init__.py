"""Record the effects of commands. `interpreting.py` selects the module or hook for each program."""
