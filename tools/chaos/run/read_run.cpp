#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <set>
#include <utility>

#include "schema/base/json/parse.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/chaos/run/fields.hpp"
#include "tools/chaos/run/json_tokens.hpp"

namespace shoal::chaos {
namespace {

// With these limits, sums of a few times or counts cannot overflow.
constexpr Duration run_time_max = 24h * 365;
constexpr uint64_t run_revision_max = uint64_t{1} << 62;
// Three bytes of text can be a record of 500 bytes. An hour's run needs about 50 MB.
constexpr size_t record_bytes_max = size_t{1} << 30;
constexpr const char* not_a_run = "this is not the record of a chaos run";

std::string quoted_excerpt(std::string_view text) {
  return json::print(json::Value(text.substr(0, 40)));
}

class RunReader {
 public:
  explicit RunReader(const TextSource& source) : in_(source) {}

  Status read(Run& run) {
    std::set<std::string> missing = {"format", "version"};
    fields(run, [&](std::string_view name, auto&) { missing.emplace(name); });
    each_member([&](const std::string& name) {
      if (!missing.erase(name))
        return missing.contains("format") ? in_.fail(not_a_run) : unknown_field(name);
      if (name == "format") return read_format();
      if (name == "version") return read_version();
      fields(run, [&](std::string_view its_name, auto& field) {
        if (its_name == name) this->get(field);
      });
    });
    if (missing.contains("format")) in_.fail(not_a_run);
    if (!missing.empty()) in_.fail("the field " + quoted_excerpt(*missing.begin()) + " is missing");
    if (in_.peek() >= 0) in_.fail("more text follows the run");
    return in_.failed() ? in_.status() : check_call_ids();
  }

 private:
  void read_format() {
    if (in_.text() != run_file_format) in_.fail(not_a_run);
  }
  void read_version() {
    uint64_t version = 0;
    get(version);
    if (version != run_file_version)
      in_.fail(fmt::format("the format has version {}, but this program reads version {}", version,
                           run_file_version));
  }
  void unknown_field(std::string_view name) {
    in_.fail("the field " + quoted_excerpt(name) + " is unknown or repeated");
  }

  void each_member(auto&& read_value) {
    in_.expect('{');
    if (in_.take('}')) return;
    do {
      const std::string name(in_.text());
      in_.expect(':');
      read_value(name);
    } while (in_.take(','));
    in_.expect('}');
  }
  void each_element(auto&& read_value) {
    in_.expect('[');
    if (in_.take(']')) return;
    do read_value();
    while (in_.take(','));
    in_.expect(']');
  }

  template <class T>
  void get_record(T& record) {
    // The writer omits false and 0, also where they are not the default of the struct.
    fields(record, [](std::string_view, auto& field) {
      if constexpr (std::is_arithmetic_v<std::decay_t<decltype(field)>>) field = {};
    });
    in_.expect('{');
    if (in_.take('}')) return;
    // Most files have the fields in the order of the writer, which is much faster to read.
    uint64_t seen = 0, bit = 1;
    bool more = true;
    fields(record, [&](std::string_view name, auto& field) {
      if (more && in_.take_key(name)) {
        seen |= bit;
        this->get(field);
        more = in_.take(',');
      }
      bit <<= 1;
    });
    for (; more; more = in_.take(',')) get_any_field(record, seen);
    in_.expect('}');
  }

  // `seen` has a bit for each field that was read.
  template <class T>
  void get_any_field(T& record, uint64_t& seen) {
    const std::string name(in_.text());
    in_.expect(':');
    const uint64_t before = seen;
    uint64_t bit = 1;
    fields(record, [&](std::string_view its_name, auto& field) {
      if (!(seen & bit) && its_name == name) {
        seen |= bit;
        this->get(field);
      }
      bit <<= 1;
    });
    if (seen == before) unknown_field(name);
  }

  template <class T>
  void get(T& value) {
    if constexpr (HasFields<T>) {
      get_record(value);
    } else if constexpr (std::is_enum_v<T>) {
      const auto names = enum_names(value);
      const std::string_view name = in_.text();
      const auto found = std::ranges::find(names, name);
      if (found == names.end())
        return in_.fail("the value " + quoted_excerpt(name) + " is unknown");
      value = static_cast<T>(found - names.begin());
    } else {
      const std::string_view word = in_.word();
      const auto [end, error] = std::from_chars(word.data(), word.data() + word.size(), value);
      if (error != std::errc() || end != word.data() + word.size() || !std::isfinite(value))
        in_.fail(quoted_excerpt(word) + " is not a valid number for this field");
    }
  }
  void get(bool& value) {
    const std::string_view word = in_.word();
    value = word == "true";
    if (!value && word != "false")
      in_.fail("expected true or false, but found " + quoted_excerpt(word));
  }
  void get(Revision& value) {
    get(value.value);
    if (value.value > run_revision_max) in_.fail("a revision is too large");
  }
  void get(Duration& value) {
    int64_t ns = 0;
    get(ns);
    value = Duration(ns);
    if (value > run_time_max || value < -run_time_max) in_.fail("a time is longer than a year");
  }
  void get(WallTime& value) {
    int64_t ns = 0;
    get(ns);
    value = wall_from_unix_ns(ns);
    if (ns < 0) in_.fail("the run started before 1970");
  }
  void get(std::string& value) { value = in_.text(); }
  void get(json::Value& value) {
    auto parsed = json::parse(in_.any_value(), {.depth_max = 64});
    if (!parsed.ok()) return in_.fail(parsed.status().message());
    value = std::move(*parsed);
  }
  template <class T>
  void get(std::optional<T>& value) {
    get(value.emplace());
  }
  template <class T>
  void get(std::map<std::string, T>& entries) {
    each_member([&](const std::string& key) {
      if (entries.contains(key)) return unknown_field(key);
      get(entries[key]);
    });
  }
  template <class T>
  void get(std::vector<T>& list) {
    each_element([&] {
      record_bytes_ += sizeof(T);
      if (record_bytes_ > record_bytes_max) return in_.fail("there are too many records");
      get(list.emplace_back());
    });
  }
  template <class T>
  void get(PackedList<T>& list) {
    each_element([&] {
      const size_t before = record_bytes_;
      T record;
      get(record);
      list.push_back(record);
      record_bytes_ = before + 32;
      if (record_bytes_ > record_bytes_max) in_.fail("there are too many records");
      if constexpr (std::same_as<T, Call>) check_call(record);
    });
  }

  void check_call(const Call& call) {
    if (!call.id) in_.fail("a call has no ID");
    if (call.answer.status && call.answered < call.asked)
      in_.fail(fmt::format("call {} was answered before it was sent", call.id));
    call_ids_.push_back(call.id);
  }

  Status check_call_ids() {
    std::ranges::sort(call_ids_);
    const auto twice = std::ranges::adjacent_find(call_ids_);
    if (twice == call_ids_.end()) return {};
    return {Code::bad_request, fmt::format("two calls have the ID {}", *twice)};
  }

  JsonTokens in_;
  size_t record_bytes_ = 0;
  std::vector<uint64_t> call_ids_;
};

}  // namespace

Result<Run> read_run(const TextSource& source) {
  Run run;
  SHOAL_TRY(RunReader(source).read(run));
  for (const HistorySpan& span : run.history.spans)
    if (span.through < span.from)
      return Status(Code::bad_request, "a span of the history ends before it begins");
  return run;
}

Result<Run> read_run(std::string_view text) {
  return read_run(TextSource([&] { return std::exchange(text, {}); }));
}

}  // namespace shoal::chaos
