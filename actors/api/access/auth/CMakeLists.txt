# Authentication: finds the user of a request. Pure: other modules verify the signatures.
shoal_module(auth PURE LINKS base request json kinds objects)
