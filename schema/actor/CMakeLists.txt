# The interface that actors use: mailboxes, references and the base class. Only actors/runtime/supervision includes CAF;
# it runs actors on CAF's scheduler.
shoal_module(actor LINKS base mail logging)
