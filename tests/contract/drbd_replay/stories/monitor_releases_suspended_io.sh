# The handler gave up; later the peer is fenced.
begin two-copies rz1-a
enter 04; agent monitor 8
lose_node rz2-a; enter 20; handler_gave_up
agent monitor 191; said "I/O SUSPENDED"; changes
cluster
on resume-io 21; agent monitor 8; changes drbdsetup resume-io 0
