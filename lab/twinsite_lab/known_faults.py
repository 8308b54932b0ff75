"""Checks that fail because of a known fault in the product. The suite runner lists them in its summary."""

from .layout import LabError


def expect_failure(holds: bool, fault: str) -> None:
    """Replaces require() until FAULT is fixed. Errors in observing HOLDS remain errors."""
    if holds:
        raise LabError(f"a check that is expected to fail has passed, so require it from now on: {fault}")
    print(f"\nEXPECTED FAILURE: {fault}", flush=True)
