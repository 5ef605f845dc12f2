# The replica's side of workers: it checks their writes. The relay passes a worker's API port on to a replica.
shoal_subfolders()
