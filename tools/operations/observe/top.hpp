#pragma once
// Computes the table of `shoal top` from two lists of actors, whose counters only grow. Pure.

#include <span>
#include <string>
#include <vector>

#include "schema/base/result.hpp"
#include "schema/kinds/live.hpp"

namespace shoal::observe {

// The work of one actor, or of all actors of a kind, in the window.
struct TopRow {
  std::string name;  // the path, or the kind
  std::string kind;
  std::string state;  // for a kind: the state of an actor that is not running, if any
  int64_t actors = 0;
  int64_t messages = 0;
  double waited_s = 0, handling_s = 0, cpu_s = 0;
  int64_t restarts = 0;
  // At the end of the window.
  int64_t mailbox = 0, total_restarts = 0;
  double oldest_s = 0, total_cpu_s = 0;
};

struct Top {
  double window_s = 0;
  TopRow total;                     // of all selected actors, also those beyond the limit
  std::vector<TopRow> rows;         // sorted
  std::vector<std::string> silent;  // nodes that others have links to, but that did not answer
};

struct TopOptions {
  // Selects the actors at or below this path. "*" stands for one part of it. Empty: all actors.
  std::string path;
  std::string sort = "cpu";
  bool by_kind = false;
  size_t rows_max = 0;  // 0: all
};
inline constexpr const char* top_sort_names = "cpu, messages, latency, mailbox, restarts or name";
Status check_top_options(const TopOptions& options);  // bad_request

// `window_s` is the time between the lists, and must be positive.
Top compute_top(std::span<const live::ActorStatus> before, std::span<const live::ActorStatus> after,
                double window_s, const TopOptions& options);

// Long names are shortened in the middle, so that lines fit into `columns` if possible. 0: no
// limit.
std::string top_text(const Top& top, bool by_kind, size_t columns);
std::string top_json(const Top& top, bool by_kind);

}  // namespace shoal::observe
