begin three-copies rz1-a
enter 50; agent monitor 8
enter 51; handler fence-peer 1 4; bans red-on-rz2-a
handler fence-peer 2 1; bans red-on-rz2-a # that one is connected
agent monitor 191; told "mirror-generation-red.pair-0-1 --update"; not told pair-0-2
first=$(grep twinsite-mirror-fence $CIB_file)
handler fence-peer 1 4; not grep -qF "$first" $CIB_file # each loss has its own
enter 53; handler fence-peer 2 4; bans red-on-rz2-a red-on-rz2-b
enter 51; handler unfence-peer 2 0; bans red-on-rz2-a
lifted() { agent monitor 8 && bans; }
enter 52; eventually lifted; told "pair-0-1 --delete"
changes
