#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <variant>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/run/fields.hpp"
#include "tools/chaos/run/run_file.hpp"

namespace shoal::chaos {
namespace {

// With these limits, sums of a few times or counts cannot overflow.
constexpr Duration run_time_max = 24h * 365;
constexpr uint64_t run_revision_max = uint64_t{1} << 62;
// Three bytes of text can be a record of 500 bytes. An hour's run needs about 50 MB.
constexpr size_t record_bytes_max = size_t{1} << 30;
constexpr json::ParseLimits piece_limits{.size_max_bytes = 64 << 20, .depth_max = 64};

std::string quoted_excerpt(std::string_view text) {
  return json::print(json::Value(text.substr(0, 40)));
}

// The lists that grow with the length of a run.
using LongList =
    std::variant<PackedList<Call>, PackedList<Change>, PackedList<WatchStep>,
                 std::vector<FaultRecord>, std::vector<Sample>, std::vector<ProbeResult>>;

// `field` is the field of the Run that contains the list `name`.
std::optional<LongList> long_list(std::string_view field, std::string_view name) {
  if (field == "calls" && name == field) return PackedList<Call>();
  if (field == "faults" && name == field) return std::vector<FaultRecord>();
  if (field == "samples" && name == field) return std::vector<Sample>();
  if (field == "history" && name == "changes") return PackedList<Change>();
  if (field == "watches" && name == "steps") return PackedList<WatchStep>();
  if (field == "probes" && name == "results") return std::vector<ProbeResult>();
  return std::nullopt;
}

// The tree of a whole run would need gigabytes. The reader therefore cuts the elements of each
// LongList out of the text and parses them one by one. An index into `lists_` takes the place of
// the list, and the rest of the text is parsed at the end.
class RunReader {
 public:
  Status read(const TextSource& source, Run& run) {
    for (std::string_view piece = source(); !piece.empty(); piece = source()) {
      for (const char c : piece) take(c);
      if (text_.size() > piece_limits.size_max_bytes)
        return {Code::bad_request, "a value is longer than 64 MiB"};
    }
    SHOAL_ASSIGN(json::Value rest, json::parse(text_, piece_limits));
    if (json::text_at(rest, "format") != run_file_format)
      return {Code::bad_request, "this is not the record of a chaos run"};
    if (const uint64_t version = json::integer_at(rest, "version"); version != run_file_version)
      return {Code::bad_request,
              fmt::format("the format has version {}, but this program reads version {}", version,
                          run_file_version)};
    rest.erase("format");
    rest.erase("version");
    for_each_field(run, [&](std::string_view name, auto&) {
      if (!rest.find(name)) fail("the field " + quoted_excerpt(name) + " is missing");
    });
    get(run, rest);
    return status_.ok() ? check_call_ids() : status_;
  }

 private:
  // Follows only strings and brackets; json::parse() checks the syntax.
  void take(char c) {
    if (in_string_) {
      in_string_ = escaped_ || c != '"';
      escaped_ = !escaped_ && c == '\\';
      if (!in_string_ && !list_depth_) name_ = text_.substr(string_begin_);
    } else if (c == '"') {
      in_string_ = true;
      string_begin_ = text_.size() + 1;
    } else if (list_depth_ && depth_ == list_depth_ && (c == ',' || c == ']')) {
      return end_element(c == ']');
    } else if (c == '{' || c == '[') {
      if (++depth_ == 2) run_field_ = name_;
      if (c == '[' && !list_depth_) begin_list();
    } else if (c == '}' || c == ']') {
      --depth_;
    }
    text_ += c;
  }

  void begin_list() {
    auto list = depth_ > 1 ? long_list(run_field_, name_) : std::nullopt;
    if (!list) return;
    lists_.push_back(std::move(*list));
    list_depth_ = depth_;
    element_begin_ = text_.size() + 1;
    element_number_ = 0;
  }

  void end_element(bool last) {
    const std::string_view text = std::string_view(text_).substr(element_begin_);
    const bool empty_list = last && element_number_ == 0 && trim(text).empty();
    if (!empty_list && status_.ok()) {
      if (const auto tree = json::parse(text, piece_limits); tree.ok())
        std::visit([&](auto& list) { this->append(list, *tree); }, lists_.back());
      else
        fail(tree.status().message());
    }
    ++element_number_;
    text_.resize(element_begin_);
    if (!last) return;
    text_.pop_back();  // the opening bracket
    text_ += std::to_string(lists_.size() - 1);
    list_depth_ = 0;
    --depth_;
  }

  // Keeps the first error.
  void fail(const std::string& message) {
    if (!status_.ok()) return;
    const std::string place = list_depth_ ? fmt::format("{}[{}]: ", name_, element_number_) : "";
    status_ = Status(Code::bad_request, place + message);
  }
  bool require(bool valid) {
    if (!valid) fail("the field " + quoted_excerpt(field_) + " has an invalid value");
    return valid;
  }

