# The peer stops, is disconnected and is cut off, then this side stops: 27 s.
begin two-copies rz1-a
enter 04; agent monitor 8; eventually noted link ^up
drbd-replay stream peer-stops-disconnects-is-cut.stream
eventually told "mirror-link-red --delete"
same "$(sed -n 's/.*mirror-link-red --update=//p' /tmp/attributes | xargs)" \
    "up lost up lost up lost flapping lost"
