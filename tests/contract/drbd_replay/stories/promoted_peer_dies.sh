# The promotion begins while the dead peer still counts as connected, and the survivor is Consistent
# for the longest time that was recorded.
begin two-copies rz2-a; membership 3
enter 04; agent monitor 0; eventually noted peer "Primary UpToDate"
derive consistent 30-primary-died-5s disk=Consistent
cluster -f rz1-a
enter 30-primary-died-1s
(sleep 1; enter consistent; sleep 0.9; enter 30-primary-died-5s) &
on primary 31; agent promote 0; score 10000; changes drbdadm primary red
