begin two-copies rz1-a
sed -i /auto-promote/d $replay/recorded/03*.show
on adjust 03; drbd-replay on down down; agent start 5; said auto-promote; agent monitor 7
drbd-replay refuse adjust "ambiguous node id: meta-data: 1, config: 0"
agent start 5; said "does not match the DRBD metadata"
drbd-replay refuse adjust "No valid meta data found"
agent start 5; said "must be converted"
not grep -q create-md $replay/changes
