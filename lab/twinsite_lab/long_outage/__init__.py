"""The site of the host that ran `init` is destroyed, the cluster is managed from the other, and the site is rebuilt."""
