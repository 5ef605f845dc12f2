// `shoal raft skip` skips a log entry that crashes every replica that applies it.

#include <fmt/format.h>

#include <charconv>
#include <thread>

#include "actors/cluster/admin/requests.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/cli/raft_skip.hpp"

namespace shoal::cli {
namespace {

constexpr Duration timeout = std::chrono::seconds(10);
constexpr Duration ask_again = std::chrono::milliseconds(250);
constexpr Duration skip_link_timeout = std::chrono::seconds(2);

Result<LogIndex> index_of(const std::string& word) {
  uint64_t index = 0;
  const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), index);
  if (error != std::errc() || end != word.data() + word.size() || index == 0)
    return Status(Code::bad_request, fmt::format("'{}' is not the number of an entry", word));
  return LogIndex{index};
}

}  // namespace

// Repeats the request until the node has skipped the entry. The record may be lost if the leader
// fails, and writing it twice is harmless.
Status run_raft_skip(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto index, index_of(arguments.words()[1]));
  SHOAL_ASSIGN(auto link, link_to_node(arguments));
  const auto until = std::chrono::steady_clock::now() + timeout;
  while (true) {
    auto answer = cluster::ask_node(*link, cluster::SkipEntry{index}, skip_link_timeout);
    const bool again = answer.ok() || answer.status().code() == Code::unavailable;
    if (answer.ok() && *answer) break;
    if (!again) return answer.status();
    if (std::chrono::steady_clock::now() > until)
      return answer.ok() ? Status(Code::unavailable, "the entry is not skipped yet: ask again")
                         : answer.status();
    std::this_thread::sleep_for(ask_again);
  }
  print(fmt::format("entry {} is skipped: its writes are lost, and later entries are applied\n",
                    index.value));
  return {};
}

}  // namespace shoal::cli
