# Tools for testing controllers: a real store in one thread, a short notation for objects and plans,
# the real actors under a deterministic system, and the faults that every controller must survive.
shoal_module(controllers_testing
             LINKS golden controllers controller_runner supervision yaml json walk patch registry store log_format scheduler)
