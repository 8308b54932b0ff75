begin tiebreaker rz2-a
enter 40; agent monitor 8; eventually noted link ^up
OCF_RESKEY_verify_days=1 agent monitor 8; changes drbdadm verify --setup-option=--start=0K --setup-option=--stop=4194304K red:rz1-a/0
enter 41; agent monitor 8; handler fence-peer 2 3; bans
enter 42; handler fence-peer 0 4; bans red
# Without quorum the monitor releases nothing; while the handler may still answer, it stays promoted.
derive undecided 43 suspended=fencing
enter undecided; agent monitor 191; score 10000
enter 43; agent monitor 191; score -INFINITY
changes
