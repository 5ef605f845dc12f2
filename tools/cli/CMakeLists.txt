# shoal: the command-line tool. main.cpp holds the table of its commands.
shoal_module(cli
             LINKS base advice local_cluster link archive recovery tls cluster_admin cluster_rules log json values yaml
             EXTERNAL options fmt simdjson)
shoal_program(shoal SOURCES shoal_main.cpp LINKS cli)
