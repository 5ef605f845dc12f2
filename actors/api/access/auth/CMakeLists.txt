# Who is asking, and whether they may. Pure: tokens and certificates arrive verified as values.
shoal_module(auth PURE LINKS base request json kinds objects)
