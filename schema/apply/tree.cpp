#include "schema/apply/tree.hpp"

#include <algorithm>
#include <map>

#include "schema/apply/field_set.hpp"
#include "schema/base/json/member_index.hpp"
#include "schema/base/json/writer.hpp"

namespace shoal::apply {
namespace {

using json::Array;
using json::Kind;
using json::Member;
using json::Value;

bool is_list(Form form) {
  return form == Form::set || form == Form::keyed_list;
}

bool is_empty(const Value* value) {
  if (!value || value->is_null()) return true;
  if (value->is_array()) return value->elements().empty();
  return value->is_object() && value->members().empty();
}

// Whether the value can be treated by its parts, as the rule says.
bool has_form(const Value& value, Form form) {
  return is_list(form) ? value.is_array() : form != Form::leaf && value.is_object();
}

// The text of an element in messages, for example [name="web"].
std::string shown(const std::string& element) {
  FieldSet set;
  set.insert({element});
  std::string text;
  set.each_path([&](const std::string& path) { text = path; });
  return text;
}

class ConfigReader {
 public:
  explicit ConfigReader(std::vector<std::string>& errors) : errors_(errors) {}

  // Returns the fields at and below the value, without an element.
  FieldSet::Node read(const Value& value, const Rule& declared) {
    const Rule rule = rule_for(declared, value);
    if (rule.form == Form::leaf || value.is_null()) return {.member = true};
    if (!has_form(value, rule.form)) {
      error(is_list(rule.form) ? "expected list" : "expected map");
      return {};
    }
    return {.below = set_of(is_list(rule.form) ? items(value.elements(), rule)
                                               : members(value.members(), rule))};
  }

 private:
  // Appends an element to the path, and removes it again in the destructor.
  class Step {
   public:
    Step(ConfigReader& reader, std::string element) : reader_(reader) {
      reader_.path_.push_back(std::move(element));
    }
    ~Step() { reader_.path_.pop_back(); }
    Step(const Step&) = delete;
    Step& operator=(const Step&) = delete;

   private:
    ConfigReader& reader_;
  };

  void error(const std::string& message) {
    constexpr size_t faults_max_bytes = 64 << 10;
    if (fault_bytes_ > faults_max_bytes) return;
    std::string place;
    for (const std::string& element : path_) place += shown(element);
    fault_bytes_ += errors_.emplace_back(place + ": " + message).size();
  }

  std::vector<FieldSet::Node> members(const json::Members& members, const Rule& rule) {
    std::vector<FieldSet::Node> nodes;
    for (const Member& member : members) {
      const auto inner = rule.member(member.key);
      const Step step(*this, "f:" + member.key);
      if (!inner) {
        error("field not declared in schema");
        continue;
      }
      FieldSet::Node& node = nodes.emplace_back(read(member.value, inner->rule));
      node.element = path_.back();
      node.member |=
          !inner->declared || (member.value.is_object() && member.value.members().empty());
    }
    return nodes;
  }

  std::vector<FieldSet::Node> items(const Array& items, const Rule& rule) {
    std::vector<FieldSet::Node> nodes;
    std::map<std::string, size_t> node_of;
    for (size_t i = 0; i < items.size(); ++i) {
      auto element = element_of(rule, items[i]);
      if (!element) {
        error("element " + std::to_string(i) + ": " + element.status().message());
        continue;
      }
      if (const auto [first, added] = node_of.emplace(*element, nodes.size()); !added) {
        error("duplicate entries for key " + shown(*element));
        nodes[first->second].below = {};
        continue;
      }
      const Step step(*this, *element);
      nodes.push_back({std::move(*element), true, read(items[i], rule.item()).below});
    }
    return nodes;
  }

  size_t fault_bytes_ = 0;
  std::vector<std::string>& errors_;
  std::vector<std::string> path_;
};

}  // namespace

Rule rule_for(const Rule& rule, const Value& value) {
  if (rule.form != Form::any) return rule;
  if (!value.is_object() && !value.is_null()) return {};
  Rule record = rule;
  record.form = Form::record;
  return record;
}

Result<std::string> element_of(const Rule& list, const Value& item) {
  if (list.form == Form::set) {
    if (item.is_object() || item.is_array() || item.is_null())
      return Status(Code::bad_request,
                    "associative list without keys has an element that is not a "
                    "scalar");
    return "v:" + json::print(item);
  }
  if (!item.is_object())
    return Status(Code::bad_request, "associative list with keys may not have non-map elements");
  Value keys = Value::object();
  for (const std::string_view key : list.keys) {
    if (const Value* value = item.find(key)) {
      keys.set(key, *value);
    } else if (auto value = list.key_default(key)) {
      keys.set(key, std::move(*value));
    }
  }
  if (keys.members().empty()) {
    std::string names;
    for (const std::string_view key : list.keys)
      names += (names.empty() ? "\"" : " \"") + std::string(key) + "\"";
    return Status(Code::bad_request,
                  "associative list with keys has an element that omits all key "
                  "fields [" +
                      names + "] (and doesn't have default values for any key fields)");
  }
  std::ranges::sort(keys.members(), {}, &Member::key);
  return "k:" + json::print(keys);
}

FieldSet fields_of(const Value& object, const Rule& rule, std::vector<std::string>& errors) {
  return ConfigReader(errors).read(object, rule).below;
}

Status undeclared(const std::vector<std::string>& errors) {
  if (errors.size() == 1) return {Code::internal, errors.front()};
  std::string message = "errors:";
  for (const std::string& error : errors) message += "\n  " + error;
  return {Code::internal, std::move(message)};
}

namespace {

// Merges two lists by the elements of their items.
class ListMerger {
 public:
  ListMerger(const Array& live, const Array& config, const Rule& rule)
      : rule_(rule), live_(live), config_(config) {
    index(live, live_elements_, live_at_);
    index(config, config_elements_, config_at_);
    for (const std::string& element : config_elements_)
      if (live_at_.contains(element)) shared_.push_back(&element);
  }

