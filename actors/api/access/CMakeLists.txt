# What a request asks for, who sent it, and whether they may.
shoal_subfolders()
