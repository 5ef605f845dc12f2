#include "tools/sdk/operators/runner/operator_process.hpp"

#include <fmt/format.h>

#include <fstream>
#include <thread>

#include "schema/base/base64.hpp"
#include "tools/sdk/operators/runner/logged_process.hpp"

namespace shoal::operators {
namespace {

constexpr std::string_view kubeconfig_reference = "$(KUBECONFIG)";

std::vector<std::string> with_kubeconfig(std::vector<std::string> words, const std::string& path) {
  for (auto& word : words)
    if (const size_t at = word.find(kubeconfig_reference); at != std::string::npos)
      word.replace(at, kubeconfig_reference.size(), path);
  return words;
}

}  // namespace

std::string OperatorProcess::kubeconfig(const std::string& token) const {
  return fmt::format(R"({{"apiVersion": "v1", "kind": "Config", "current-context": "test",
"contexts": [{{"name": "test",
  "context": {{"cluster": "test", "user": "operator", "namespace": "default"}}}}],
"clusters": [{{"name": "test",
  "cluster": {{"server": "https://127.0.0.1:{}", "certificate-authority-data": "{}"}}}}],
"users": [{{"name": "operator", "user": {{"token": "{}"}}}}]}}
)",
                     proxy_.port(), encode_base64(settings_.ca_pem), token);
}

Status OperatorProcess::start() {
  const std::string path = folder_ + "/kubeconfig", log = folder_ + "/operator.log";
  ::close(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
  if (!(std::ofstream(path) << kubeconfig(proxy_.admit_process()) << std::flush))
    return local::errno_status("cannot write " + path);
  auto environment = with_kubeconfig(settings_.scenario.operator_setup.environment, path);
  // If this command runs in a pod, the operator must not find the cluster of that pod.
  environment.insert(environment.end(), {"KUBECONFIG=" + path, "KUBERNETES_SERVICE_HOST="});
  SHOAL_ASSIGN(process_,
               start_logged(with_kubeconfig(settings_.command, path), std::move(environment), log));
  return {};
}

void OperatorProcess::kill() {
  process_.reset();
  proxy_.admit_process();
  // The requests have a time limit.
  while (proxy_.activity().in_flight > 0) std::this_thread::sleep_for(5ms);
  for (const auto& lock : proxy_.locks()) (void)cluster_.call("DELETE", lock);
  std::ofstream(folder_ + "/operator.log", std::ios::app) << "--- the process has ended\n";
}

std::optional<pid_t> OperatorProcess::pid() const {
  return process_ ? std::optional(process_->pid()) : std::nullopt;
}

std::optional<std::string> OperatorProcess::ended() {
  const auto end = process_ ? process_->ended() : std::nullopt;
  return end ? *end + ". " + quote_log(folder_ + "/operator.log") : end;
}

}  // namespace shoal::operators
