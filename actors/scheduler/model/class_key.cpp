// Returns equal texts for two pods exactly if they belong to the same class.

#include "actors/scheduler/model/pod_class.hpp"

#include "schema/kinds/core/pod.hpp"
#include "schema/model/walk/json_encode.hpp"

namespace shoal::scheduler {
namespace {

// Each text is preceded by its length, so different fields cannot be confused.
void add(std::string& out, std::string_view text) {
  out += std::to_string(text.size());
  out += ':';
  out += text;
}
void add(std::string& out, int64_t number) {
  out += std::to_string(number);
  out += ';';
}
void add(std::string& out, const api::StringMap<std::string>& map) {
  add(out, static_cast<int64_t>(map.size()));
  for (const auto& [key, value] : map) {
    add(out, key);
    add(out, value);
  }
}
void add(std::string& out, const Resources& amounts) {
  add(out, amounts.cpu_milli);
  add(out, amounts.memory_bytes);
  add(out, amounts.ephemeral_bytes);
  for (const auto& [name, amount] : amounts.others) {
    add(out, name);
    add(out, amount);
  }
  out += '|';
}
template <class T>
void add_value(std::string& out, const T& value) {
  json::Writer writer;
  schema::encode_json(T::descriptor(), &value, writer);
  out += writer.take();
}

void add_volumes(std::string& out, const PodClass& pod) {
  for (const auto& claim : pod.claims) {
    add(out, claim.name);
    add(out, claim.pod_uid);
  }
  out += '|';
  for (const auto& disk : pod.disks) {
    add(out, disk.id);
    add(out, disk.shareable);
  }
  out += '|';
}

}  // namespace

std::string class_key(const core::Pod& pod, const PodClass& cheap) {
  std::string out;
  out.reserve(256);
  add(out, cheap.namespace_);
  add(out, cheap.owner);
  add(out, cheap.labels);
  add(out, cheap.requests);
  add(out, cheap.assumed.cpu_milli);
  add(out, cheap.assumed.memory_bytes);
  for (const auto& image : cheap.images) add(out, image);
  add(out, cheap.priority);
  add(out, cheap.scheduler);
  for (const auto& claim : cheap.resource_claims)
    add(out, claim.name + " " + claim.key + " " + claim.pod_uid);
  out += '|';
  add(out, cheap.group);
  add(out, static_cast<int64_t>(cheap.group_min));
  add_volumes(out, cheap);
  add(out, pod.spec.nodeSelector);
  for (const auto& port : cheap.ports) {
    add(out, port.port);
    add(out, port.protocol);
    add(out, port.address);
  }
  for (const auto& toleration : pod.spec.tolerations) {
    add(out, toleration.key);
    add(out, toleration.operator_);
    add(out, toleration.value);
    add(out, toleration.effect);
    out += '|';
  }
  if (const auto& affinity = pod.spec.affinity) {
    if (affinity->nodeAffinity && pod.spec.nodeName.empty())
      add_value(out += 'n', *affinity->nodeAffinity);
    if (affinity->podAffinity) add_value(out += '+', *affinity->podAffinity);
    if (affinity->podAntiAffinity) add_value(out += '-', *affinity->podAntiAffinity);
  }
  for (const auto& constraint : pod.spec.topologySpreadConstraints) add_value(out, constraint);
  return out;
}

}  // namespace shoal::scheduler
