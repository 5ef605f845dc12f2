#pragma once
// Table is the desired content of one nftables table. It produces the scripts that take the kernel
// from the previous content to the current one. Owners, such as Services, contribute items. An item
// exists while any owner wants it; if owners disagree, the one with the lowest name wins. Pure.

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace shoal::network {

struct Item {
  enum class Kind : uint8_t { set, map, chain, element } kind;
  std::string name;  // for an element: of its set or map
  // Set or map: its declaration. Chain: its hook, if it has one. Element: its key.
  std::string head;
  auto operator<=>(const Item&) const = default;
};

// The contribution of one owner. All texts are in the syntax of nft and are not checked, so they
// must never contain text from API objects.
// Elements must have a form that kernel/elements.cpp can encode.
struct Items {
  void set(std::string name, std::string declaration);
  void map(std::string name, std::string declaration);
  void chain(std::string name, std::vector<std::string> rules);
  void hook(std::string name, std::string hook, std::vector<std::string> rules);
  void element(std::string set, std::string key);
  void element(std::string map, std::string key, std::string value);

  using Body = std::vector<std::string>;  // the rules of a chain, or the value of a map's element
  std::map<Item, Body> all;
};

struct ElementChange {
  bool add = false;  // otherwise, the element is deleted
  std::string set, key, value;
};

class Table {
 public:
  // Every table has this chain, with one rule. If that is gone, somebody has flushed the table.
  static constexpr const char* probe_chain = "probe";

  enum class Family : uint8_t { ip, ip6 };  // a table for IPv6 must not have sets or maps

  explicit Table(std::string name, Family family = Family::ip);
  Family family() const { return family_; }
  const std::string& name() const { return name_; }

  // Replaces the items of an owner. The time does not depend on the number of other owners.
  void put(const std::string& owner, Items items);

  // Returns the script for the changes since the previous call; empty if there are none. The first
  // script, and the first one after reset(), replaces the whole table.
  std::string take_script();
  void reset() { replace_ = true; }
  // Like take_script(), if only elements have changed, and at most `count_max` of them. Otherwise,
  // returns nothing and leaves the changes to take_script().
  std::vector<ElementChange> take_elements(size_t count_max);
  // Returns the sets that the kernel fills itself and that the next script would empty.
  std::vector<std::string> dynamic_sets_to_restore() const;

 private:
  const Items::Body* body_of(const Item& item) const;
  void remember(const Item& item);

  std::string name_;
  Family family_;
  bool replace_ = true;
  std::map<std::string, Items> by_owner_;
  std::map<Item, std::map<std::string_view, const Items::Body*>> owners_;  // points into by_owner_
  std::map<Item, std::optional<Items::Body>> before_;  // of the items that may have changed
};

}  // namespace shoal::network
