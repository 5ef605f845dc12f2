"""The steps of the program shoal-ceph, and what they share."""
