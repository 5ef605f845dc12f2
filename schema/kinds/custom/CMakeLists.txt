# Kinds that CustomResourceDefinitions define, and their objects.
shoal_module(custom_kinds PURE LINKS base values descriptor walk json kinds custom)
