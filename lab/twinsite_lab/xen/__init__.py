"""Two Xen hosts under emulation."""
