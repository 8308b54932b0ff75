# Started, promoted, demoted and stopped.
begin two-copies rz1-a
agent monitor 7
on adjust 03; agent start 0; score 10000
on primary 04; agent promote 0
agent monitor 8; told "mirror-version-red --update=9"
eventually told "mirror-link-red --update=up"
on secondary 03; agent demote 0
drbd-replay on down down; agent stop 0; told "mirror-version-red --delete"
agent monitor 7
changes drbdadm adjust red,drbdadm primary red,drbdadm secondary red,drbdadm down red