  // Items that only one list has keep their position. An item of both lists is taken in the order
  // of the configuration.
  Array run() {
    while (left_ < live_.size() || right_ < config_.size()) {
      if (left_ < live_.size()) {
        const std::string& element = live_elements_[left_];
        if (!config_at_.contains(element)) {
          merged_.push_back(live_[left_++]);
          continue;
        }
        if (right_ < config_.size() && element == config_elements_[right_]) {
          ++left_;
        } else if (right_ < config_.size() && next_ < shared_.size() &&
                   *shared_[next_] != element) {
          ++left_;  // it is added in the order of the configuration
          continue;
        } else if (taken_.contains(element)) {
          ++left_;
        }
      }
      if (right_ < config_.size()) take_config();
    }
    return std::move(merged_);
  }

 private:
  using Places = std::map<std::string, size_t>;

  void index(const Array& list, std::vector<std::string>& elements, Places& places) const {
    for (size_t i = 0; i < list.size(); ++i) {
      auto element = element_of(rule_, list[i]);
      // A stored item without a key matches no item of the configuration.
      elements.push_back(element ? std::move(*element) : "i:" + std::to_string(i));
      const auto [at, added] = places.emplace(elements.back(), i);
      if (!added) at->second = repeated;
    }
  }

  void take_config() {
    const std::string& element = config_elements_[right_];
    const auto found = live_at_.find(element);
    const bool merges = found != live_at_.end() && found->second != repeated;
    const Value& item = config_[right_];
    merged_.push_back(merges ? merge(live_[found->second], item, rule_.item()) : item);
    taken_.emplace(element, right_);
    if (next_ < shared_.size() && *shared_[next_] == element) ++next_;
    ++right_;
  }

  static constexpr size_t repeated = SIZE_MAX;
  const Rule& rule_;
  const Array& live_;
  const Array& config_;
  std::vector<std::string> live_elements_, config_elements_;
  Places live_at_, config_at_, taken_;
  std::vector<const std::string*> shared_;  // elements of both lists, in the configuration's order
  size_t left_ = 0, right_ = 0, next_ = 0;
  Array merged_;
};

}  // namespace

Value merge(const Value& live, const Value& config, const Rule& rule) {
  const bool same_form = rule_for(rule, live).form == rule_for(rule, config).form;
  if (rule.form == Form::leaf || !same_form || is_empty(&live)) return config;
  if (is_empty(&config)) return live;
  if (!has_form(live, rule.form) || !has_form(config, rule.form)) return config;
  if (is_list(rule.form)) return ListMerger(live.elements(), config.elements(), rule).run();
  const json::MemberIndex in_live(&live), in_config(&config);
  json::Members merged;
  for (const auto& [name, before] : live.members()) {
    const Value* wanted = in_config.find(name);
    const auto inner = wanted ? rule.member(name) : std::nullopt;
    merged.push_back({name, inner    ? merge(before, *wanted, inner->rule)
                            : wanted ? *wanted
                                     : before});
  }
  for (const Member& member : config.members())
    if (!in_live.find(member.key)) merged.push_back(member);
  return merged;
}

Value without(const Value& object, const FieldSet& fields, const Rule& rule) {
  const bool scalar = !object.is_object() && !object.is_array();
  if (rule.form == Form::any && scalar) return object;
  if (rule.form == Form::leaf || !has_form(object, rule.form)) return {};
  const auto keep = [&](const std::string& element, const Value& value, const Rule& inner,
                        auto&& add) {
    const auto* node = fields.find(element);
    if (node && node->member) return;
    add(node && !node->below.empty() ? without(value, node->below, inner) : value);
  };
  if (is_list(rule.form)) {
    Array kept;
    for (const Value& item : object.elements()) {
      const auto element = element_of(rule, item);
      keep(element ? *element : "i:0", item, rule.item(),
           [&](Value value) { kept.push_back(std::move(value)); });
    }
    return kept.empty() ? Value() : Value(std::move(kept));
  }
  json::Members kept;
  for (const Member& member : object.members()) {
    const auto inner = rule.member(member.key);
    keep("f:" + member.key, member.value, inner ? inner->rule : Rule(),
         [&](Value value) { kept.push_back({member.key, std::move(value)}); });
  }
  return kept.empty() ? Value() : Value(std::move(kept));
}

FieldSet with_parents(const FieldSet& fields, const Rule& rule) {
  FieldSet result;
  for (const FieldSet::Node& node : fields.nodes()) {
    std::optional<MemberRule> inner;
    if (is_list(rule.form))
      inner = MemberRule{rule.item(), false};
    else if (rule.form != Form::leaf && node.element[0] == 'f')
      inner = rule.member(std::string_view(node.element).substr(2));
    const bool declared = inner && inner->declared;
    result.append({node.element, node.member || (declared && !node.below.empty()),
                   with_parents(node.below, inner ? inner->rule : Rule())});
  }
  return result;
}

}  // namespace shoal::apply
