"""Changes of settings on GitHub: which rule they change, and the commands that apply them."""
