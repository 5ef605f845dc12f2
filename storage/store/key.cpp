#include "storage/store/key.hpp"

namespace shoal::store {
namespace {

std::string_view take(std::string_view& rest) {
  auto slash = rest.find('/');
  auto part = rest.substr(0, slash);
  rest = slash == std::string_view::npos ? std::string_view() : rest.substr(slash + 1);
  return part;
}

}  // namespace

std::string key_prefix(std::string_view group, std::string_view resource, std::string_view ns) {
  return object_key(group, resource, ns, "");
}

std::string object_key(std::string_view group, std::string_view resource, std::string_view ns,
                       std::string_view name) {
  std::string out;
  out.reserve(group.size() + resource.size() + ns.size() + name.size() + 3);
  out.append(group).push_back('/');
  out.append(resource).push_back('/');
  if (!ns.empty()) out.append(ns).push_back('/');
  out.append(name);
  return out;
}

std::string namespace_key(std::string_view name) {
  return object_key("", "namespaces", "", name);
}

KeyParts split_key(std::string_view key) {
  KeyParts parts;
  parts.group = take(key);
  parts.plural = take(key);
  auto first = take(key);
  if (key.empty()) {
    parts.name = first;
  } else {
    parts.namespace_ = first;
    parts.name = key;
  }
  return parts;
}

log::IndexKey owner_key(std::string_view uid, std::string_view ns) {
  return {std::string(owner_index), std::string(uid) + '/' + std::string(ns)};
}

std::string_view owner_uid(const log::IndexKey& key) {
  return std::string_view(key.value).substr(0, key.value.rfind('/'));
}

}  // namespace shoal::store
