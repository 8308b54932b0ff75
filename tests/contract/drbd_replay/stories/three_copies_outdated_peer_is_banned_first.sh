# The kernel would promote without asking about it.
begin three-copies rz1-a
enter 51; agent monitor 191; eventually noted peer "peer rz2-b"
derive demoted 51 role=Secondary
enter demoted; on primary 51; agent promote 0; bans red-on-rz2-a
