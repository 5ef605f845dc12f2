# The public interface of controllers in C++ (context.hpp). It is the same inside shoald and in a program of its own.
shoal_module(controller_sdk PURE LINKS base values descriptor walk json kinds controller_protocol)
