// Reads run.json.
//
// The JSON tree of a whole run would need gigabytes. RunReader therefore cuts the elements of each
// long list out of the text, and has RunDecoder convert them one by one. A number takes the place
// of the list, and the rest of the text is converted at the end.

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
constexpr size_t packed_record_bytes = 32;  // an estimate for one record of a PackedList
constexpr size_t excerpt_bytes_max = 40;
constexpr json::ParseLimits piece_limits{.size_max_bytes = 64 << 20, .depth_max = 64};

std::string quoted_excerpt(std::string_view text) {
  return json::print(json::Value(text.substr(0, excerpt_bytes_max)));
}

// The lists that grow with the length of a run.
using LongList =
    std::variant<PackedList<Call>, PackedList<Change>, PackedList<WatchStep>,
                 std::vector<FaultRecord>, std::vector<Sample>, std::vector<ProbeResult>>;

// Returns an empty list if the list `name` is a long one. `field` is the field of the Run that
// contains it.
std::optional<LongList> long_list(std::string_view field, std::string_view name) {
  if (field == "calls" && name == field) return PackedList<Call>();
  if (field == "faults" && name == field) return std::vector<FaultRecord>();
  if (field == "samples" && name == field) return std::vector<Sample>();
  if (field == "history" && name == "changes") return PackedList<Change>();
  if (field == "watches" && name == "steps") return PackedList<WatchStep>();
  if (field == "probes" && name == "results") return std::vector<ProbeResult>();
  return std::nullopt;
}

// Converts JSON trees to records, and checks their values. It keeps only the first error.
class RunDecoder {
 public:
  const Status& status() const { return status_; }

  // Returns the number that stands for the list in the tree of the Run.
  size_t begin_long_list(LongList empty) {
    long_lists_.push_back(std::move(empty));
    return long_lists_.size() - 1;
  }

  // Adds an element to the newest long list. `index` and `list_name` are for the error message.
  void add_element(std::string_view text, std::string_view list_name, size_t index) {
    if (!status_.ok()) return;

    const auto tree = json::parse(text, piece_limits);
    if (tree.ok())
      std::visit([&](auto& list) { this->append(list, *tree); }, long_lists_.back());
    else
      fail(tree.status().message());

    if (!status_.ok())
      status_ = {Code::bad_request, fmt::format("{}[{}]: {}", list_name, index, status_.message())};
  }

  // Converts the tree of the Run, and moves the long lists into it.
  Result<Run> finish(const json::Value& tree) {
    Run run;
    for_each_field(run, [&](std::string_view name, auto&) {
      if (!tree.find(name)) fail("the field " + quoted_excerpt(name) + " is missing");
    });
    get(run, tree);

    check_call_ids();
    for (const HistorySpan& span : run.history.spans)
      if (span.through < span.from) fail("a span of the history ends before it begins");
    SHOAL_TRY(status_);
    return run;
  }

 private:
  void fail(const std::string& message) {
    if (status_.ok()) status_ = Status(Code::bad_request, message);
  }
  void fail_field() { fail("the field " + quoted_excerpt(field_) + " has an invalid value"); }

  template <class T>
  void get_record(T& record, const json::Value& tree) {
    if (!tree.is_object()) return fail_field();

    // The writer omits false and 0, also where they are not the default of the struct.
    for_each_field(record, [](std::string_view, auto& field) {
      if constexpr (std::is_arithmetic_v<std::decay_t<decltype(field)>>) field = {};
    });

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
      if (found == names.end()) return fail_field();
      value = static_cast<T>(found - names.begin());
    } else if constexpr (std::is_integral_v<T>) {
      if (!tree.is_integer() || !std::in_range<T>(tree.integer())) return fail_field();
      value = static_cast<T>(tree.integer());
    } else {
      get_list(value, tree);
    }
  }
  void get(bool& value, const json::Value& tree) {
    if (tree.kind() != json::Kind::boolean) return fail_field();
    value = tree.boolean();
  }
  void get(double& value, const json::Value& tree) {
    if (!tree.is_integer() && tree.kind() != json::Kind::number) return fail_field();
    value = tree.is_integer() ? static_cast<double>(tree.integer()) : tree.number();
  }
  void get(Revision& value, const json::Value& tree) {
    get(value.value, tree);
    if (value.value > run_revision_max) fail_field();
  }
  void get(Duration& value, const json::Value& tree) {
    if (!tree.is_integer()) return fail_field();
    value = Duration(tree.integer());
    if (value > run_time_max || value < -run_time_max) fail_field();
  }
  void get(WallTime& value, const json::Value& tree) {
    if (!tree.is_integer() || tree.integer() < 0) return fail_field();
    value = wall_from_unix_ns(tree.integer());
  }
  void get(std::string& value, const json::Value& tree) {
    if (!tree.is_text()) return fail_field();
    value = tree.text();
  }
  void get(json::Value& value, const json::Value& tree) { value = tree; }
  template <class T>
  void get(std::optional<T>& value, const json::Value& tree) {
    get(value.emplace(), tree);
  }
  template <class T>
  void get(std::map<std::string, T>& entries, const json::Value& tree) {
    if (!tree.is_object()) return fail_field();
    for (const json::Member& member : tree.members()) get(entries[member.key], member.value);
  }

  // Returns the long list for which `tree` stands, or null. A damaged file may have any number.
  template <class List>
  List* find_long_list(const json::Value& tree) {
    if constexpr (std::is_constructible_v<LongList, List>) {
      if (tree.is_integer() && static_cast<uint64_t>(tree.integer()) < long_lists_.size())
        return std::get_if<List>(&long_lists_[tree.integer()]);
    }
    return nullptr;
  }

  template <class List>
  void get_list(List& list, const json::Value& tree) {
    if (List* cut_out = find_long_list<List>(tree)) {
      list = std::exchange(*cut_out, {});
      return;
    }
    if (!tree.is_array()) return fail_field();
    for (const json::Value& element : tree.elements()) append(list, element);
  }

  template <class T>
  void append(std::vector<T>& list, const json::Value& tree) {
    count_memory(sizeof(T));
    if (status_.ok()) get(list.emplace_back(), tree);
  }

  template <class T>
  void append(PackedList<T>& list, const json::Value& tree) {
    count_memory(packed_record_bytes);
    if (!status_.ok()) return;

    // The lists inside the record take memory only until it is packed.
    const size_t bytes_before = record_bytes_;
    T record;
    get(record, tree);
    list.push_back(record);
    record_bytes_ = bytes_before;

    if constexpr (std::same_as<T, Call>) check_call(record);
  }

  void count_memory(size_t bytes) {
    record_bytes_ += bytes;
    if (record_bytes_ > record_bytes_max) fail("there are too many records");
  }

  void check_call(const Call& call) {
    if (call.id == 0) fail("a call has no ID");
    if (call.answer.status != 0 && call.answered < call.asked)
      fail(fmt::format("call {} was answered before it was sent", call.id));
    call_ids_.push_back(call.id);
  }

  void check_call_ids() {
    std::ranges::sort(call_ids_);
    const auto twice = std::ranges::adjacent_find(call_ids_);
    if (twice != call_ids_.end()) fail(fmt::format("two calls have the ID {}", *twice));
  }

  Status status_;
  std::vector<LongList> long_lists_;  // in the order of the text
  std::string_view field_;            // the name of the field that is being converted
  size_t record_bytes_ = 0;           // an estimate of the memory of all elements of lists
  std::vector<uint64_t> call_ids_;    // of all calls so far
};

