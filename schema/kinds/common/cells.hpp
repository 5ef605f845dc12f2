#pragma once
// What the cells of kubectl get are made of. Behaviours use the helpers; write_cells prints a row
// from the columns of the schema and the kind's behaviour. Pure.

#include <string>
#include <string_view>
#include <vector>

#include "schema/base/time.hpp"
#include "schema/kinds/common/behaviour.hpp"
#include "schema/model/values/time.hpp"

namespace shoal {

// As Kubernetes prints them: 5s, 3m12s, 47h, 12d, 2y33d; <invalid> for the future.
std::string human_duration(Duration age);

// The time that has passed, as Kubernetes prints it; <unknown> for a time that is not set.
struct Ages {
  WallTime now;
  std::string operator()(const api::Time& since) const;
  std::string operator()(const api::MicroTime& since) const;
};

inline constexpr std::string_view cell_none = "<none>";
inline constexpr std::string_view cell_unknown = "<unknown>";
inline constexpr std::string_view cell_unset = "<unset>";

// Everything at a path (schema/model/walk/each_at.hpp) as text, with commas between several values.
// A label selector has the form that it has in a query: app=web,tier in (a,b).
std::string text_at(const schema::Box& object, std::string_view path);
// The text, or `otherwise` when it is empty.
std::string_view or_else(std::string_view text, std::string_view otherwise);
std::string joined(const std::vector<std::string>& words, std::string_view between = ",");
// "a,b,c + 2 more...": the first three of `count`.
struct ShortList {
  static constexpr size_t shown_max = 3;
  std::vector<std::string> shown;
  size_t count = 0;
  void add(std::string word);
  std::string text(std::string_view empty) const;
};

// One JSON value for each column of the kind, in order.
void write_cells(const schema::Kind& kind, const schema::Box& object, const Ages& ages,
                 json::Writer& out);
// What a column means: its own description, or that of the field it shows.
std::string_view column_description(const schema::Kind& kind, const schema::Column& column);

}  // namespace shoal
