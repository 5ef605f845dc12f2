# What a type is made of, as data: the tables that the schema compiler writes and every walk reads.
shoal_module(descriptor PURE LINKS base values)
