#include "tools/sdk/envtest/api_server.hpp"

#include <algorithm>
#include <charconv>
#include <cstdlib>
#include <iterator>

namespace shoal::envtest {
namespace {

// The name of the first node. Those of further simulated nodes begin with it.
constexpr const char* node_name = "node";
constexpr unsigned nodes_max = 100;
constexpr int debug_level = 4;

// Flags that shoald has under the same name, with the same meaning.
constexpr std::string_view same_flags[] = {"api-audiences",
                                           "client-ca-file",
                                           "default-not-ready-toleration-seconds",
                                           "default-unreachable-toleration-seconds",
                                           "disable-admission-plugins",
                                           "service-account-issuer",
                                           "service-account-jwks-uri",
                                           "service-account-key-file",
                                           "service-account-signing-key-file",
                                           "service-cluster-ip-range",
                                           "token-auth-file"};

std::string or_else(std::string value, std::string_view otherwise) {
  return value.empty() ? std::string(otherwise) : value;
}

std::string flag(std::string_view name) {
  return "--" + std::string(name);
}

Status check(const CommandLine& given) {
  if (given.has("allow-privileged") && given.get("allow-privileged") != "true")
    return {Code::invalid, "--allow-privileged: shoal always allows privileged containers"};
  const std::string modes = given.get("authorization-mode");
  if (given.has("authorization-mode") && modes != "RBAC" && modes != "Node,RBAC")
    return {Code::invalid, "--authorization-mode: shoal only has RBAC and Node,RBAC"};
  return {};
}

Status add_nodes(std::string_view text, std::vector<std::string>& arguments) {
  unsigned nodes = 0;
  const auto [end, error] = std::from_chars(text.begin(), text.end(), nodes);
  if (!text.empty() && (error != std::errc() || end != text.end() || nodes > nodes_max))
    return {Code::invalid, "SHOAL_TEST_NODES is '" + std::string(text) +
                               "'; set it to a number from 0 to " + std::to_string(nodes_max)};
  if (nodes == 0) {
    arguments.push_back("--api-only");
    return {};
  }
  // With a fixed size, the same pods fit on every machine that runs the tests.
  arguments.insert(arguments.end(),
                   {"--runtime=simulated", "--simulated-nodes=" + std::to_string(nodes - 1),
                    "--simulated-cpus=256", "--listen-kubelet=none"});
  return {};
}

void add_address(const CommandLine& given, std::vector<std::string>& arguments) {
  std::string ip = or_else(given.get("bind-address"), "0.0.0.0");
  if (ip == "::") ip = "0.0.0.0";
  arguments.insert(arguments.end(),
                   {"--listen-api", ip + ":" + or_else(given.get("secure-port"), "6443")});
  std::string advertised = given.get("advertise-address");
  if (advertised.empty() && ip != "0.0.0.0") advertised = ip;
  if (!advertised.empty()) arguments.insert(arguments.end(), {"--advertise", advertised});
}

void add_certificate(const CommandLine& given, const FileExists& exists, ShoaldCommand& command) {
  std::string certificate = given.get("tls-cert-file");
  std::string key = given.get("tls-private-key-file");
  const std::string folder = given.get("cert-dir");
  if (certificate.empty() && !folder.empty()) {
    certificate = folder + "/apiserver.crt";
    key = folder + "/apiserver.key";
    if (!exists(certificate)) {
      command.warnings.push_back(
          certificate + " does not exist: the API has a certificate of an " +
          "authority that shoald creates, shoal/identity/ca.crt in the data " +
          "directory of etcd");
      return;
    }
  }
  if (certificate.empty()) return;
  command.arguments.insert(command.arguments.end(),
                           {"--tls-cert-file", certificate, "--tls-private-key-file", key});
}

}  // namespace

std::string encode(const EtcdAnswer& answer) {
  return std::string(answer.unsafe_no_fsync ? "unsafe-no-fsync" : "fsync") + " " + answer.data_dir;
}

Result<EtcdAnswer> decode_etcd_answer(std::string_view text) {
  const size_t space = text.find(' ');
  const auto syncs = text.substr(0, space);
  if (space == std::string_view::npos || (syncs != "fsync" && syncs != "unsafe-no-fsync"))
    return Status(Code::invalid, "the answer is not that of this folder's etcd");
  return EtcdAnswer{std::string(text.substr(space + 1)), syncs != "fsync"};
}

Result<ShoaldCommand> shoald_command(const CommandLine& given, const EtcdAnswer& etcd,
                                     std::string_view nodes, const FileExists& exists) {
  SHOAL_TRY(check(given));
  ShoaldCommand command;
  auto& arguments = command.arguments;
  SHOAL_TRY(add_nodes(nodes, arguments));
  // shoald also writes beside its data directory, and envtest deletes only the folder of etcd.
  // The port for other nodes is any free one, because there are none.
  arguments.insert(arguments.end(), {"--init", "--no-guard", "--name", node_name, "--data-dir",
                                     etcd.data_dir + "/shoal", "--listen-peer", "127.0.0.1:0"});
  if (etcd.unsafe_no_fsync) arguments.push_back("--unsafe-no-fsync");
  add_address(given, arguments);
  add_certificate(given, exists, command);
  for (const auto& [name, value] : given.flags)
    if (std::find(std::begin(same_flags), std::end(same_flags), name) != std::end(same_flags))
      arguments.insert(arguments.end(), {flag(name), value});
  if (const std::string level = given.get("v"); std::atoi(level.c_str()) >= debug_level)
    arguments.insert(arguments.end(), {"--log-level", "debug"});
  return command;
}

}  // namespace shoal::envtest
