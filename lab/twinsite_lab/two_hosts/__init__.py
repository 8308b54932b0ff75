"""Two hosts and a witness that depend on self-fencing, because no PDU responds."""
