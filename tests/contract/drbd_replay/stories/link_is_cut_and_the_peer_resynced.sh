# The ban lasts from the cut to the end of the resync.
begin two-copies rz1-a
enter 04; agent monitor 8
enter 20; handler fence-peer 1 4; bans red
eventually told "mirror-link-red --update=lost"
enter 08; agent monitor 191; said "not replicated"
enter 09; agent monitor 191; said "being resynced"; bans red
enter 04; handler unfence-peer 1 0; bans
changes
