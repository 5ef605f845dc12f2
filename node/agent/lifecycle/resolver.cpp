#include "node/agent/lifecycle/resolver.hpp"

#include <algorithm>
#include <sstream>

#include "node/agent/lifecycle/runtime_specs.hpp"

namespace shoal::agent {
namespace {

void append_new(std::vector<std::string>& list, const std::vector<std::string>& more,
                size_t size_max) {
  for (const auto& each : more)
    if (list.size() < size_max && std::find(list.begin(), list.end(), each) == list.end())
      list.push_back(each);
}

// `option` is "name" or "name:value". It replaces an option of the same name.
void set_option(std::vector<std::string>& options, const std::string& option) {
  auto name_of = [](const std::string& each) { return each.substr(0, each.find(':')); };
  std::erase_if(options, [&](const auto& each) { return name_of(each) == name_of(option); });
  options.push_back(option);
}

runtime::Resolver resolver_of_policy(const core::Pod& pod, const SpecContext& spec_context) {
  const std::string& policy = pod.spec.dnsPolicy;
  if (policy == "None") return {};
  const bool of_cluster =
      policy == "ClusterFirstWithHostNet" || (policy != "Default" && !pod.spec.hostNetwork);
  if (!of_cluster || spec_context.cluster_dns.empty()) return spec_context.node_resolver;
  const std::string& domain = spec_context.cluster_domain;
  runtime::Resolver resolver;
  resolver.servers = {spec_context.cluster_dns};
  resolver.searches = {pod.metadata.namespace_ + ".svc." + domain, "svc." + domain, domain};
  resolver.options = {"ndots:5"};
  append_new(resolver.searches, spec_context.node_resolver.searches, search_domains_max);
  return resolver;
}

}  // namespace

runtime::Resolver parse_resolv_conf(const std::string& text) {
  runtime::Resolver resolver;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    std::istringstream words(line.substr(0, line.find_first_of("#;")));
    std::string keyword;
    words >> keyword;
    if (keyword == "search") resolver.searches.clear();  // the last line counts
    for (std::string word; words >> word;) {
      if (keyword == "nameserver") append_new(resolver.servers, {word}, name_servers_max);
      if (keyword == "options") set_option(resolver.options, word);
      if (keyword == "search" && word != ".")
        append_new(resolver.searches, {word}, search_domains_max);
    }
  }
  return resolver;
}

runtime::Resolver resolver_of(const core::Pod& pod, const SpecContext& spec_context) {
  runtime::Resolver resolver = resolver_of_policy(pod, spec_context);
  if (const auto& config = pod.spec.dnsConfig) {
    append_new(resolver.servers, config->nameservers, name_servers_max);
    append_new(resolver.searches, config->searches, search_domains_max);
    for (const auto& option : config->options) {
      const std::string value = option.value.value_or("");
      set_option(resolver.options, value.empty() ? option.name : option.name + ":" + value);
    }
  }
  // This is the default of the C library. Given no server, containerd would copy the host's file.
  if (resolver.servers.empty()) resolver.servers = {"127.0.0.1"};
  return resolver;
}

}  // namespace shoal::agent
