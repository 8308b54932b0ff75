"""Scenarios for the optional features, which share one cluster."""
