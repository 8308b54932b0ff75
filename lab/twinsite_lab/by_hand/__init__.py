"""The scenario of docs/admin/by-hand.md."""
