# What controllers are tried with: a real store in one thread, objects in short YAML, plans as text, the
# real shell under a deterministic system, and the faults every controller must stand.
shoal_module(controllers_testing
             LINKS golden controllers controller_runner supervision yaml json walk patch registry store log_format scheduler)
