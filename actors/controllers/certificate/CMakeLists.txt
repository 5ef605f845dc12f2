# Requests for certificates: approves those of nodes, signs what was approved, deletes old requests.
shoal_module(certificate_controller PURE
             LINKS controllers objects kinds auth authorization pkix
             TEST_LINKS controllers_testing)
