#include "schema/kinds/common/cells.hpp"

#include <algorithm>
#include <map>

#include "schema/kinds/common/meta.hpp"
#include "schema/model/api/int_or_string.hpp"
#include "schema/model/api/quantity.hpp"
#include "schema/model/walk/each_at.hpp"
#include "schema/model/walk/element_access.hpp"
#include "schema/model/walk/select.hpp"

namespace shoal {
namespace {

using schema::element_as;
using schema::Field;
using schema::PathTarget;
using schema::Shape;
using schema::Type;

// A cell that is a path shows the value in its own JSON type; a text with paths in braces is text.
class CellWriter {
 public:
  CellWriter(const schema::Column& column, const schema::Box& object, const AgeFormatter& ages)
      : column_(column), object_(object), ages_(ages) {}

  void write(json::Writer& out) {
    if (column_.count) return out.integer(number_of_elements());
    if (column_.cell.starts_with('.')) return write_value(out);
    const std::string text = filled_in();
    out.text(found_ ? std::string_view(text) : column_.none);
  }

  std::string text_at(std::string_view path) const {
    std::vector<std::string> words;
    visit(path, [&](const PathTarget& found) { add_words(found, words); });
    return joined(words);
  }

 private:
  void visit(std::string_view path, const std::function<void(const PathTarget&)>& f) const {
    schema::each_at(object_.type(), object_.get(), path, f);
  }

  int64_t number_of_elements() const {
    size_t number = 0;
    visit(column_.cell,
          [&](const PathTarget& found) { number += count(*found.field, found.held); });
    return static_cast<int64_t>(number);
  }

  void write_value(json::Writer& out) {
    const Field* number = nullptr;
    const void* value = nullptr;
    visit(column_.cell, [&](const PathTarget& found) {
      if (found.field->type > Type::int64 || found.field->shape > Shape::optional) return;
      number = found.field;
      value = count(*number, found.held) ? element_at(*number, found.held, 0) : nullptr;
    });
    if (number && !value && !number->default_json.empty()) return out.raw(number->default_json);
    const bool shown = number && (value || column_.none.empty());
    if (!shown) {
      const std::string text = text_at(column_.cell);
      return out.text(or_else(text, column_.none));
    }
    if (number->type == Type::boolean) return out.boolean(value && element_as<bool>(value));
    if (!value) return out.integer(0);
    out.integer(number->type == Type::int32 ? element_as<int32_t>(value)
                                            : element_as<int64_t>(value));
  }

  // The cell's text with a value in place of each path in braces.
  std::string filled_in() {
    std::string text;
    std::string_view rest = column_.cell;
    while (!rest.empty()) {
      const size_t open = rest.find('{');
      text += rest.substr(0, open);
      if (open == std::string_view::npos) break;
      const size_t close = rest.find('}', open);
      const std::string value = text_at(rest.substr(open + 1, close - open - 1));
      found_ |= !value.empty();
      text += value;
      rest.remove_prefix(close + 1);
    }
    return text;
  }

  void add_words(const PathTarget& found, std::vector<std::string>& words) const {
    const Field& field = *found.field;
    if (found.element) return words.push_back(text_of(field, found.element));
    const bool unset_number = field.type <= Type::int64 && count(field, found.held) == 0;
    if (unset_number && !field.default_json.empty()) words.emplace_back(field.default_json);
    for (size_t i = 0; i < count(field, found.held); ++i) {
      std::string text = text_of(field, element_at(field, found.held, i));
      if (field.shape == Shape::map) text = std::string(key_at(field, found.held, i)) + "=" + text;
      if (!text.empty()) words.push_back(std::move(text));
    }
  }

  template <class T>
  std::string time_text(const T& time) const {
    if (time.is_zero()) return "";
    return column_.type == "date" ? time.to_string() : ages_(time);
  }

  std::string text_of(const Field& field, const void* value) const {
    switch (field.type) {
      case Type::boolean:
        return element_as<bool>(value) ? "True" : "False";
      case Type::int32:
        return std::to_string(element_as<int32_t>(value));
      case Type::int64:
        return std::to_string(element_as<int64_t>(value));
      case Type::text:
        return element_as<std::string>(value);
      case Type::int_or_string: {
        const auto& either = element_as<api::IntOrString>(value);
        return either.is_text() ? either.text() : std::to_string(either.number());
      }
      case Type::quantity:
        return element_as<api::Quantity>(value).to_string();
      case Type::time:
        return time_text(element_as<api::Time>(value));
      case Type::micro_time:
        return time_text(element_as<api::MicroTime>(value));
      case Type::structure:
        if (field.structure != &meta::LabelSelector::descriptor()) return "";
        return selector_text(element_as<meta::LabelSelector>(value));
      default:
        return "";
    }
  }

