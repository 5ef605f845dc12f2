#pragma once
// A Verdict has the checks of all areas of a cluster (docs/reference/status.md). Pure.

#include <set>

#include "tools/client/members.hpp"

namespace shoal::health {

using cluster::Area;
using cluster::CheckState;

struct Finding {
  std::string node;  // empty: it is about the cluster
  cluster::Check check;
};

struct Verdict {
  std::vector<Finding> findings;

  // With the state `ok`, the message says what was seen.
  void add(Area area, CheckState state, std::string message, std::string node = "");
  // Adds `unknown` for an area that has no finding.
  void add_missing_areas(const std::string& reason);

  // These return the worst state of the findings, or `unused` if there is none.
  CheckState state() const;
  CheckState state_of(Area area) const;
  CheckState state_of_node(const std::string& node) const;
  bool is_healthy() const { return state() <= CheckState::warning; }
  bool is_pending(Area area) const;  // true if any of its findings is
  // Returns the nodes whose pods reach no other node.
  std::set<std::string> isolated_nodes() const;

  // One sentence, which names the areas that are not ok.
  std::string summary() const;
  // A table of the areas, and the summary.
  std::string to_text() const;
  json::Value to_json() const;
  static Verdict from_json(const json::Value& verdict);
};

}  // namespace shoal::health
