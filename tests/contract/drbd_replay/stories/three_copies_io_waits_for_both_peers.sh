# resume-io ends the wait for every peer at once.
begin three-copies rz1-a
enter 50; agent monitor 8
derive alone 50 lost=rz2-a lost=rz2-b
derive suspended alone suspended=fencing
cluster -f rz2-a; lose_node rz2-b; enter suspended; handler_gave_up
agent monitor 191; said "I/O SUSPENDED"; changes
cluster
on resume-io alone; agent monitor 8; changes drbdsetup resume-io 0
# The same if the first one is outdated already.
lose_node rz2-b; enter 53; handler_gave_up
agent monitor 191; said "I/O SUSPENDED"; changes
cluster
on resume-io 55; agent monitor 8; changes drbdsetup resume-io 0
