# shoal: the command-line tool. main.cpp holds the table of its commands.
shoal_module(cli
             LINKS base chaos_verdict advice observe tap local_cluster link archive recovery tls cluster_admin cluster_rules log json values yaml ui chaos_runner operator_runner
                   controller_manifests controller_project controller_templates
             EXTERNAL options fmt simdjson)
shoal_program(shoal SOURCES shoal_main.cpp LINKS cli)
