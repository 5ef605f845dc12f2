# The API server. A request passes through server, access, rest and writes, in this order. The other folders are
# features that server calls, such as discovery, audit and fairness.
shoal_subfolders()
