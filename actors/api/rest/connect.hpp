#pragma once
// Subresources that connect a client with a pod, a Service or a node: exec, attach, portforward and
// proxy. These functions check and admit such a request, and find out where it leads. Pure.

#include <variant>

#include "actors/api/rest/call.hpp"
#include "schema/base/result.hpp"
#include "storage/objects/view.hpp"

namespace shoal::core {
struct Pod;
}

namespace shoal::api {

struct WriteContext;

// Marks a request that another node has admitted. For a session, its value is the uid of the pod.
inline constexpr std::string_view admitted_parameter = "admittedPod";

// A session that the container runtime of a pod's node serves.
struct PodSession {
  enum class Type : uint8_t { exec, attach, port_forward };
  Type type = Type::exec;
  std::string node;
  std::string pod_uid;
  std::string container;
  uint32_t attempt = 0;  // the restart count of the container
  std::vector<std::string> command;
  bool input = false, output = false, errors = false, terminal = false;
  std::vector<int32_t> ports;

  // The query with which another node passes the admitted session on to the pod's node.
  Query forwarded_query() const;
};

// A web server in a pod.
struct ProxyTarget {
  bool tls = false;
  std::string host;  // an IPv4 address
  uint16_t port = 0;
  std::string prefix;  // the path of the subresource in the API
  std::string path;    // what follows it, decoded; empty or beginning with a slash
};

// A read-only endpoint of the kubelet API, which the process of the node answers itself.
struct KubeletRequest {
  enum class Page : uint8_t {
    health,
    pods,
    summary,
    metrics,
    resource_metrics,
    cadvisor_metrics,
    probe_metrics
  };
  std::string node;
  Page page = Page::health;

  // The URL with which another node passes the admitted request on.
  std::string forwarded_url() const;
};

struct Connection {
  std::variant<PodSession, ProxyTarget, KubeletRequest> to;
  std::vector<std::string> warnings;  // of admission
};

// Whether the path names such a subresource. If so, every HTTP method opens a connection.
bool is_connect(const Call& call);

// Runs admission with the operation CONNECT, and returns where the request leads. Errors have the
// messages of Kubernetes. If the context's WebhookCalls is waiting afterwards, ignore the result
// and call this again when the webhooks have answered.
Result<Connection> plan_connect(const Call& call, const objects::View& view,
                                const WriteContext& context);

// The path of the proxy subresource of the object that the target names.
std::string proxy_prefix(const Target& target);

// Finds the server for the proxy subresource of a pod or a Service, without prefix and path.
// `choice` selects one of several endpoints.
Result<ProxyTarget> find_proxy_target(const Call& call, const objects::View& view, uint64_t choice);

// Checks a request for the proxy subresource of a node. `path` is what follows the subresource.
Result<KubeletRequest> find_kubelet_page(const Call& call, const objects::View& view,
                                         std::string_view path);

// Returns an error unless the kubelet API serves this method and path.
Result<KubeletRequest> kubelet_request(std::string node, std::string_view method,
                                       std::string_view path);

// Returns 0 unless the text is a number from 1 to 65535.
uint16_t port_number(std::string_view text);

// Checks the name of a container in the request for a stream. Without one, the pod must have only
// one container.
Status check_container(const core::Pod& pod, std::string_view container);

}  // namespace shoal::api
