#include "node/network/dns/zone.hpp"

#include <algorithm>

#include "schema/base/ipv4.hpp"

namespace shoal::dns {
namespace {

constexpr size_t aliases_max = 8;

std::string reversed(const std::string& name) {
  return {name.rbegin(), name.rend()};
}

Record start_of_authority(const std::string& domain) {
  std::string value = encode_name("ns.dns." + domain) + encode_name("hostmaster." + domain);
  // Serial number, refresh, retry, expiry, and how long to cache that a name does not exist.
  for (const uint32_t number : {1, 7200, 1800, 86400, 5}) value += encode_32(number);
  return {domain, Type::soa, value};
}

// Returns the name that a CNAME or SRV record of this zone refers to.
std::string target_of(const Record& record) {
  return decode_name(std::string_view(record.value).substr(record.type == Type::srv ? 6 : 0));
}

// 10-244-1-7.NAMESPACE.pod.DOMAIN stands for 10.244.1.7. Returns the labels before "pod".
std::optional<std::vector<std::string>> pod_labels(const std::string& name,
                                                   const std::string* domain) {
  if (!domain || !is_within(name, "pod." + *domain)) return std::nullopt;
  return labels_of(std::string_view(name).substr(0, name.size() - domain->size() - 4));
}

}  // namespace

void add_host(const std::string& name, uint32_t ip, std::set<Record>& out) {
  out.insert({name, Type::a, encode_32(ip)});
  out.insert({print_ipv4(__builtin_bswap32(ip)) + ".in-addr.arpa", Type::ptr, encode_name(name)});
}

Zone::Zone(uint32_t server_ip, Domains domains) : domains_(std::move(domains)) {
  std::set<Record> records;
  for (const auto& domain : domains_) {
    records.insert({start_of_authority(domain),
                    {domain, Type::ns, encode_name("ns.dns." + domain)},
                    {"ns.dns." + domain, Type::a, encode_32(server_ip)},
                    {"dns-version." + domain, Type::txt, "\0051.1.0"}});
  }
  add_host("ns.dns." + domains_.at(0), server_ip, records);
  replace("", std::move(records));
}

const std::string* Zone::domain_of(const std::string& name) const {
  for (const auto& domain : domains_)
    if (is_within(name, domain)) return &domain;
  return nullptr;
}

void Zone::replace(const std::string& owner, std::set<Record> records) {
  auto& own = by_owner_[owner];
  std::set<const Record*> removed;
  std::set<std::pair<std::string, Type>> lists;
  for (const Record& record : own) {
    if (records.erase(record)) continue;
    removed.insert(&record);
    lists.emplace(reversed(record.name), record.type);
  }
  const auto is_removed = [&](const Record* record) { return removed.contains(record); };
  for (const auto& [name, type] : lists) {
    auto& by_type = by_name_.at(name);
    std::erase_if(by_type.at(type), is_removed);
    if (by_type.at(type).empty()) by_type.erase(type);
    if (by_type.empty()) by_name_.erase(name);
  }
  for (const Record* record : removed) own.erase(own.find(*record));
  for (const auto& record : records)
    by_name_[reversed(record.name)][record.type].push_back(&*own.insert(record).first);
  if (own.empty()) by_owner_.erase(owner);
}

std::optional<Record> Zone::pod_record(const std::string& name) const {
  auto labels = pod_labels(name, domain_of(name));
  if (!labels || labels->size() != 2) return std::nullopt;
  std::ranges::replace(labels->front(), '-', '.');
  const auto ip = parse_ipv4(labels->front());
  if (!ip) return std::nullopt;
  return Record{name, Type::a, encode_32(*ip)};
}

bool Zone::has_records(const std::string& name) const {
  return by_name_.contains(reversed(name)) || pod_record(name);
}

std::vector<Record> Zone::records_at(const std::string& name, Type type,
                                     Selection selection) const {
  const auto is_wanted = [&](Type each) { return each == type || type == Type::any; };
  std::vector<Record> records;
  if (auto record = pod_record(name); record && is_wanted(Type::a)) return {std::move(*record)};
  const auto found = by_name_.find(reversed(name));
  if (found == by_name_.end()) return records;
  for (const auto& [each, list] : found->second) {
    if (!is_wanted(each)) continue;
    const size_t start = each == Type::a ? selection.start % list.size() : 0;
    for (size_t i = 0; i < list.size() && records.size() < selection.count_max; ++i)
      records.push_back(*list[(start + i) % list.size()]);
  }
  return records;
}

bool Zone::has_names_below(const std::string& name) const {
  if (const auto labels = pod_labels(name, domain_of(name))) return labels->size() < 2;
  const auto prefix = reversed("." + name);
  const auto first = by_name_.lower_bound(prefix);
  return first != by_name_.end() && first->first.starts_with(prefix);
}

std::optional<Resolution> Zone::resolve(const std::string& asked, Type type,
                                        Selection selection) const {
  std::string name = asked;
  if (!domain_of(name) && !has_records(name)) return std::nullopt;
  Answer answer;
  while (type != Type::cname) {
    const auto alias = records_at(name, Type::cname, {.count_max = 1});
    if (alias.empty()) break;
    if (answer.records.size() == aliases_max) return Resolution{{Rcode::server_failure}};
    answer.records.push_back(alias[0]);
    name = target_of(alias[0]);
    if (!domain_of(name)) return Resolution{std::move(answer), name};
  }
  auto found = records_at(name, type, selection);
  if (found.empty() && !has_records(name) && !has_names_below(name))
    answer.code = Rcode::no_such_name;
  if (const auto* domain = found.empty() ? domain_of(name) : nullptr)
    answer.authority = {start_of_authority(*domain)};
  std::set<std::string> hosts;
  for (auto& record : found) {
    if (record.type == Type::srv) hosts.insert(target_of(record));
    answer.records.push_back(std::move(record));
  }
  for (const auto& host : hosts)
    for (auto& record : records_at(host, Type::a, {selection.count_max - answer.additional.size()}))
      answer.additional.push_back(std::move(record));
  return Resolution{std::move(answer)};
}

}  // namespace shoal::dns
