begin tiebreaker rz1-a
enter 42; agent monitor 190; score -INFINITY
agent promote 1; said "no quorum"; changes
accept_loss; agent monitor 0; score 1000
on primary 44; agent promote 0; changes drbdadm primary --force red
