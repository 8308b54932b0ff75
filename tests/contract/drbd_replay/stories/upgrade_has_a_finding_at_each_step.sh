# The node has booted with the new module. The metadata are real, on a file.
sed -i 's#/dev/ubda#/tmp/disk#g' /files/two-copies.json
sed 's/"drbd": "9",//' /files/two-copies.json >/files/old.json
truncate -s 16M /tmp/disk
mkdir -p /run/lock
metadata() { exits 0 drbdmeta --force - "$1" /tmp/disk internal create-md "${@:2}"; }
metadata v08
begin old rz2-a
check_live; said drbd-version-mismatch; said drbd-file-unusable; said drbd-metadata-not-converted
begin two-copies rz2-a
check_live; not said drbd-version-mismatch; not said drbd-file-unusable; said drbd-metadata-not-converted
metadata v09 1; said "convert to v09"
check_live; not said drbd-metadata-not-converted
crm_attribute -N rz2-a -n mirror-version-red -l reboot -v 9
check_live; said drbd-versions-mixed
crm_attribute -N rz1-a -n mirror-version-red -l reboot -v 9
check_live; not said drbd-versions-mixed
