# Writes the audit log: observes requests, and buffers their events in a bounded queue.
shoal_module(audit_log LINKS base walk audit rest http_server metrics TEST_LINKS audit)
