# shoal: the command-line tool. main.cpp holds the table of its commands.
shoal_module(cli
             LINKS base doctor_machine api_settings rolling_upgrade chaos_verdict advice observe tap local_cluster link archive recovery
                   backup_overview backup_s3 support_bundle remote tls cluster_admin cluster_rules log json values yaml ui chaos_runner operator_runner
                   installer push deploy controller_manifests controller_project controller_templates
             EXTERNAL options fmt simdjson)
shoal_program(shoal SOURCES shoal_main.cpp LINKS cli)