// Finds the long lists in the text. It follows only strings and brackets; json::parse() checks the
// syntax.
class RunReader {
 public:
  Result<Run> read(const TextSource& source) {
    for (std::string_view piece = source(); !piece.empty(); piece = source()) {
      for (const char c : piece) take(c);
      if (text_.size() > piece_limits.size_max_bytes)
        return Status(Code::bad_request, "a value is longer than 64 MiB");
    }

    SHOAL_ASSIGN(json::Value tree, json::parse(text_, piece_limits));
    if (json::text_at(tree, "format") != run_file_format)
      return Status(Code::bad_request, "this is not the record of a chaos run");
    const uint64_t version = json::integer_at(tree, "version");
    if (version != run_file_version)
      return Status(Code::bad_request,
                    fmt::format("the format has version {}, but this program reads version {}",
                                version, run_file_version));

    tree.erase("format");
    tree.erase("version");
    return decoder_.finish(tree);
  }

 private:
  static constexpr int64_t run_field_depth = 2;  // of the brackets of a field of the Run

  // The long list that the text has reached.
  struct OpenList {
    size_t number = 0;         // takes its place in `text_`
    int64_t depth = 0;         // the value of `depth_` between its elements
    size_t element_begin = 0;  // the position in `text_` after its opening bracket
    size_t elements = 0;       // how many have been cut out
  };

  void take(char c) {
    if (in_string_) {
      follow_string(c);
    } else if (c == '"') {
      in_string_ = true;
      string_begin_ = text_.size() + 1;
    } else if (c == ',' && is_between_elements()) {
      return cut_element();
    } else if (c == ']' && is_between_elements()) {
      return close_list();
    } else if (c == '{' || c == '[') {
      ++depth_;
      if (depth_ == run_field_depth) run_field_ = key_;
      if (c == '[' && !list_ && depth_ >= run_field_depth) open_if_long_list();
    } else if (c == '}' || c == ']') {
      --depth_;
    }
    text_ += c;
  }

  void follow_string(char c) {
    if (escaped_) {
      escaped_ = false;
    } else if (c == '\\') {
      escaped_ = true;
    } else if (c == '"') {
      in_string_ = false;
      if (!list_) key_ = text_.substr(string_begin_);
    }
  }

  bool is_between_elements() const { return list_ && list_->depth == depth_; }

  void open_if_long_list() {
    auto empty = long_list(run_field_, key_);
    if (!empty) return;
    const size_t number = decoder_.begin_long_list(std::move(*empty));
    list_ = OpenList{.number = number, .depth = depth_, .element_begin = text_.size() + 1};
  }

  std::string_view element_text() const {
    return std::string_view(text_).substr(list_->element_begin);
  }

  void cut_element() {
    decoder_.add_element(element_text(), key_, list_->elements);
    ++list_->elements;
    text_.resize(list_->element_begin);
  }

  void close_list() {
    const bool is_empty = list_->elements == 0 && trim(element_text()).empty();
    if (!is_empty) cut_element();

    text_.resize(list_->element_begin - 1);  // without the opening bracket
    text_ += std::to_string(list_->number);
    list_.reset();
    --depth_;
  }

  RunDecoder decoder_;
  std::string text_;              // the text so far, without what has been cut out
  int64_t depth_ = 0;             // the number of open brackets; damaged text can make it negative
  std::optional<OpenList> list_;  // empty outside of a long list

  bool in_string_ = false;
  bool escaped_ = false;     // the last character was a backslash that escapes the next one
  size_t string_begin_ = 0;  // the position in `text_` after the last opening quote
  // The last string outside of a long list. At an opening bracket, it is the key of that value.
  std::string key_;
  std::string run_field_;  // the field of the Run that the text has reached
};

}  // namespace

Result<Run> read_run(const TextSource& source) {
  return RunReader().read(source);
}

Result<Run> read_run(std::string_view text) {
  return read_run(TextSource([&] { return std::exchange(text, {}); }));
}

}  // namespace shoal::chaos
