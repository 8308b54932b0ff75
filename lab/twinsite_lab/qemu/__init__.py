"""Hosts that are qemu machines with Debian's own kernel, instead of user-mode Linux."""
