"""Read the migrations of Alembic and Django without running them."""
