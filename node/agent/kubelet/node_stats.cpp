#include "node/agent/kubelet/node_stats.hpp"

#include <algorithm>
#include <sstream>

#include "schema/base/json/parse.hpp"
#include "schema/base/json/value.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/kinds/core/pod.hpp"

namespace shoal::kubelet {
namespace {

using agent::Signal;
using json::Members;
using json::Value;

void add_containers(const PodStats& pod, Usage& sum) {
  for (const auto& [name, each] : pod.containers) {
    sum.cpu_ns += each.cpu_ns;
    sum.nano_cores += each.nano_cores;
    sum.memory_bytes += each.memory_bytes;
  }
}

Value summary_of(json::Member identity, const Usage& used, const std::string& time) {
  const auto started = api::Time::from_unix_s(used.started_s);
  return Members{std::move(identity),
                 {"startTime", used.started_s > 0 ? Value(started.to_string()) : Value()},
                 {"cpu", Members{{"time", time},
                                 {"usageNanoCores", used.nano_cores},
                                 {"usageCoreNanoSeconds", used.cpu_ns}}},
                 {"memory", Members{{"time", time}, {"workingSetBytes", used.memory_bytes}}}};
}

Value interface_summary(const InterfaceStats& stats) {
  return Members{{"name", stats.name},
                 {"rxBytes", stats.received_bytes},
                 {"rxErrors", stats.receive_errors},
                 {"txBytes", stats.sent_bytes},
                 {"txErrors", stats.send_errors}};
}

// The counters of the main interface are also reported outside the list.
void add_network(const NetworkStats& all, const std::string& time, Value& out) {
  if (all.empty()) return;
  const auto rank = [](const auto& each) {
    return std::pair(each.name == "eth0", each.received_bytes);
  };
  Value& network = out.set("network", interface_summary(std::ranges::max(all, {}, rank)));
  json::Array interfaces;
  for (const InterfaceStats& each : all) interfaces.push_back(interface_summary(each));
  network.set("time", time);
  network.set("interfaces", std::move(interfaces));
}

void add_volumes(const std::vector<VolumeStats>& all, const std::string& namespace_, Value& out) {
  json::Array volumes;
  for (const auto& [name, claim, time, usage] : all) {
    volumes.push_back(Members{{"name", name},
                              {"time", api::Time::from_unix_ns(to_unix_ns(time)).to_string()},
                              {"availableBytes", usage.bytes.available},
                              {"capacityBytes", usage.bytes.capacity},
                              {"usedBytes", usage.used.bytes},
                              {"inodesFree", usage.inodes.available},
                              {"inodes", usage.inodes.capacity},
                              {"inodesUsed", usage.used.inodes}});
    if (!claim.empty())
      volumes.back().set("pvcRef", Members{{"name", claim}, {"namespace", namespace_}});
  }
  if (!volumes.empty()) out.set("volume", std::move(volumes));
}

Value node_summary(const NodeStats& node, const std::string& time) {
  const Usage used = usage_of(node);
  Value out = summary_of({"nodeName", node.name}, used, time);
  out.find("memory")->set("availableBytes",
                          std::max<int64_t>(node.memory_capacity_bytes - used.memory_bytes, 0));
  const auto add_disk = [&](Signal signal, const char* all, const char* free, const char* taken) {
    const auto level = node.levels.of.find(signal);
    if (level == node.levels.of.end()) return;
    if (!out.find("fs")) out.set("fs", Members{{"time", time}});
    Value& disk = *out.find("fs");
    disk.set(all, level->second.capacity);
    disk.set(free, level->second.available);
    disk.set(taken, level->second.capacity - level->second.available);
  };
  add_disk(Signal::node_bytes, "capacityBytes", "availableBytes", "usedBytes");
  add_disk(Signal::node_inodes, "inodes", "inodesFree", "inodesUsed");
  add_network(node.network, time, out);
  return out;
}

}  // namespace

Usage usage_of(const PodStats& pod) {
  Usage sum{pod.started_s};
  add_containers(pod, sum);
  return sum;
}

Usage usage_of(const NodeStats& node) {
  Usage sum;
  for (const auto& [uid, pod] : node.pods) add_containers(pod, sum);
  return node.machine.value_or(sum);
}

NetworkStats parse_network_counters(const std::string& text) {
  NetworkStats all;
  std::istringstream lines(text);
  for (std::string line; std::getline(lines, line);) {
    const size_t begin = line.find_first_not_of(' '), colon = line.find(':');
    if (colon == line.npos) continue;
    // A pod can give its interfaces any name.
    const std::string name = json::repair_utf8(line.substr(begin, colon - begin));
    if (name == "lo" || name.starts_with("veth") || name.starts_with("vh") || name == "shoal-probe")
      continue;
    std::istringstream numbers(line.substr(colon + 1));
    int64_t columns[12] = {};
    for (int64_t& each : columns) numbers >> each;
    if (numbers)
      all.push_back({name, columns[0], columns[2], columns[8], columns[10], columns[1], columns[3],
                     columns[9], columns[11]});
  }
  return all;
}

void NodeStats::add(const core::Pod& pod, const std::vector<runtime::ContainerStats>& measured) {
  const auto& status = pod.status;
  PodStats stats{pod.metadata.namespace_, pod.metadata.name, status.startTime.unix_s()};
  stats.host_network = pod.spec.hostNetwork;
  for (const auto* list : {&status.containerStatuses, &status.initContainerStatuses,
                           &status.ephemeralContainerStatuses})
    for (const auto& known : *list)
      for (const auto& each : measured) {
        if (each.name != known.name || !each.running || !known.state.running) continue;
        const Usage used{known.state.running->startedAt.unix_s(), int64_t(each.cpu_usage_ns), 0,
                         int64_t(each.memory_working_set_bytes)};
        stats.containers[each.name] = {used, known.image, each.id, int64_t(each.layer_bytes),
                                       int64_t(each.layer_inodes)};
      }
  if (!stats.containers.empty()) pods[pod.metadata.uid] = std::move(stats);
}

void NodeStats::set_rates(const NodeStats& earlier) {
  const auto set = [&](Usage& now, const Usage* before) {
    const bool continues =
        before && before->started_s == now.started_s && before->cpu_ns <= now.cpu_ns;
    const double seconds = continues ? std::chrono::duration<double>(read - earlier.read).count()
                                     : double(to_unix_ns(time)) / 1e9 - double(now.started_s);
    now.nano_cores =
        int64_t(double(now.cpu_ns - (continues ? before->cpu_ns : 0)) / std::max(seconds, 1.0));
  };
  if (machine) set(*machine, earlier.machine ? &*earlier.machine : nullptr);
  for (auto& [uid, pod] : pods) {
    const auto old = earlier.pods.find(uid);
    for (auto& [container, now] : pod.containers) {
      const bool known = old != earlier.pods.end() && old->second.containers.contains(container);
      set(now, known ? &old->second.containers.at(container) : nullptr);
    }
  }
}

std::string print_summary(const NodeStats& node) {
  const std::string time = api::Time::from_unix_ns(to_unix_ns(node.time)).to_string();
  json::Array pods;
  for (const auto& [uid, pod] : node.pods) {
    json::Array containers;
    for (const auto& [name, each] : pod.containers) {
      auto& container = containers.emplace_back(summary_of({"name", name}, each, time));
      if (each.layer_inodes > 0)
        container.set("rootfs", Members{{"time", time},
                                        {"usedBytes", each.layer_bytes},
                                        {"inodesUsed", each.layer_inodes}});
    }
    const Members reference{{"name", pod.name}, {"namespace", pod.namespace_}, {"uid", uid}};
    pods.push_back(summary_of({"podRef", reference}, usage_of(pod), time));
    pods.back().set("containers", std::move(containers));
    if (node.pod_networks.contains(uid)) add_network(node.pod_networks.at(uid), time, pods.back());
    if (node.volumes.contains(uid)) add_volumes(node.volumes.at(uid), pod.namespace_, pods.back());
  }
  return json::print(Value(Members{{"node", node_summary(node, time)}, {"pods", std::move(pods)}}));
}

}  // namespace shoal::kubelet
