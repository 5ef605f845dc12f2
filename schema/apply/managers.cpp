#include "schema/apply/managers.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <tuple>

#include "schema/apply/field_set.hpp"

namespace shoal::apply {
namespace {

using Entry = meta::ManagedFieldsEntry;

constexpr std::string_view fields_type = "FieldsV1";
constexpr std::string_view ancient_changes = "ancient-changes";

const FieldSet& identity_fields() {
  static const FieldSet fields = [] {
    FieldSet set;
    for (const char* name : {"f:apiVersion", "f:kind", "f:metadata"}) set.insert({name});
    for (const char* name :
         {"f:name", "f:namespace", "f:creationTimestamp", "f:selfLink", "f:uid", "f:clusterName",
          "f:generation", "f:managedFields", "f:resourceVersion"})
      set.insert({"f:metadata", name});
    return set;
  }();
  return fields;
}

int64_t seconds(const Entry& entry) {
  return entry.time.is_zero() ? 0 : entry.time.unix_s();
}

// Whether the entry can contain one of the changed fields. Most updates change only the status or
// the metadata, so most entries need not be parsed.
bool may_overlap(const Entry& entry, const FieldSet& changed) {
  constexpr size_t searches_max = 8, element_max_bytes = 64;
  if (changed.nodes().size() > searches_max) return true;
  return std::ranges::any_of(changed.nodes(), [&](const FieldSet::Node& node) {
    return node.element.size() > element_max_bytes ||
           entry.fieldsV1.text().find("\"" + node.element + "\"") != std::string::npos;
  });
}

// Removes the fields from the entry. Returns false if nothing is left.
bool take_away(Entry& entry, const FieldSet& fields) {
  if (!may_overlap(entry, fields)) return true;
  entry.fieldsV1 = api::Json::trusted(subtract(entry.fieldsV1.text(), fields));
  return entry.fieldsV1.text() != "{}";
}

// Merges the oldest entries for updates into one entry for each API version.
void merge_oldest(Entries& entries) {
  const auto is_update = [](const Entry& entry) { return entry.operation == operation_update; };
  size_t count = static_cast<size_t>(std::ranges::count_if(entries, is_update));
  if (count <= updaters_max) return;
  const auto age = [](const Entry& entry) {
    return std::tuple(seconds(entry), std::string_view(entry.manager),
                      std::string_view(entry.apiVersion), std::string_view(entry.subresource));
  };
  std::ranges::sort(entries, [&](const Entry& a, const Entry& b) {
    return std::tuple(!is_update(a), age(a)) < std::tuple(!is_update(b), age(b));
  });
  std::map<size_t, std::vector<FieldSet>> merged;  // by the position of the entry that gets them
  for (size_t i = 1; i < entries.size() && count > updaters_max && is_update(entries[i]);) {
    const std::string version = entries[i].apiVersion;
    const auto end = entries.begin() + static_cast<ptrdiff_t>(i);
    const auto first = std::find_if(
        entries.begin(), end, [&](const Entry& entry) { return entry.apiVersion == version; });
    if (first == end) {
      ++i;
      continue;
    }
    auto& parts = merged[static_cast<size_t>(first - entries.begin())];
    if (parts.empty()) parts.push_back(fields_of(*first));
    parts.push_back(fields_of(entries[i]));
    first->time = entries[i].time;
    entries.erase(end);
    --count;
  }
  for (auto& [place, parts] : merged)
    entries[place] = make_entry({std::string(ancient_changes), entries[place].apiVersion},
                                operation_update, unite_all(std::move(parts)), entries[place].time);
}

}  // namespace

Entries after_update(Entries entries, const FieldOwner& manager, api::Time now,
                     const ChangesIn& changes) {
  const Changes* own = changes(manager.api_version);
  const auto is_unchanged = [&](const Entry& entry) {
    const Changes* found = changes(entry.apiVersion);
    return found && found->empty();
  };
  if (!own || (own->empty() && std::ranges::all_of(entries, is_unchanged))) return entries;
  const FieldSet both = own->modified.empty() ? FieldSet() : unite(own->added, own->modified);
  const FieldSet& written = own->modified.empty() ? own->added : both;
  const FieldSet all = entries.empty() ? FieldSet() : unite(written, own->removed);
  const FieldSet taken = without_identity(written);
  const auto previous = find_entry(entries, manager, operation_update);
  const bool renews = previous != entries.end() && !taken.empty();
  if (renews) {
    previous->fieldsV1 =
        api::Json::trusted(unite(subtract(previous->fieldsV1.text(), own->removed), taken));
    previous->time = now;
  }
  std::erase_if(entries, [&](Entry& entry) {
    if (renews && &entry == &*previous) return false;
    if (entry.apiVersion == manager.api_version) return !take_away(entry, all);
    const Changes* other = changes(entry.apiVersion);
    return !other || !take_away(entry, other->added) || !take_away(entry, other->modified) ||
           !take_away(entry, other->removed);
  });
  if (!renews && !taken.empty())
    entries.push_back(make_entry(manager, operation_update, taken, now));
  merge_oldest(entries);
  sort_entries(entries);
  return entries;
}

Result<Entries> checked(Entries entries) {
  for (Entry& entry : entries) {
    if (entry.operation != operation_apply && entry.operation != operation_update)
      return Status(Code::bad_request, "operation must be `Apply` or `Update`");
    if (entry.apiVersion.empty()) return Status(Code::bad_request, "apiVersion must not be empty");
    if (entry.fieldsType != fields_type)
      return Status(Code::bad_request, "invalid fieldsType \"" + entry.fieldsType + "\"");
    const bool unset = entry.fieldsV1.is_zero();
    SHOAL_ASSIGN(const FieldSet fields,
                 parse_fields(unset ? std::string_view("{}") : entry.fieldsV1.text()));
    entry.fieldsV1 = api::Json::trusted(print_fields(fields));
  }
  return entries;
}

bool is_reset(const Entries& entries) {
  return entries.size() == 1 && entries.front() == Entry();
}

bool equal_except_times(const Entries& a, const Entries& b) {
  // The order that the entries would have if all times were the same.
  const auto sorted = [](const Entries& entries) {
    std::vector<std::array<std::string_view, 6>> rows;
    for (const Entry& one : entries)
      rows.push_back({one.operation, one.time.is_zero() ? "" : "timed", one.manager, one.apiVersion,
                      one.subresource, one.fieldsV1.text()});
    std::ranges::sort(rows);
    for (auto& row : rows) row[1] = {};
    return rows;
  };
  return a.size() == b.size() && sorted(a) == sorted(b);
}

FieldSet without_identity(const FieldSet& fields) {
  return subtract(fields, identity_fields());
}

FieldSet fields_of(const Entry& entry) {
  auto fields = parse_fields(entry.fieldsV1.text());
  return fields ? std::move(*fields) : FieldSet();
}

Entry make_entry(const FieldOwner& manager, std::string_view operation, const FieldSet& fields,
                 api::Time time) {
  Entry entry;
  entry.manager = manager.name;
  entry.operation = operation;
  entry.apiVersion = manager.api_version;
  entry.time = time;
  entry.fieldsType = fields_type;
  entry.fieldsV1 = api::Json::trusted(print_fields(fields));
  entry.subresource = manager.subresource;
  return entry;
}

Entries::iterator find_entry(Entries& entries, const FieldOwner& manager,
                             std::string_view operation) {
  return std::ranges::find_if(entries, [&](const Entry& entry) {
    return entry.manager == manager.name && entry.operation == operation &&
           entry.subresource == manager.subresource &&
           (operation == operation_apply || entry.apiVersion == manager.api_version);
  });
}

void sort_entries(Entries& entries) {
  const auto order = [](const Entry& entry) {
    return std::tuple(std::string_view(entry.operation), seconds(entry),
                      std::string_view(entry.manager), std::string_view(entry.apiVersion),
                      std::string_view(entry.subresource));
  };
  std::ranges::sort(entries, [&](const Entry& a, const Entry& b) { return order(a) < order(b); });
}

}  // namespace shoal::apply
