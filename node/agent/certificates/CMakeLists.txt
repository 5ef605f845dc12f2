# The projected volume sources podCertificate and clusterTrustBundle.
shoal_module(agent_certificates LINKS base kinds walk objects pkix tls agent_lifecycle EXTERNAL openssl fmt)
