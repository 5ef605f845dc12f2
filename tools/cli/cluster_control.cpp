#include "tools/cli/cluster_control.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <unistd.h>

#include <future>

#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"

namespace shoal::cli {

std::unique_ptr<upgrade::ClusterControl> control_of(ApiSession& session,
                                                    const Arguments& arguments) {
  session.set_timeout(std::chrono::seconds(10));
  const auto send = [&session](std::string method, std::string target, const std::string& body) {
    return session.send(std::move(method), std::move(target), body);
  };
  const auto open_link = [&](const std::string& node) -> Result<std::unique_ptr<link::ClientLink>> {
    if (node.empty()) return open_api_link(session.access());
    SHOAL_ASSIGN(const auto cluster, ClusterAccess::find(arguments));
    // The link to a node of a local cluster moves its thread into another network namespace.
    return std::async(std::launch::async, [&] { return cluster.link(node); }).get();
  };
  return upgrade::control_through({send, open_link, say});
}

Result<Duration> timeout_of(const Arguments& arguments, std::chrono::minutes limit) {
  SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("timeout"));
  if (seconds < 1 || seconds > 60 * limit.count())
    return Status(Code::bad_request,
                  fmt::format("--timeout must be between 1s and {}m", limit.count()));
  return Duration(std::chrono::seconds(seconds));
}

void advise_to_repeat_on_interrupt() {
  for (const int number : {SIGINT, SIGTERM})
    signal(number, [](int received) {
      constexpr std::string_view text =
          "\nshoal: interrupted; repeat the command to finish its work\n";
      [[maybe_unused]] const auto written = write(STDERR_FILENO, text.data(), text.size());
      _exit(128 + received);
    });
}

}  // namespace shoal::cli
