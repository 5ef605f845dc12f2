# What an actor is written against: mailboxes, references, the base class. No CAF here: it stays in
# actors/runtime/supervision, which runs these on CAF's scheduler; nothing else has to know.
shoal_module(actor LINKS base mail logging)
