begin two-copies rz1-a
enter 23; handler split-brain 1 0
agent monitor 191; said "SPLIT BRAIN"
enter 24; agent monitor 8; told "mirror-split-red --delete"
changes
