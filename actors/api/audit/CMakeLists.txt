# The audit log: which requests it describes, and the text of its lines.
shoal_module(audit PURE LINKS base json yaml kinds walk protobuf settings auth authorization TEST_LINKS settings)
shoal_subfolders()
