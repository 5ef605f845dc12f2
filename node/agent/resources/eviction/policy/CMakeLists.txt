# This is a separate module, so that the flags of shoald do not depend on the kinds.
shoal_module(resource_policy PURE LINKS base values)
