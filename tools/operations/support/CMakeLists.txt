# Removes secrets from the objects and logs of a support bundle. Pure.
shoal_module(support_bundle PURE LINKS base json EXTERNAL re2)
