"""Read migrations of Active Record. The Ruby code is parsed, not run, so only operations with literal arguments are
supported."""
