# The HTTP routes that Ingresses and the objects of the Gateway API define. Pure.
shoal_module(routing PURE LINKS base kinds objects walk json EXTERNAL re2)
