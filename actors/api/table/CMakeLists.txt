# Tables as kubectl prints them: the columns are the kind's, the cells are one small function a kind. Pure.
shoal_module(table PURE LINKS base descriptor kinds json walk objects TEST_LINKS golden)
