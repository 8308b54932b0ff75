# shellcheck shell=bash
# The events are those of DRBD 9.3.3 when it cannot start the resync of a second volume.
begin two-copies rz1-a
link() { echo "change connection name:red peer-node-id:1 conn-name:rz2-a connection:$1" >>"${replay:?}/events"; }
enter 04; agent monitor 8; eventually noted link ^up
link Disconnecting; enter 13; eventually noted link ^lost
agent monitor 191; changes # an administrator has ended a connection of long standing
link Connecting; link Connected; link Disconnecting; enter 13; eventually noted aborted rz2-a
on connect 04; agent monitor 191; changes drbdadm connect red:rz2-a
eventually not noted aborted rz2-a; agent monitor 8; changes
