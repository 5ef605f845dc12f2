#include "tools/chaos/runner/target_pods.hpp"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <set>

#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "tools/chaos/runner/inventory.hpp"
#include "tools/chaos/workload/observations.hpp"

namespace shoal::chaos {
namespace {

constexpr size_t owner_chain_max = 8;

// A pod, or one of its direct or indirect owners.
struct ChainLink {
  std::string kind, group, name;     // the kind is in lower case
  std::set<std::string> kind_words;  // by which kubectl knows its kind
  json::Value object;                // null if it no longer exists, or may not be read

  std::string text() const { return kind + (is_custom() ? "." + group : "") + "/" + name; }
  bool is_custom() const { return group.find('.') != group.npos; }
};

class OwnerChains {
 public:
  OwnerChains(const ReadObject& read, std::string namespace_name)
      : read_(read), namespace_(std::move(namespace_name)) {}

  // Returns the pod, its owner, the owner of that, and so on.
  Result<std::vector<ChainLink>> of(const json::Value& pod) {
    std::vector<ChainLink> chain{
        {"pod", "", json::text_at(pod, {"metadata", "name"}), {"pod", "pods", "po"}, pod}};
    while (chain.size() < owner_chain_max) {
      const json::Value owner = main_owner(json::at(chain.back().object, "metadata"));
      if (!owner.is_object()) break;
      SHOAL_ASSIGN(chain.emplace_back(), link_to(owner));
    }
    return chain;
  }

 private:
  Result<json::Value> get(const std::string& path) {
    if (const auto known = cache_.find(path); known != cache_.end()) return known->second;
    const auto object = read_(path);
    const Code code = object.status().code();
    if (!object.ok() && code != Code::not_found && code != Code::forbidden) return object;
    return cache_[path] = object.ok() ? *object : json::Value();
  }

  Result<ChainLink> link_to(const json::Value& owner) {
    const std::string version = json::text_at(owner, "apiVersion");
    const size_t slash = version.find('/');
    const std::string group = slash == version.npos ? "" : version.substr(0, slash);
    const std::string base = (group.empty() ? "/api/" : "/apis/") + version;
    ChainLink link{to_lower(json::text_at(owner, "kind")), group, json::text_at(owner, "name")};
    std::vector<std::string> words{link.kind};
    SHOAL_ASSIGN(const auto discovery, get(base));
    for (const auto& resource : json::list_at(discovery, "resources")) {
      const std::string plural = json::text_at(resource, "name");
      if (json::at(resource, "kind") != json::at(owner, "kind") || plural.find('/') != plural.npos)
        continue;
      words = json::texts_at(resource, {"shortNames"});
      words.insert(words.end(), {link.kind, plural, json::text_at(resource, "singularName")});
      const bool namespaced = json::is_true_at(resource, {"namespaced"});
      SHOAL_ASSIGN(link.object, get(base + (namespaced ? "/namespaces/" + namespace_ : "") + "/" +
                                    plural + "/" + link.name));
    }
    for (const std::string& word : words)
      link.kind_words.insert(
          {word, word + "." + group, word + "." + version.substr(slash + 1) + "." + group});
    return link;
  }

