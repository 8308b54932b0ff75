begin three-copies rz2-b
derive odd-disk 50 disk=Splendid
enter odd-disk; agent promote 1; score -INFINITY
derive odd-role 50 role=Tertiary
enter odd-role; agent monitor 1; said "unknown local role"; agent promote 1
derive unnamed 51 nameless=rz2-a
enter unnamed; agent promote 1; said "has no unique name"; score -INFINITY; handler fence-peer 1 1
# The file's node ids are no longer those of the kernel.
enter 51
sed -i 's/node-id 0/node-id X/; s/node-id 1/node-id 0/; s/node-id X/node-id 1/' /etc/drbd.d/all.res
rm -f /run/drbd/*
handler fence-peer 1 1; noted fence "gives rz1-a the node-id 1"
sed -i 's/"rz1": {}, "rz2": {}/"rz2": {}, "rz1": {}/' $topology
check_live; said drbd-members-differ
# Tools of version 8.
printf '#!/bin/sh\necho DRBDADM_VERSION=8.9.10\n' >$replay/real/drbdadm
drbd-replay refuse status "drbdsetup: unrecognized option '--json'"
agent monitor 1; said "drbd-utils are version 8"; agent start 1
OCF_CHECK_LEVEL=10 agent validate-all 5
bans; changes
