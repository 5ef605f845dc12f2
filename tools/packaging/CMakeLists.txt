# The files of the Debian package, and the dashboards and alerts that it contains.
shoal_subfolders()
