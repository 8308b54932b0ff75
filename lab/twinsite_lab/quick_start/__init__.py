"""Runs the quick start on stock hosts, with a PostgreSQL guest as the judge."""
