#include "node/assembly/parts.hpp"

#include <filesystem>

#include "actors/net/tls/pem_file.hpp"
#include "schema/base/log/logging.hpp"
#include "schema/base/random.hpp"

namespace shoal::node {

void log_line(const std::string& line) {
  log_event(Severity::info, line);
}

void log_failed_request(const api::FailedRequest& request) {
  log_event(Severity::warning, "event=request_failed request=" + api::print(request.id) +
                                   " method=" + quoted_text(request.method) +
                                   " path=" + quoted_text(request.path) +
                                   " status=" + std::to_string(request.status));
}

void log_failed_webhook(const std::string& url, const std::string& why) {
  log_event(Severity::warning,
            "event=webhook_failed url=" + quoted_text(url) + " reason=" + quoted_text(why));
}

std::unique_ptr<System> make_actor_system(const std::string& node, RunningPage* running_page) {
  SystemOptions system;
  system.node = node;
  system.clock = &system_clock();
  system.seed = entropy();
  system.threads = ThreadCounts::of_this_machine();
  system.running_page = running_page;
  system.on_crash = [](const CrashReport& report) {
    // The request that the message in hand was sent for.
    const TraceId request = report.last.empty() ? TraceId{} : report.last.back().trace;
    log_event(Severity::error, "event=actor_died path=" + report.path + " kind=" + report.kind +
                                   (request ? " request=" + api::print(request) : "") +
                                   " reason=" + quoted_text(report.reason));
  };
  return System::create(system);
}

disk_pressure::DiskSpace disk_space_of(const std::string& directory) {
  std::error_code error;
  const auto space = std::filesystem::space(directory, error);
  if (error) return {0, UINT64_MAX};
  return {space.available, space.capacity};
}

cluster::EntryOptions entry_of(const Options& options, MemberId member) {
  cluster::EntryOptions entry;
  entry.data_dir = options.data_dir;
  entry.self.name = options.name;
  entry.self.id = member;
  entry.self.host = options.advertise;
  entry.self.port = options.listen_peer.port;
  entry.self.witness = options.witness;
  entry.self.edge_only = options.edge;
  entry.self.zone = options.zone;
  entry.self.set_levels(options.levels);
  entry.init = options.init;
  entry.join = {"", options.join.host, options.join.port};
  entry.identity_dir = options.identity_dir;
  entry.log = log_line;
  if (options.join.port && !options.join.host.starts_with("127.") &&
      options.advertise.starts_with("127."))
    log_event(Severity::warning,
              "event=loopback_advertised remedy=" +
                  quoted_text("set --advertise: other machines cannot reach this node at " +
                              options.advertise));
  if (!options.token_file.empty()) {
    auto token = tls::read_private_file(options.token_file);
    if (token.ok()) entry.token = std::move(*token);
    entry.token_problem = token.status();
  }
  return entry;
}

}  // namespace shoal::node
