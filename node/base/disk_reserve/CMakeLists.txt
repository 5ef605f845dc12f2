# A file that is deleted when its disk is full.
shoal_module(disk_reserve)
