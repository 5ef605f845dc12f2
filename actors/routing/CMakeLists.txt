# The HTTP routes that Ingresses and the objects of the Gateway API define. Pure.
shoal_external(pcre2 LIBS pcre2-8 DEFINES PCRE2_CODE_UNIT_WIDTH=8)
shoal_module(routing PURE LINKS base kinds objects walk json cluster_rules EXTERNAL re2 pcre2)
