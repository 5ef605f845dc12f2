#include "node/runtime/cri/oom_kills.hpp"

#include <unistd.h>

#include <csignal>
#include <cstdlib>

#include "node/runtime/shim/host/files.hpp"
#include "node/runtime/shim/protocol/cgroup_layout.hpp"

namespace shoal::runtime::cri {
namespace {

constexpr const char* explained_file = "oom-kills";  // the count that is accounted for

std::string verdict_file(const ContainerKey& container) {
  return container.name + "." + std::to_string(container.attempt) + ".oom";
}

}  // namespace

int64_t OomKills::count() const {
  return shim::oom_kills(shim::read_file(counter_));
}

void OomKills::dismiss_earlier() const {
  shim::write_record(folder_, explained_file, std::to_string(count()), false);
}

bool OomKills::have_ended(const ContainerKey& container, const Exit& reported) const {
  if (!reported.oom_killed && (reported.lost || reported.code != 128 + SIGKILL)) return false;
  std::string verdict = shim::read_file(folder_ + "/" + verdict_file(container));
  if (verdict.empty()) {
    const std::string explained = shim::read_file(folder_ + "/" + explained_file);
    const bool has_risen = !explained.empty() && count() > std::atoll(explained.c_str());
    verdict = has_risen ? "yes" : "no";
    shim::write_record(folder_, verdict_file(container), verdict, false);
    if (has_risen) dismiss_earlier();
  }
  return reported.oom_killed || verdict == "yes";
}

void OomKills::forget(const ContainerKey& container) const {
  unlink((folder_ + "/" + verdict_file(container)).c_str());
}

}  // namespace shoal::runtime::cri
