# Carries out StorageVersionMigrations.
shoal_module(storage_migration_controller PURE LINKS controllers kinds objects TEST_LINKS controllers_testing)
