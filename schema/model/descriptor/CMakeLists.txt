# Describes types as data. The schema compiler writes these tables, and every walk reads them.
shoal_module(descriptor PURE LINKS base values)
