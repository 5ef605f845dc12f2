# Runs commands on other machines through the user's ssh, and installs the package there.
shoal_module(remote LINKS shim_host spawn base EXTERNAL fmt)
