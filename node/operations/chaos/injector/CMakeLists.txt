# Keeps a node's ledger of faults, and begins, observes and ends them.
shoal_module(fault_injector LINKS faults cluster_rules rest services tasks supervision tls logging
             EXTERNAL fmt)
