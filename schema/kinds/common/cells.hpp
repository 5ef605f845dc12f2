#pragma once
// Computes the cells of kubectl get. Behaviours use the helpers; write_cells prints a row from the
// columns of the schema and the kind's behaviour. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/time.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/model/api/time.hpp"

namespace shoal {

// Prints a duration as Kubernetes does: 5s, 3m12s, 47h, 12d, 2y33d; <invalid> for the future.
std::string human_duration(Duration age);

// Prints the time from `since` to `now` as Kubernetes does, or <unknown> if `since` is not set.
struct AgeFormatter {
  WallTime now;
  std::string operator()(const api::Time& since) const;
  std::string operator()(const api::MicroTime& since) const;
};

inline constexpr std::string_view cell_none = "<none>";
inline constexpr std::string_view cell_unknown = "<unknown>";
inline constexpr std::string_view cell_unset = "<unset>";

// Returns all values at a path (schema/model/walk/each_at.hpp) as text, with commas between several
// values. A label selector has the form that it has in a query: app=web,tier in (a,b).
std::string text_at(const schema::Box& object, std::string_view path);
// The text, or `otherwise` when it is empty.
std::string_view or_else(std::string_view text, std::string_view otherwise);
std::string joined(const std::vector<std::string>& words, std::string_view between = ",");
// Lists the first three of `count` items: "a,b,c + 2 more...".
struct ShortList {
  static constexpr size_t shown_max = 3;
  std::vector<std::string> shown;
  size_t count = 0;
  void add(std::string word);
  std::string text(std::string_view empty) const;
};

// One JSON value for each column of the kind, in order.
void write_cells(const schema::Kind& kind, const schema::Box& object, const AgeFormatter& ages,
                 json::Writer& out);
// Returns the description of a column, or else that of the field that it shows.
std::string_view column_description(const schema::Kind& kind, const schema::Column& column);

}  // namespace shoal