  // Sorted by key. An expression keeps its operator even if it has only one value.
  static std::string selector_text(const meta::LabelSelector& selector) {
    if (!schema::label_selector_of(selector).ok()) return "<error>";
    std::multimap<std::string_view, std::string> terms;
    for (const auto& [key, value] : selector.matchLabels) terms.emplace(key, key + "=" + value);
    for (const auto& one : selector.matchExpressions) {
      std::vector<std::string> values = one.values;
      std::ranges::sort(values);
      std::string term = one.operator_ == "DoesNotExist" ? "!" + one.key : one.key;
      if (!values.empty())
        term += (one.operator_ == "In" ? " in (" : " notin (") + joined(values) + ")";
      terms.emplace(one.key, std::move(term));
    }
    std::vector<std::string> words;
    for (auto& [key, term] : terms) words.push_back(std::move(term));
    return joined(words);
  }

  const schema::Column& column_;
  const schema::Box& object_;
  const AgeFormatter& ages_;
  bool found_ = false;
};

const meta::ObjectMeta& metadata_of(const schema::Kind& kind, const schema::Box& object) {
  return *reinterpret_cast<const meta::ObjectMeta*>(static_cast<const char*>(object.get()) +
                                                    kind.metadata_offset);
}

void write_cell(const schema::Kind& kind, const schema::Column& column, const schema::Box& object,
                const AgeFormatter& ages, json::Writer& out) {
  for (const Cell& cell : behaviour_of(kind).cells)
    if (cell.column == column.name) return cell.write(object, ages, out);
  if (!column.cell.empty()) return CellWriter(column, object, ages).write(out);

  if (column.name == "Age") return out.text(ages(metadata_of(kind, object).creationTimestamp));
  out.text(column.name == "Name" ? std::string_view(metadata_of(kind, object).name) : cell_none);
}

// Limits a Unix time to the years 1833 to 2106, so that its age fits into a Duration.
Duration bounded(std::chrono::microseconds unix_time) {
  constexpr std::chrono::microseconds limit = std::chrono::seconds(UINT32_MAX);
  return std::clamp(unix_time, -limit, limit);
}

}  // namespace

std::string AgeFormatter::operator()(const api::Time& since) const {
  if (since.is_zero()) return std::string(cell_unknown);
  return human_duration(now - WallTime(bounded(std::chrono::seconds(since.unix_s()))));
}

std::string AgeFormatter::operator()(const api::MicroTime& since) const {
  if (since.is_zero()) return std::string(cell_unknown);
  return human_duration(now - WallTime(bounded(std::chrono::microseconds(since.unix_us()))));
}

std::string text_at(const schema::Box& object, std::string_view path) {
  const schema::Column column{};
  return CellWriter(column, object, AgeFormatter{}).text_at(path);
}

std::string_view or_else(std::string_view text, std::string_view otherwise) {
  return text.empty() ? otherwise : text;
}

std::string joined(const std::vector<std::string>& words, std::string_view between) {
  std::string out;
  for (const auto& word : words) {
    if (&word != &words.front()) out += between;
    out += word;
  }
  return out;
}

void ShortList::add(std::string word) {
  ++count;
  if (shown.size() < shown_max) shown.push_back(std::move(word));
}

std::string ShortList::text(std::string_view empty) const {
  if (count > shown_max)
    return joined(shown) + " + " + std::to_string(count - shown_max) + " more...";
  return std::string(or_else(joined(shown), empty));
}

void write_cells(const schema::Kind& kind, const schema::Box& object, const AgeFormatter& ages,
                 json::Writer& out) {
  const Behaviour& behaviour = behaviour_of(kind);
  if (behaviour.write_cells) return behaviour.write_cells(kind, object, ages, out);
  if (behaviour.write_row) return behaviour.write_row(object, ages, out);
  for (const schema::Column& column : kind.columns) write_cell(kind, column, object, ages, out);
}

std::string_view column_description(const schema::Kind& kind, const schema::Column& column) {
  if (!column.doc.empty()) return column.doc;
  if (column.name == "Name") return "Name of the object.";
  if (column.name == "Age") return "Time since the object was created.";
  const size_t open = column.cell.find('.');
  if (open == std::string_view::npos) return column.name;
  std::string_view path = column.cell.substr(open);
  path = path.substr(0, path.find('}'));
  const schema::Struct* type = kind.structure;
  const Field* field = nullptr;
  while (type && !path.empty()) {
    path.remove_prefix(1);
    const std::string_view step = path.substr(0, path.find('.'));
    path.remove_prefix(step.size());
    const Field* next = type->find(step);
    if (!next) break;  // a key of a map
    field = next;
    type = field->structure;
  }
  return field ? field->doc : column.name;
}

}  // namespace shoal
