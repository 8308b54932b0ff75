# It has never seen the third copy, but it was in sync with the promoted one.
begin three-copies rz2-b; membership 3
cluster -f rz2-a
enter 51; agent monitor 0; score 10000; eventually noted peer "rz1-a.*Primary"
cluster -f rz1-a; enter 54; agent monitor 0; score 1000
on primary 57; agent promote 0; changes drbdadm primary red
