# `shoal chaos`: plans a run, injects its faults under a workload, records it and judges the record.
shoal_subfolders()
