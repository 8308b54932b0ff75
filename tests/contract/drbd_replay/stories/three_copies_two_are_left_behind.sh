# They agree with each other, but their site had no majority: the promoted copy may have written on.
begin three-copies rz2-b; membership 2
enter 50; agent monitor 0; eventually noted peer "rz1-a.*Primary"
cluster -f rz1-a; enter 56
agent monitor 190; score -INFINITY
agent promote 1; said "lost its majority"; changes
handler fence-peer 0 1
