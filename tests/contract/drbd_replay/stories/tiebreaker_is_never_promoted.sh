begin tiebreaker rz2-b
on adjust 40; agent start 0; agent monitor 0; score -INFINITY
check_live; not said drbd-members-differ; not said drbd-policy-mismatch; not said tiebreaker-missing
enter 41; agent monitor 190; score -INFINITY
# Not even with the best score.
crm_attribute -N rz2-b -n master-mirror_red -l reboot -v 100000
cluster; not said "Promoted: [ rz2-b"
drbd-replay on down down; agent stop 0
