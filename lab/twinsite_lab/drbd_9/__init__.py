"""A cluster is upgraded to a real DRBD 9, and gains a LUN with three replicas."""
