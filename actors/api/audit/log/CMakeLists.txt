# Writes the audit log: observes requests, and keeps a bounded queue before the file.
shoal_module(audit_log LINKS base walk audit rest http_server metrics TEST_LINKS audit)
