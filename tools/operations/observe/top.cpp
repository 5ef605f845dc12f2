#include "tools/operations/observe/top.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/operations/observe/cells.hpp"

namespace shoal::observe {
namespace {

using Actors = std::span<const live::ActorStatus>;

double per_message(double seconds, const TopRow& row) {
  return row.messages ? seconds / static_cast<double>(row.messages) : 0;
}

// The highest value comes first.
using SortKey = double (*)(const TopRow&);
constexpr std::pair<std::string_view, SortKey> sort_keys[] = {
    {"cpu", [](const TopRow& row) { return row.cpu_s; }},
    {"messages", [](const TopRow& row) { return static_cast<double>(row.messages); }},
    // An actor that hangs finishes no message, but has the worst latency.
    {"latency",
     [](const TopRow& row) {
       return std::max(per_message(row.waited_s + row.handling_s, row), row.oldest_s);
     }},
    {"mailbox", [](const TopRow& row) { return static_cast<double>(row.mailbox); }},
    {"restarts", [](const TopRow& row) { return static_cast<double>(row.total_restarts); }},
    {"name", [](const TopRow&) { return 0.0; }},
};

SortKey find_sort_key(std::string_view name) {
  for (const auto& [known, key] : sort_keys)
    if (known == name) return key;
  return nullptr;
}

bool is_selected(std::string_view path, std::string_view pattern) {
  if (pattern.empty()) return true;
  const auto parts = split_at(path, '/'), wanted = split_at(pattern, '/');
  return wanted.size() <= parts.size() &&
         std::equal(wanted.begin(), wanted.end(), parts.begin(),
                    [](std::string_view a, std::string_view b) { return a == "*" || a == b; });
}

// `before` is null if the first list lacks the actor.
TopRow row_in_window(const live::ActorStatus* before, const live::ActorStatus& after,
                     double window_s) {
  static const live::ActorStatus zero;
  // The counters start again when a process restarts, or when an actor is created again.
  const bool is_new = after.restarts == 0 && after.ageSeconds <= window_s;
  if (is_new || (before && (before->handled > after.handled || before->restarts > after.restarts)))
    before = &zero;
  if (!before) before = &after;  // its node did not answer the first time
  TopRow row{after.path, after.kind, after.state, 1};
  row.messages = after.handled - before->handled;
  row.waited_s = std::max(0.0, after.waitedSeconds - before->waitedSeconds);
  row.handling_s = std::max(0.0, after.handlingSeconds - before->handlingSeconds);
  row.cpu_s = std::max(0.0, after.cpuSeconds - before->cpuSeconds);
  row.restarts = after.restarts - before->restarts;
  row.mailbox = after.mailboxDepth;
  row.total_restarts = after.restarts;
  row.oldest_s = after.oldestMessageSeconds;
  row.total_cpu_s = after.cpuSeconds;
  return row;
}

void add_row(TopRow& sum, const TopRow& row) {
  if (sum.state.empty() || to_lower(sum.state) == "running") sum.state = row.state;
  sum.actors += row.actors;
  sum.messages += row.messages;
  sum.waited_s += row.waited_s;
  sum.handling_s += row.handling_s;
  sum.cpu_s += row.cpu_s;
  sum.restarts += row.restarts;
  sum.mailbox += row.mailbox;
  sum.total_restarts += row.total_restarts;
  sum.oldest_s = std::max(sum.oldest_s, row.oldest_s);
  sum.total_cpu_s += row.total_cpu_s;
}

std::vector<std::string> silent_nodes(Actors actors) {
  std::set<std::string_view> answered;
  std::set<std::string> linked;
  for (const auto& actor : actors) {
    const auto parts = split_at(actor.path, '/');
    answered.insert(parts[0]);
    if (parts.size() == 3 && parts[1] == "links") linked.emplace(parts[2]);
  }
  std::erase_if(linked, [&](const std::string& node) { return answered.contains(node); });
  return {linked.begin(), linked.end()};
}

std::string shortened(const std::string& name, size_t width) {
  if (name.size() <= width) return name;
  const size_t tail = (width - 2) / 2;
  return name.substr(0, width - 2 - tail) + ".." + name.substr(name.size() - tail);
}

constexpr size_t top_numbers_width = 71, top_name_width_min = 24;

TableRow top_cells(const TopRow& row, const std::string& name, double window_s) {
  const auto mean = [&](double seconds) {
    return row.messages ? short_duration(per_message(seconds, row)) : "-";
  };
  const std::string restarts = row.restarts
                                   ? fmt::format("{} (+{})", row.total_restarts, row.restarts)
                                   : std::to_string(row.total_restarts);
  return {name,
          with_tenths(static_cast<double>(row.messages) / window_s),
          mean(row.waited_s),
          mean(row.handling_s),
          std::to_string(row.mailbox),
          with_tenths(100 * row.cpu_s / window_s),
          short_duration(row.total_cpu_s),
          restarts,
          printable(row.state)};
}

void write_numbers(const TopRow& row, double window_s, json::Writer& out) {
  const auto number = [&](std::string_view key, double value) {
    out.key(key);
    out.number(std::round(value * 1e6) / 1e6);
  };
  out.key("actors");
  out.integer(row.actors);
  out.key("messages");
  out.integer(row.messages);
  number("messagesPerSecond", static_cast<double>(row.messages) / window_s);
  number("meanWaitSeconds", per_message(row.waited_s, row));
  number("meanHandlingSeconds", per_message(row.handling_s, row));
  out.key("mailbox");
  out.integer(row.mailbox);
  number("oldestMessageSeconds", row.oldest_s);
  number("cpuPercent", 100 * row.cpu_s / window_s);
  number("cpuSeconds", row.cpu_s);
  number("totalCpuSeconds", row.total_cpu_s);
  out.key("restarts");
  out.integer(row.restarts);
  out.key("totalRestarts");
  out.integer(row.total_restarts);
}

}  // namespace

Status check_top_options(const TopOptions& options) {
  if (find_sort_key(options.sort)) return {};
  return {Code::bad_request,
          fmt::format("--sort takes {}, not '{}'", top_sort_names, options.sort)};
}

Top compute_top(Actors before, Actors after, double window_s, const TopOptions& options) {
  std::map<std::string_view, const live::ActorStatus*> earlier;
  for (const auto& actor : before) earlier.emplace(actor.path, &actor);
  Top top{window_s, {}, {}, silent_nodes(after)};
  std::map<std::string, TopRow> rows;
  for (const auto& actor : after) {
    if (!is_selected(actor.path, options.path)) continue;
    const TopRow row = row_in_window(earlier[actor.path], actor, window_s);
    const std::string& name = options.by_kind ? row.kind : row.name;
    add_row(rows.try_emplace(name, TopRow{name, row.kind}).first->second, row);
    add_row(top.total, row);
  }
  for (auto& [name, row] : rows) top.rows.push_back(std::move(row));
  if (const SortKey key = find_sort_key(options.sort))
    std::ranges::stable_sort(top.rows, std::greater<>(), key);
  if (options.rows_max && top.rows.size() > options.rows_max) top.rows.resize(options.rows_max);
  return top;
}

std::string top_text(const Top& top, bool by_kind, size_t columns) {
  const size_t name_width =
      columns ? std::max(columns, top_numbers_width + top_name_width_min) - top_numbers_width
              : SIZE_MAX;
  std::vector<TableRow> rows = {{by_kind ? "KIND" : "ACTOR", "MSG/S", "WAIT", "HANDLE", "MAILBOX",
                                 "CPU%", "CPU TIME", "RESTARTS", "STATE"}};
  for (const TopRow& row : top.rows) {
    const std::string name =
        printable(row.name) + (by_kind ? fmt::format(" ({})", row.actors) : "");
    rows.push_back(top_cells(row, shortened(name, name_width), top.window_s));
  }
  const TopRow& total = top.total;
  std::string text = fmt::format(
      "{} actors over {}s: {} messages/s, {}% of a core, {} waiting, {} restarts\n", total.actors,
      with_tenths(top.window_s), std::llround(static_cast<double>(total.messages) / top.window_s),
      with_tenths(100 * total.cpu_s / top.window_s), total.mailbox, total.restarts);
  if (!top.silent.empty())
    text += printable(fmt::format("No answer from {}", fmt::join(top.silent, ", "))) + "\n";
  return text + format_table(rows, "lrrrrrrr");
}

std::string top_json(const Top& top, bool by_kind) {
  json::Writer out;
  out.begin_object();
  out.key("windowSeconds");
  out.number(std::round(top.window_s * 1e3) / 1e3);
  out.key("silentNodes");
  out.begin_array();
  for (const auto& node : top.silent) out.text(node);
  out.end_array();
  out.key("total");
  out.begin_object();
  write_numbers(top.total, top.window_s, out);
  out.end_object();
  out.key("rows");
  out.begin_array();
  for (const TopRow& row : top.rows) {
    out.begin_object();
    if (!by_kind) {
      out.key("path");
      out.text(row.name);
    }
    out.key("kind");
    out.text(row.kind);
    out.key("state");
    out.text(row.state);
    write_numbers(row, top.window_s, out);
    out.end_object();
  }
  out.end_array();
  out.end_object();
  return out.take() + "\n";
}

}  // namespace shoal::observe
