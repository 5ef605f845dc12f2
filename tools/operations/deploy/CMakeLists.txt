# `shoal deploy`: the objects of a web application, and the wait until its URL answers.
shoal_module(deploy LINKS base json yaml walk oci push image_rules local_cluster http_client tls EXTERNAL fmt
             TEST_LINKS golden)
