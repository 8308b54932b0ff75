"""Two hosts and a witness: a new cluster without PDUs, and a running one that gains its witness."""
