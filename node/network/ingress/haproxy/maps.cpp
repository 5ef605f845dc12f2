#include "node/network/ingress/haproxy/maps.hpp"

#include <fmt/format.h>

namespace shoal::haproxy {
namespace {

// A request must fit into one buffer of HAProxy. No line of a map is half as long.
constexpr size_t payload_bytes_max = 36'000;
// `serving` names the generation for new requests, and `oldest` the oldest one that is complete.
constexpr const char* generations_file = "generations.map";

constexpr std::pair<std::string_view, std::string MapTexts::*> all_maps[] = {
    {"addresses", &MapTexts::addresses}, {"hosts", &MapTexts::hosts},
    {"suffixes", &MapTexts::suffixes},   {"exact", &MapTexts::exact},
    {"prefixes", &MapTexts::prefixes},   {"groups", &MapTexts::groups},
    {"targets", &MapTexts::targets}};

std::string map_file(std::string_view name, uint64_t generation) {
  return fmt::format("{}-{}.map", name, generation % 2);
}

// {0} stands for the number of a set of maps.
constexpr std::string_view lookups_in_one_set =
    "  http-request set-var(txn.address) var(sess.destination),map_ip(addresses-{0}.map) "
    "if set{0}\n"
    "  http-request set-var(txn.tag) var(txn.address),word(1,|) if set{0}\n"
    "  http-request set-var(txn.listener) so_name,concat(,txn.tag) if set{0}\n"
    "  http-request set-var(txn.key) str(),concat(,txn.host),concat(/,txn.listener) if set{0}\n"
    "  http-request set-var(txn.sites) var(txn.key),map_str(hosts-{0}.map) if set{0}\n"
    "  http-request set-var(txn.sites) 'var(txn.key),regsub(\"^[^./]+\",*),"
    "map_str(hosts-{0}.map)' if set{0} !has_site\n"
    "  http-request set-var(txn.sites) var(txn.key),map_end(suffixes-{0}.map) "
    "if set{0} !has_site\n"
    "  http-request set-var(txn.site) var(txn.sites),word(1,|) if set{0}\n"
    "  http-request set-var(txn.site) var(txn.sites),word(-1,|) if set{0} grpc\n"
    "  http-request set-var(txn.choice) var(txn.site),concat(,txn.path),map_str(exact-{0}.map) "
    "if set{0}\n"
    "  http-request set-var(txn.choice) var(txn.site),concat(,txn.path,/),"
    "map_beg(prefixes-{0}.map) if set{0} !has_choice\n"
    "  http-request set-var(txn.target) var(txn.choice),word(2,|),map_str(targets-{0}.map) "
    "if set{0}\n"
    "  http-request set-var(txn.group) var(txn.site),map_str_int(groups-{0}.map) if set{0}\n";

}  // namespace

// A thread that has stalled during two changes may have read maps while they were being filled.
// The node may translate the address of a Gateway before the maps have it, and after they have lost
// it. Such an address must not lead to the shared routes.
std::string lookup_lines() {
  return fmt::format(
      "  http-request set-var(txn.generation) str(serving),map_str_int({0})\n"
      "  acl set0 var(txn.generation),even -m bool\n"
      "  acl set1 var(txn.generation),odd -m bool\n"
      "  acl has_site var(txn.sites) -m found\n"
      "  acl has_choice var(txn.choice) -m found\n"
      "  acl grpc req.fhdr(content-type,1) -m beg application/grpc\n"
      "{1}{2}"
      "  http-request return status 503 content-type text/plain string 'The routes have changed' "
      "if {{ str(oldest),map_str_int({0}),sub(txn.generation) -m int gt 0 }}\n"
      "  http-request return status 503 content-type text/plain string 'This address has no "
      "routes' if !{{ var(sess.is_local) -m bool }} !{{ var(txn.address) -m found }}\n"
      "  http-request set-var(txn.rank) var(txn.choice),word(1,|),add(0)\n",
      generations_file, fmt::format(lookups_in_one_set, 0), fmt::format(lookups_in_one_set, 1));
}

std::map<std::string, std::string> Maps::files() const {
  std::map<std::string, std::string> files{{generations_file, "serving 0\noldest 0\n"}};
  for (const auto& [name, text] : all_maps) {
    files[map_file(name, 0)] = texts_.*text;
    files[map_file(name, 1)];
  }
  return files;
}

// In HAProxy 2.6, `del map` and `set map` search the whole map, so a large change would be slower
// with them.
std::vector<std::string> Maps::replace(MapTexts texts) {
  if (texts == texts_) return {};
  texts_ = std::move(texts);
  std::vector<std::string> requests{
      fmt::format("set map {} oldest {}\n", generations_file, generation_)};
  ++generation_;
  for (const auto& [name, text] : all_maps) {
    const std::string file = map_file(name, generation_);
    requests.push_back(fmt::format("clear map {}\n", file));
    for (std::string_view rest = texts_.*text; !rest.empty();) {
      const size_t size = rest.rfind('\n', payload_bytes_max) + 1;
      requests.push_back(fmt::format("add map {} <<\n{}\n", file, rest.substr(0, size)));
      rest.remove_prefix(size);
    }
  }
  requests.push_back(fmt::format("set map {} serving {}\n", generations_file, generation_));
  return requests;
}

}  // namespace shoal::haproxy
