# DRBD 9 forgets the marks when idle copies connect anew, and repairs nothing.
begin two-copies rz1-a
enter 12; handler out-of-sync 1 0
agent monitor 191; said "verify found"; eventually noted link ^up
enter 13; eventually noted link ^lost
enter 04; eventually noted link ^up
agent monitor 191; said "verify found"
enter 11; enter 04; eventually grep -q '"differing-kib": 0' /var/lib/twinsite/mirror/red.json
agent monitor 8
