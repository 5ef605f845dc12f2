# Prints objects as the tables that kubectl shows. Each kind defines its columns and cells. Pure.
shoal_module(table PURE LINKS base descriptor kinds json walk objects TEST_LINKS golden)
