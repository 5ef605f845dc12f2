# shoal: the command-line tool. shoal_main.cpp holds the table of its commands. Each subfolder is a program that shoal
# starts for some of them.
shoal_module(cli
             LINKS base doctor_machine api_settings rolling_upgrade advice observe tap api_client local_cluster link archive recovery
                   backup_overview backup_s3 support_bundle remote tls cluster_admin cluster_rules log json values yaml ui
                   installer push deploy
             EXTERNAL options fmt)
shoal_program(shoal SOURCES shoal_main.cpp LINKS cli)
shoal_subfolders()
add_custom_target(shoal_commands)
add_dependencies(shoal_commands shoal shoal-chaos shoal-controller shoal-install shoal-test-operator shoal-ui)
