// Writes run.json.

#include "schema/base/json/writer.hpp"
#include "tools/chaos/run/fields.hpp"
#include "tools/chaos/run/run_file.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t piece_bytes = 1 << 16;  // the sink gets pieces of at least this size

// Writes a line for each field of the Run, and for each element of its lists.
class RunWriter {
 public:
  explicit RunWriter(const TextSink& sink) : sink_(sink) {}

  void write(const Run& run) {
    out_.begin_object();
    out_.plain_key("format");
    out_.text(run_file_format);
    out_.plain_key("version");
    put(run_file_version);
    for_each_field(run, [this](std::string_view name, const auto& field) {
      out_.put(',');
      this->new_line();
      out_.plain_key(name);
      this->put(field);
    });
    out_.end_object();
    out_.put('\n');
    sink_(out_.view());
  }

  void write_calls(const PackedList<Call>& calls) {
    for (size_t i = 0; i < calls.size(); ++i) {
      put(calls[i]);
      new_line();
    }
    sink_(out_.view());
  }

 private:
  // The writer adds no comma after a line break, so callers that need one put it before.
  void new_line() {
    out_.put('\n');
    if (out_.size() < piece_bytes) return;

    sink_(out_.view());
    out_.clear();
  }

  // Below the top level, a field that is 0, false or empty is left out.
  template <class T>
  static bool is_omitted(const T& value) {
    if constexpr (HasFields<T> || std::is_enum_v<T>)
      return false;
    else if constexpr (requires { value.empty(); })
      return value.empty();
    else if constexpr (requires { value.has_value(); })
      return !value.has_value();
    else
      return value == T{};
  }

  template <class T>
  void put(const T& value) {
    if constexpr (HasFields<T>) {
      out_.begin_object();
      for_each_field(value, [this](std::string_view name, const auto& field) {
        if (is_omitted(field)) return;
        out_.plain_key(name);
        this->put(field);
      });
      out_.end_object();
    } else if constexpr (std::is_enum_v<T>) {
      out_.text(enum_names(value)[static_cast<size_t>(value)]);
    } else if constexpr (std::is_integral_v<T>) {
      out_.raw(std::to_string(value));
    } else {
      put_list(value);
    }
  }
  void put(bool value) { out_.boolean(value); }
  void put(double value) { out_.number(value); }
  void put(Revision value) { put(value.value); }
  void put(Duration value) { out_.integer(value.count()); }
  void put(WallTime value) { out_.integer(to_unix_ns(value)); }
  void put(const std::string& value) { out_.text(value); }
  void put(const json::Value& value) { out_.value(value); }
  template <class T>
  void put(const std::optional<T>& value) {
    put(*value);
  }
  template <class T>
  void put(const std::map<std::string, T>& entries) {
    out_.begin_object();
    for (const auto& [key, value] : entries) {
      out_.key(key);
      put(value);
    }
    out_.end_object();
  }

  template <class List>
  void put_list(const List& list) {
    using Element = std::decay_t<decltype(list[0])>;
    // Objects and nodes stay on the line of the call or the sample that contains them.
    constexpr bool own_lines = HasFields<Element> && !std::same_as<Element, ApiObject> &&
                               !std::same_as<Element, NodeState>;

    out_.begin_array();
    for (size_t i = 0; i < list.size(); ++i) {
      if (own_lines && i > 0) out_.put(',');
      if (own_lines) new_line();
      put(list[i]);
    }
    out_.end_array();
  }

  const TextSink& sink_;
  json::Writer out_;  // the text that the sink has not received yet
};

}  // namespace

void write_run(const Run& run, const TextSink& sink) {
  RunWriter(sink).write(run);
}

void export_history(const Run& run, const TextSink& sink) {
  RunWriter(sink).write_calls(run.calls);
}

}  // namespace shoal::chaos
