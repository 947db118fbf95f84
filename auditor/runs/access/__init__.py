"""Who gained and lost access between stored runs."""
