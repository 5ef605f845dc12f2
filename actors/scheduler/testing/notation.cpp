#include "actors/scheduler/testing/notation.hpp"

#include <functional>
#include <map>
#include <sstream>

#include "actors/scheduler/model/pod_class.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/kinds/kinds.hpp"
#include "schema/model/walk/defaults.hpp"
#include "schema/model/walk/json_decode.hpp"
#include "storage/objects/codec.hpp"
#include "storage/objects/key.hpp"
#include "storage/objects/pod_move.hpp"

namespace shoal::scheduler::testing {
namespace {

constexpr const char* image_name = "registry.example/main:1";

using Meaning = std::function<void(const std::string&)>;

api::Quantity quantity(const std::string& text) {
  auto parsed = api::Quantity::parse(text);
  return parsed.ok() ? *parsed : api::Quantity{};
}

// Returns the name. Applies each known word with its function in `meanings`; other words become
// labels.
std::string read_words(std::string_view words, const std::map<std::string, Meaning>& meanings,
                       api::StringMap<std::string>& labels) {
  std::istringstream in{std::string(words)};
  std::string name, word;
  in >> name;
  while (in >> word) {
    auto equals = word.find('=');
    std::string key = word.substr(0, equals);
    std::string value = equals == word.npos ? "" : word.substr(equals + 1);
    if (auto meaning = meanings.find(key); meaning != meanings.end())
      meaning->second(value);
    else
      labels[key] = value;
  }
  return name;
}

template <class Spec>
Status read_spec(std::string_view text, Spec& spec) {
  if (text.empty()) return {};
  SHOAL_ASSIGN(auto tree, yaml::parse(text));
  return schema::decode_json_tree(tree, Spec::descriptor(), &spec,
                                  {schema::Strictness::strict, false});
}

std::pair<std::string_view, std::string_view> split(std::string_view line) {
  auto brace = line.find('{');
  if (brace == line.npos) return {line, {}};
  return {line.substr(0, brace), line.substr(brace)};
}

}  // namespace

Result<core::Node> node_of(std::string_view line) {
  auto [words, spec] = split(line);
  core::Node node;
  auto& amounts = node.status.allocatable;
  amounts = {{"cpu", quantity("8")}, {"memory", quantity("32Gi")}, {"pods", quantity("110")}};
  auto amount = [&](const char* name) {
    return [&amounts, name](const std::string& text) { amounts[name] = quantity(text); };
  };
  auto image = [&](const std::string& size) {
    auto& held = node.status.images.emplace_back();
    held.names = {image_name};
    held.sizeBytes = quantity(size).value();
  };
  auto& labels = node.metadata.labels;
  node.metadata.name = read_words(
      words,
      {{"cpu", amount("cpu")},
       {"memory", amount("memory")},
       {"pods", amount("pods")},
       {"gpu", amount("example.com/gpu")},
       {"image", image},
       {"zone", [&](const std::string& zone) { labels["topology.kubernetes.io/zone"] = zone; }}},
      labels);
  node.metadata.uid = "uid-of-" + node.metadata.name;
  labels["kubernetes.io/hostname"] = node.metadata.name;
  SHOAL_TRY(read_spec(spec, node.spec));
  return node;
}

Result<core::Pod> pod_of(std::string_view line) {
  auto [words, spec] = split(line);
  core::Pod pod;
  auto& meta = pod.metadata;
  meta.namespace_ = "default";
  auto& container = pod.spec.containers.emplace_back();
  container.name = "main";
  container.image = image_name;
  auto amount = [&](const char* name) {
    return [&container, name](const std::string& text) {
      container.resources.requests[name] = quantity(text);
    };
  };
  auto own = [&](const std::string& uid) {
    auto& owner = meta.ownerReferences.emplace_back();
    owner.uid = uid;
    owner.controller = true;
  };
  auto port = [&](const std::string& text) {
    container.ports.emplace_back().hostPort = std::stoi(text);
  };
  auto claim = [&](const std::string& name) {
    auto& volume = pod.spec.volumes.emplace_back();
    volume.name = volume.persistentVolumeClaim.emplace().claimName = name;
  };
  auto group = [&](const std::string& text) {
    meta.annotations[group_annotation] = text.substr(0, text.find('/'));
    meta.annotations[group_min_annotation] = text.substr(text.find('/') + 1);
  };
  meta.name = read_words(
      words,
      {{"cpu", amount("cpu")},
       {"memory", amount("memory")},
       {"storage", amount("ephemeral-storage")},
       {"lost", [&](const std::string&) { objects::set_move(pod, objects::Move::node_lost, {}); }},
       {"gpu", amount("example.com/gpu")},
       {"ns", [&](const std::string& text) { meta.namespace_ = text; }},
       {"on", [&](const std::string& text) { pod.spec.nodeName = text; }},
       {"owner", own},
       {"port", port},
       {"claim", claim},
       {"group", group},
       {"started",
        [&](const std::string& text) {
          pod.status.startTime = api::Time::from_unix_s(std::stoll(text));
        }},
       {"priority", [&](const std::string& text) { pod.spec.priority = std::stoi(text); }},
       {"phase", [&](const std::string& text) { pod.status.phase = text; }},
       {"created",
        [&](const std::string& text) {
          meta.creationTimestamp = api::Time::from_unix_s(std::stoll(text));
        }},
       {"leaving",
        [&](const std::string&) { meta.deletionTimestamp = api::Time::from_unix_s(1); }}},
      meta.labels);
  meta.uid = "uid-of-" + meta.name;
  core::PodSpec more = pod.spec;
  SHOAL_TRY(read_spec(spec, more));
  pod.spec = std::move(more);
  return pod;
}

Result<AnyObject> object_of(std::string_view line) {
  auto [words, fields] = split(line);
  std::string plural, name;
  std::istringstream{std::string(words)} >> plural >> name;
  for (const schema::Kind& kind : kinds()) {
    if (kind.plural != plural) continue;
    schema::Box box(*kind.structure);
    SHOAL_ASSIGN(auto tree, yaml::parse(fields));
    SHOAL_TRY(schema::decode_json_tree(tree, *kind.structure, box.get(),
                                       {schema::Strictness::strict, false}));
    schema::apply_defaults(*kind.structure, box.get());
    auto& meta = objects::metadata_of(kind, box);
    meta.name = name;
    meta.uid = "uid-of-" + name;
    if (kind.namespaced) meta.namespace_ = "default";
    return AnyObject{&kind, objects::key_of(kind, "default", name), std::move(box)};
  }
  return Status(Code::invalid, "unknown resource " + plural);
}

}  // namespace shoal::scheduler::testing