  template <class T>
  void get_record(T& record, const json::Value& tree) {
    // The writer omits false and 0, also where they are not the default of the struct.
    for_each_field(record, [](std::string_view, auto& field) {
      if constexpr (std::is_arithmetic_v<std::decay_t<decltype(field)>>) field = {};
    });
    if (!require(tree.is_object())) return;
    for (const json::Member& member : tree.members()) {
      bool known = false;
      for_each_field(record, [&](std::string_view name, auto& field) {
        if (known || name != member.key) return;
        known = true;
        field_ = name;
        this->get(field, member.value);
      });
      if (!known) fail("the field " + quoted_excerpt(member.key) + " is unknown");
    }
  }

  template <class T>
  void get(T& value, const json::Value& tree) {
    if constexpr (HasFields<T>) {
      get_record(value, tree);
    } else if constexpr (std::is_enum_v<T>) {
      const auto names = enum_names(value);
      const auto found = std::ranges::find(names, tree.text_or_empty());
      if (require(found != names.end())) value = static_cast<T>(found - names.begin());
    } else if constexpr (std::is_integral_v<T>) {
      if (require(tree.is_integer() && std::in_range<T>(tree.integer())))
        value = static_cast<T>(tree.integer());
    } else {
      get_list(value, tree);
    }
  }
  void get(bool& value, const json::Value& tree) {
    if (require(tree.kind() == json::Kind::boolean)) value = tree.boolean();
  }
  void get(double& value, const json::Value& tree) {
    if (tree.is_integer())
      value = static_cast<double>(tree.integer());
    else if (require(tree.kind() == json::Kind::number))
      value = tree.number();
  }
  void get(Revision& value, const json::Value& tree) {
    get(value.value, tree);
    require(value.value <= run_revision_max);
  }
  void get(Duration& value, const json::Value& tree) {
    if (require(tree.is_integer())) value = Duration(tree.integer());
    require(value <= run_time_max && value >= -run_time_max);
  }
  void get(WallTime& value, const json::Value& tree) {
    if (require(tree.is_integer() && tree.integer() >= 0))
      value = wall_from_unix_ns(tree.integer());
  }
  void get(std::string& value, const json::Value& tree) {
    if (require(tree.is_text())) value = tree.text();
  }
  void get(json::Value& value, const json::Value& tree) { value = tree; }
  template <class T>
  void get(std::optional<T>& value, const json::Value& tree) {
    get(value.emplace(), tree);
  }
  template <class T>
  void get(std::map<std::string, T>& entries, const json::Value& tree) {
    if (!require(tree.is_object())) return;
    for (const json::Member& member : tree.members()) get(entries[member.key], member.value);
  }

  template <class List>
  void get_list(List& list, const json::Value& tree) {
    if constexpr (std::is_constructible_v<LongList, List>) {
      if (tree.is_integer() && static_cast<uint64_t>(tree.integer()) < lists_.size())
        if (List* cut_out = std::get_if<List>(&lists_[tree.integer()])) {
          list = std::exchange(*cut_out, {});
          return;
        }
    }
    if (!require(tree.is_array())) return;
    for (const json::Value& element : tree.elements()) append(list, element);
  }
  template <class T>
  void append(std::vector<T>& list, const json::Value& tree) {
    if (count_record(sizeof(T))) get(list.emplace_back(), tree);
  }
  template <class T>
  void append(PackedList<T>& list, const json::Value& tree) {
    if (!count_record(32)) return;
    const size_t packed_bytes = record_bytes_;
    T record;
    get(record, tree);
    list.push_back(record);
    record_bytes_ = packed_bytes;
    if constexpr (std::same_as<T, Call>) check_call(record);
  }
  bool count_record(size_t bytes) {
    record_bytes_ += bytes;
    if (record_bytes_ > record_bytes_max) fail("there are too many records");
    return status_.ok();
  }

  void check_call(const Call& call) {
    if (!call.id) fail("a call has no ID");
    if (call.answer.status && call.answered < call.asked)
      fail(fmt::format("call {} was answered before it was sent", call.id));
    call_ids_.push_back(call.id);
  }

  Status check_call_ids() {
    std::ranges::sort(call_ids_);
    const auto twice = std::ranges::adjacent_find(call_ids_);
    if (twice == call_ids_.end()) return {};
    return {Code::bad_request, fmt::format("two calls have the ID {}", *twice)};
  }

  std::string text_;  // what has not been cut out
  bool in_string_ = false, escaped_ = false;
  int64_t depth_ = 0;
  int64_t list_depth_ = 0;  // 0 outside of a LongList
  size_t string_begin_ = 0, element_begin_ = 0, element_number_ = 0;
  std::string name_;       // the last string outside of a LongList
  std::string run_field_;  // the field of the Run that the text has reached
  std::vector<LongList> lists_;

  Status status_;
  std::string_view field_;  // the field that is being converted
  size_t record_bytes_ = 0;
  std::vector<uint64_t> call_ids_;
};

}  // namespace

Result<Run> read_run(const TextSource& source) {
  Run run;
  SHOAL_TRY(RunReader().read(source, run));
  for (const HistorySpan& span : run.history.spans)
    if (span.through < span.from)
      return Status(Code::bad_request, "a span of the history ends before it begins");
  return run;
}

Result<Run> read_run(std::string_view text) {
  return read_run(TextSource([&] { return std::exchange(text, {}); }));
}

}  // namespace shoal::chaos
