// Builds the requests for Fault objects, and decodes their answers.

#include "tools/chaos/runner/fault_api.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/lookup.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::chaos {
namespace {

constexpr Duration fault_read_timeout = 3s;
constexpr Duration fault_write_timeout = 5s;
constexpr Duration fault_hurried_timeout = 1s;

// All these requests can be repeated safely, because each names its fault.
Reply send_to_node(Connections& connections, const std::string& node, const Request& request) {
  if (std::ranges::count(connections.routes(), node)) return connections.send(node, request);
  return connections.send_any(request, /*preferred=*/"", /*idempotent=*/true);
}

// Sends a GET or a DELETE for one fault. With these field selectors, the API asks only its node.
Result<live::Fault> select_fault(Connections& connections, const std::string& node,
                                 const std::string& name, Request request) {
  request.target =
      fmt::format("{}?fieldSelector=spec.node%3D{},metadata.name%3D{}", faults_path, node, name);
  const Reply reply = send_to_node(connections, node, request);
  if (!reply.ok() || misses_node(reply, node))
    return Status(Code::unavailable, node + " did not answer");

  const auto faults = faults_in(reply.body);
  if (faults.empty()) return Status(Code::not_found, node + " has no fault " + name);
  return faults.front();
}

}  // namespace

Reply post_fault(Connections& connections, const std::string& name, const std::string& run,
                 const live::FaultSpec& spec, bool dry_run) {
  live::Fault fault;
  fault.metadata.name = name;
  fault.metadata.labels[run_label] = run;
  fault.spec = spec;

  json::Writer body;
  schema::encode_json_object({.api_version = "shoal.dev/v1alpha1", .kind = "Fault"},
                             live::Fault::descriptor(), &fault, body);
  const std::string target = std::string(faults_path) + (dry_run ? "?dryRun=All" : "");
  return send_to_node(
      connections, spec.node,
      {.method = "POST", .target = target, .body = body.take(), .timeout = fault_write_timeout});
}

Status refusal_of(const Reply& reply) {
  const json::Value status = json::parse_or_null(reply.body);
  const auto& causes = json::list_at(status, {"details", "causes"});
  if (causes.empty()) return reply.error();
  return {reply.error().code(), json::text_at(causes.front(), "message")};
}

Result<live::Fault> get_fault(Connections& connections, const std::string& node,
                              const std::string& name, std::stop_token cancel) {
  return select_fault(connections, node, name, {.timeout = fault_read_timeout, .stop = cancel});
}

Result<live::Fault> end_fault(Connections& connections, const std::string& node,
                              const std::string& name, std::stop_token hurry) {
  Request request{.method = "DELETE", .timeout = fault_write_timeout, .stop = hurry};
  if (hurry.stop_requested()) request = {.method = "DELETE", .timeout = fault_hurried_timeout};
  const auto ended = select_fault(connections, node, name, request);
  // A fault that was over before is not in the answer.
  return ended.status().code() == Code::not_found
             ? get_fault(connections, node, name, /*cancel=*/{})
             : ended;
}

bool misses_node(const Reply& reply, const std::string& node) {
  return std::ranges::any_of(reply.warnings, [&](const std::string& warning) {
    return warning.find("node " + node + " did not answer") != warning.npos ||
           warning.find("more nodes did not answer") != warning.npos;
  });
}

std::vector<live::Fault> faults_in(const std::string& list) {
  std::vector<live::Fault> faults;
  const json::Value tree = json::parse_or_null(list);
  for (const auto& item : json::list_at(tree, "items")) {
    live::Fault fault;
    const Status status = schema::decode_json_tree(item, live::Fault::descriptor(), &fault);
    if (status.ok()) faults.push_back(std::move(fault));
  }
  return faults;
}

}  // namespace shoal::chaos
