#include "node/network/rules/table.hpp"

#include <utility>

namespace shoal::network {
namespace {

// Orders commands so that an object is created before anything refers to it, and is deleted after
// the last reference.
class Script {
 public:
  // `table` begins with the family.
  explicit Script(const std::string& table) : table_(table) {}

  // A null body means that the item does not exist.
  void change(const Item& item, const Items::Body* before, const Items::Body* after) {
    const std::string target = " " + table_ + " " + item.name;
    if (item.kind == Item::Kind::element) {
      const std::string element = "element" + target + " { " + item.head;
      if (before) unlink_ += "delete " + element + " }\n";
      if (after)
        fill_ += "add " + element + (after->empty() ? "" : " : " + after->front()) + " }\n";
      return;
    }
    const bool chain = item.kind == Item::Kind::chain;
    const std::string object = (chain                          ? "chain"
                                : item.kind == Item::Kind::map ? "map"
                                                               : "set") +
                               target;
    if (before && chain) unlink_ += "flush " + object + "\n";
    if (!after) return void(remove_ += "delete " + object + "\n");
    if (!before)
      create_ += "add " + object + (item.head.empty() ? "" : " { " + item.head + "; }") + "\n";
    for (const auto& rule : *after) fill_ += "add rule" + target + " " + rule + "\n";
  }
  std::string text() const { return unlink_ + remove_ + create_ + fill_; }

 private:
  const std::string& table_;
  std::string unlink_, remove_, create_, fill_;
};

}  // namespace

void Items::set(std::string name, std::string declaration) {
  all[{Item::Kind::set, std::move(name), std::move(declaration)}];
}
void Items::map(std::string name, std::string declaration) {
  all[{Item::Kind::map, std::move(name), std::move(declaration)}];
}
void Items::chain(std::string name, std::vector<std::string> rules) {
  hook(std::move(name), "", std::move(rules));
}
void Items::hook(std::string name, std::string hook, std::vector<std::string> rules) {
  all[{Item::Kind::chain, std::move(name), std::move(hook)}] = std::move(rules);
}
void Items::element(std::string set, std::string key) {
  all[{Item::Kind::element, std::move(set), std::move(key)}];
}
void Items::element(std::string map, std::string key, std::string value) {
  all[{Item::Kind::element, std::move(map), std::move(key)}] = {std::move(value)};
}

Table::Table(std::string name, Family family) : name_(std::move(name)), family_(family) {
  Items probe;
  probe.chain(probe_chain, {"return"});
  put(probe_chain, std::move(probe));
}

const Items::Body* Table::body_of(const Item& item) const {
  const auto found = owners_.find(item);
  return found == owners_.end() ? nullptr : found->second.begin()->second;
}

void Table::remember(const Item& item) {
  const auto [entry, added] = before_.try_emplace(item);
  if (const auto* body = added ? body_of(item) : nullptr) entry->second = *body;
}

void Table::put(const std::string& owner, Items items) {
  auto& [name, own] = *by_owner_.try_emplace(owner).first;
  for (const auto& [item, body] : own.all) {
    remember(item);
    const auto found = owners_.find(item);
    found->second.erase(name);
    if (found->second.empty()) owners_.erase(found);
  }
  own = std::move(items);
  for (const auto& [item, body] : own.all) {
    remember(item);
    owners_[item][name] = &body;
  }
  if (own.all.empty()) by_owner_.erase(owner);
}

std::string Table::take_script() {
  const std::string full_name = (family_ == Family::ip ? "ip " : "ip6 ") + name_;
  Script script(full_name);
  const auto touched = std::exchange(before_, {});
  if (replace_) {
    replace_ = false;
    for (const auto& [item, owners] : owners_) script.change(item, nullptr, owners.begin()->second);
    // Deleting a table that does not exist is an error, so it is added first.
    const std::string table = " table " + full_name + "\n";
    return "add" + table + "delete" + table + "add" + table + script.text();
  }
  for (const auto& [item, before] : touched) {
    const auto* after = body_of(item);
    if (after ? before != *after : before.has_value())
      script.change(item, before ? &*before : nullptr, after);
  }
  return script.text();
}

std::vector<ElementChange> Table::take_elements(size_t count_max) {
  if (replace_) return {};
  std::vector<ElementChange> changes;
  for (const auto& [item, before] : before_) {
    const auto* after = body_of(item);
    if (after ? before == *after : !before) continue;
    if (before) changes.push_back({false, item.name, item.head});
    if (after)
      changes.push_back({true, item.name, item.head, after->empty() ? "" : after->front()});
    if (item.kind != Item::Kind::element || changes.size() > count_max) return {};
  }
  before_.clear();
  return changes;
}

std::vector<std::string> Table::dynamic_sets_to_restore() const {
  std::vector<std::string> names;
  if (replace_)
    for (const auto& [item, owners] : owners_)
      if (item.kind == Item::Kind::set && item.head.find("dynamic") != std::string::npos)
        names.push_back(item.name);
  return names;
}

}  // namespace shoal::network
