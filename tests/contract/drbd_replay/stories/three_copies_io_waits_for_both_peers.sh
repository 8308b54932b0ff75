# resume-io ends the wait for every peer at once.
begin three-copies rz1-a
enter 50; agent monitor 8
cluster -f rz2-a; lose_node rz2-b; enter 53; handler_gave_up
agent monitor 191; said "I/O SUSPENDED"; changes
cluster
on resume-io 55; agent monitor 8; changes drbdsetup resume-io 0
