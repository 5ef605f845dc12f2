#include "actors/api/access/authorization/policy_rules.hpp"

#include <algorithm>
#include <array>
#include <map>
#include <set>
#include <tuple>

#include "schema/base/contains.hpp"
#include "schema/model/walk/validate.hpp"

namespace shoal::api {
namespace {

using Texts = std::vector<std::string>;

constexpr std::string_view everything = "*";

bool has_or_star(const Texts& texts, std::string_view text) {
  return contains(texts, everything) || contains(texts, text);
}

// pods/log matches pods/log and */log.
bool names_resource(const Texts& resources, std::string_view resource,
                    std::string_view subresource) {
  return std::any_of(resources.begin(), resources.end(), [&](std::string_view named) {
    if (named == everything) return true;
    if (subresource.empty()) return named == resource;
    const auto slash = named.find('/');
    if (slash == named.npos || named.substr(slash + 1) != subresource) return false;
    return named.substr(0, slash) == resource || named.substr(0, slash) == everything;
  });
}

// A URL that ends with * stands for all paths with this beginning.
bool url_covers(std::string_view url, std::string_view path) {
  if (url == path) return true;
  if (!url.ends_with('*')) return false;
  return path.starts_with(url.substr(0, url.find_last_not_of('*') + 1));
}
bool urls_cover(const Texts& urls, std::string_view path) {
  return std::any_of(urls.begin(), urls.end(),
                     [&](const std::string& url) { return url_covers(url, path); });
}

bool resource_covers(const Texts& resources, const std::string& wanted) {
  if (has_or_star(resources, wanted)) return true;
  const auto slash = wanted.find('/');
  return slash != wanted.npos && contains(resources, "*" + wanted.substr(slash));
}

// `part` has at most one value of each kind.
bool rule_covers(const rbac::PolicyRule& rule, const rbac::PolicyRule& part) {
  if (!has_or_star(rule.verbs, part.verbs.front())) return false;
  if (!part.nonResourceURLs.empty())
    return urls_cover(rule.nonResourceURLs, part.nonResourceURLs[0]);
  if (!has_or_star(rule.apiGroups, part.apiGroups.front())) return false;
  if (!resource_covers(rule.resources, part.resources.front())) return false;
  if (rule.resourceNames.empty()) return true;
  return !part.resourceNames.empty() && contains(rule.resourceNames, part.resourceNames.front());
}

void split_resources(const rbac::PolicyRule& rule, PolicyRules& out) {
  for (const auto& group : rule.apiGroups)
    for (const auto& resource : rule.resources)
      for (const auto& verb : rule.verbs) {
        rbac::PolicyRule part;
        part.verbs = {verb};
        part.apiGroups = {group};
        part.resources = {resource};
        if (rule.resourceNames.empty()) out.push_back(part);
        for (const auto& name : rule.resourceNames) {
          part.resourceNames = {name};
          out.push_back(part);
        }
      }
}

PolicyRules split(const PolicyRules& rules) {
  PolicyRules out;
  for (const auto& rule : rules) {
    split_resources(rule, out);
    for (const auto& url : rule.nonResourceURLs)
      for (const auto& verb : rule.verbs) {
        rbac::PolicyRule part;
        part.verbs = {verb};
        part.nonResourceURLs = {url};
        out.push_back(std::move(part));
      }
  }
  return out;
}

std::array<const Texts*, 5> lists_of(const rbac::PolicyRule& rule) {
  return {&rule.verbs, &rule.apiGroups, &rule.resources, &rule.resourceNames,
          &rule.nonResourceURLs};
}

PolicyRules combine_verbs(const PolicyRules& rules) {
  PolicyRules out;
  std::map<std::tuple<Texts, Texts, Texts>, size_t> places;
  for (const auto& rule : rules) {
    const bool simple = rule.apiGroups.size() == 1 && rule.resources.size() == 1 &&
                        rule.resourceNames.size() <= 1 && rule.nonResourceURLs.empty();
    const auto place =
        simple ? places.emplace(std::tuple(rule.apiGroups, rule.resources, rule.resourceNames),
                                out.size())
               : std::pair(places.end(), true);
    if (place.second) {
      out.push_back(rule);
      continue;
    }
    auto& verbs = out[place.first->second].verbs;
    for (const auto& verb : rule.verbs)
      if (!contains(verbs, verb)) verbs.push_back(verb);
  }
  return out;
}

std::string describe_one(const rbac::PolicyRule& rule) {
  const std::pair<std::string_view, const Texts*> parts[] = {
      {"APIGroups:", &rule.apiGroups},
      {"Resources:", &rule.resources},
      {"NonResourceURLs:", &rule.nonResourceURLs},
      {"ResourceNames:", &rule.resourceNames},
      {"Verbs:", &rule.verbs}};
  std::string out = "{";
  for (const auto& [name, texts] : parts) {
    if (texts->empty()) continue;
    if (out.size() > 1) out += ", ";
    out.append(name).append(quoted_list(*texts));
  }
  return out + "}";
}

}  // namespace

bool allows(const rbac::PolicyRule& rule, const Attributes& wanted) {
  if (!has_or_star(rule.verbs, wanted.verb)) return false;
  if (!wanted.is_resource()) return urls_cover(rule.nonResourceURLs, wanted.path);
  return has_or_star(rule.apiGroups, wanted.group) &&
         names_resource(rule.resources, wanted.resource, wanted.subresource) &&
         (rule.resourceNames.empty() || contains(rule.resourceNames, wanted.name));
}

bool can_compare(const PolicyRules& held, const PolicyRules& wanted) {
  constexpr double parts_max_bytes = 32 << 20, comparisons_max = 3e8, part_bytes = 512;
  double parts = 0, bytes = 0, held_texts = 0;  // integers could overflow
  for (const auto& rule : wanted) {
    const double resources = double(rule.apiGroups.size()) * double(rule.resources.size()) *
                             double(std::max<size_t>(rule.resourceNames.size(), 1));
    const double count =
        double(rule.verbs.size()) * (resources + double(rule.nonResourceURLs.size()));
    size_t longest = 0;
    for (const Texts* texts : lists_of(rule))
      for (const std::string& text : *texts) longest = std::max(longest, text.size());
    parts += count;
    bytes += count * (part_bytes + 4 * double(longest));
  }
  for (const auto& rule : held)
    for (const Texts* texts : lists_of(rule)) held_texts += double(texts->size());
  return bytes <= parts_max_bytes && parts * held_texts <= comparisons_max;
}

PolicyRules missing_rules(const PolicyRules& held, const PolicyRules& wanted) {
  PolicyRules parts = split(wanted);
  std::erase_if(parts, [&](const rbac::PolicyRule& part) {
    return std::any_of(held.begin(), held.end(),
                       [&](const rbac::PolicyRule& rule) { return rule_covers(rule, part); });
  });
  return parts;
}

std::vector<std::string> describe(const PolicyRules& rules) {
  std::set<std::string> texts;
  for (const auto& rule : combine_verbs(rules)) texts.insert(describe_one(rule));
  return {texts.begin(), texts.end()};
}

std::string quoted_list(const std::vector<std::string>& texts) {
  std::string out = "[";
  for (const auto& text : texts) {
    if (out.size() > 1) out += ' ';
    out += schema::quoted(text);
  }
  return out + "]";
}

}  // namespace shoal::api
