#pragma once
// Single attempts of probes that run on this machine. They block for at most the probe's timeout.

#include <functional>
#include <stop_token>

#include "schema/base/json/value.hpp"
#include "tools/chaos/workload/connections.hpp"
#include "tools/chaos/workload/probe.hpp"

namespace shoal::chaos {

struct AttemptResult {
  std::string error;  // in a few words; empty after a success
  int status = 0;     // of HTTP, if the application has answered
};
using Attempt = std::function<AttemptResult(const std::stop_token&)>;

// Returns the object or the list at a path of the API, or null.
using ReadApi = std::function<json::Value(const std::string& path)>;

// Runs the command with /bin/sh. It succeeds with exit code 0. Processes that it leaves in its
// process group are killed.
Attempt command_attempt(const Probe& probe);
// A GET succeeds with a status below 400. It trusts the authority of the cluster's Ingresses. The
// host of an Ingress is called at the addresses of that Ingress if the probe is derived or the
// cluster is local. bad_request: the address cannot be reached from here.
Result<Attempt> url_attempt(const ReadApi& read, const Probe& probe);
// The same for a path of the API, such as the proxy of a Service, on any node.
Attempt api_attempt(Connections& connections, std::string target, Duration timeout);
// Returns the application's status in a reply of the Service proxy. Returns 0 if the error is the
// proxy's own, as for a port that cannot be reached or speaks no HTTP.
int proxied_status(const Reply& reply);

}  // namespace shoal::chaos
