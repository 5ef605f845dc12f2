# The API server. A request passes through server, access, rest and writes, in this order.
shoal_subfolders()