  const ReadObject& read_;
  const std::string namespace_;
  std::map<std::string, json::Value> cache_;  // by path
};

struct OwnedPods {
  ChainLink owner;
  json::Array pods;
};

// A rollout replaces the ReplicaSet of a Deployment, so its pods belong to the Deployment.
size_t workload_in(const std::vector<ChainLink>& chain) {
  const bool deployed = chain.size() > 2 && chain[2].text().starts_with("deployment/");
  return deployed ? 2 : std::min<size_t>(1, chain.size() - 1);
}

// Other owners have no selector, or one with another meaning, so the common labels take its place.
std::string selector_for(const OwnedPods& owned) {
  if (owned.owner.group == "apps" && owned.owner.object.is_object())
    return selector_query(json::at(owned.owner.object, {"spec", "selector"}));
  json::Value common = json::at(owned.pods.front(), {"metadata", "labels"});
  if (common.is_object())
    std::erase_if(common.members(), [&](const auto& label) {
      return std::ranges::any_of(owned.pods, [&](const json::Value& pod) {
        return json::at(pod, {"metadata", "labels", label.key}) != label.value;
      });
    });
  return labels_query(common);
}

Status check_ready(const OwnedPods& owned, const std::string& namespace_) {
  const json::Value& owner = owned.owner.object;
  int64_t wanted = std::ssize(owned.pods);
  if (owned.owner.group == "apps")
    wanted = std::max({wanted, json::integer_at(owner, {"spec", "replicas"}),
                       json::integer_at(owner, {"status", "desiredNumberScheduled"})});
  const int64_t ready = std::ranges::count_if(
      owned.pods, [](const json::Value& pod) { return has_condition(pod, "Ready"); });
  if (ready >= wanted) return {};
  return {Code::conflict, fmt::format("{0} has {1} of {2} pods ready before any fault; `shoal why "
                                      "{0} -n {3}` tells why",
                                      owned.owner.text(), ready, wanted, namespace_)};
}

// Pods that labels cannot tell from the strangers are chosen by their names.
void add_workloads(const OwnedPods& owned, const json::Array& strangers, TargetPods& found) {
  const std::string labels = selector_for(owned);
  if (owned.owner.kind != "pod" && !labels.empty() &&
      std::ranges::none_of(strangers, std::bind_front(matches_labels, labels)))
    return found.workloads.push_back({fmt::format("pods: '{}'", labels), owned.pods});
  for (const json::Value& pod : owned.pods)
    found.workloads.push_back(
        {fmt::format("pod: '{}'", json::text_at(pod, {"metadata", "name"})), json::Array{pod}});
}

}  // namespace

Result<TargetPods> find_target_pods(const ReadObject& read, const std::string& namespace_,
                                    const std::string& kind, const std::string& name) {
  SHOAL_ASSIGN(const auto list, read("/api/v1/namespaces/" + namespace_ + "/pods"));
  OwnerChains chains(read, namespace_);
  std::map<std::string, OwnedPods> groups;
  std::set<std::string> others;  // the topmost owners of the strangers
  json::Array strangers;
  for (const auto& pod : json::list_at(list, "items")) {
    const std::string phase = json::text_at(pod, {"status", "phase"});
    if (phase == "Succeeded" || phase == "Failed" ||
        json::at(pod, "metadata").find("deletionTimestamp"))
      continue;
    SHOAL_ASSIGN(const auto chain, chains.of(pod));
    const size_t named =
        std::ranges::find_if(chain,
                             [&](const ChainLink& link) {
                               return link.name == name && link.kind_words.contains(kind);
                             }) -
        chain.begin();
    if (!kind.empty() && named == chain.size()) {
      others.insert(chain.back().text());
      strangers.push_back(pod);
      continue;
    }
    const ChainLink& owner = chain[std::min(named, workload_in(chain))];
    groups.try_emplace(owner.text(), OwnedPods{owner}).first->second.pods.push_back(pod);
  }
  if (groups.empty())
    return Status(Code::not_found,
                  fmt::format("the namespace {} has no {}pods{}{}", namespace_,
                              kind.empty() ? "" : kind + "/" + name + " with ",
                              others.empty() ? "" : "; it has ", fmt::join(others, ", ")));
  TargetPods found;
  for (const auto& [text, owned] : groups) {
    if (text.starts_with("job/")) {
      found.left_out.push_back("faults of " + text + ": the pods of a Job end by themselves");
      continue;
    }
    SHOAL_TRY(check_ready(owned, namespace_));
    add_workloads(owned, strangers, found);
  }
  if (found.workloads.empty())
    return Status(Code::bad_request, "a run cannot inject " + found.left_out.front());
  return found;
}

}  // namespace shoal::chaos
