# It may be stale, so only an operator's word promotes it.
begin two-copies rz1-a
enter 33; agent monitor 190; score -INFINITY
agent promote 1; said Consistent; changes
accept_loss; on primary 08; agent promote 0; changes drbdadm primary --force red
