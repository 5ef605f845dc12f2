#include "cluster-tests/sim/harness/show.hpp"

#include <fmt/format.h>

#include <algorithm>

#include "schema/base/json/writer.hpp"
#include "schema/model/walk/json_encode.hpp"
#include "storage/objects/key.hpp"

namespace shoal::sim {
namespace {

void print_line(SimCluster& cluster, const std::string& subject, const std::string& text) {
  const std::chrono::duration<double> now = cluster.loop().now();
  fmt::print("{:8.3f} {} {}\n", now.count(), subject, text);
}

std::string content_of(SimCluster& cluster, const store::ObjectPtr& object) {
  if (!object) return "deleted";
  const auto view = cluster.newest_view();
  const auto parts = objects::split_key(object->key);
  const auto kind = view ? view->find_stored_kind(parts.group, parts.plural) : nullptr;
  const auto box = kind ? cluster.cache().get(*kind, object) : nullptr;
  if (!box) return "written";
  json::Writer out;
  schema::encode_json(*kind->structure, box->get(), out);
  return out.take();
}

}  // namespace

std::unique_ptr<LogListener> show(SimCluster& cluster, std::vector<std::string> texts) {
  if (texts.empty()) return nullptr;
  cluster.on_committed([&cluster, texts](const raft::Entry&, const store::Applied& applied) {
    for (const auto& change : applied.changes) {
      const std::string key(change.key());
      const auto in_key = [&](const std::string& text) { return key.find(text) != key.npos; };
      if (std::any_of(texts.begin(), texts.end(), in_key))
        print_line(cluster, key, content_of(cluster, change.after));
    }
  });
  return std::make_unique<LogListener>(
      [&cluster](std::string_view line) { print_line(cluster, "log", std::string(line)); });
}

}  // namespace shoal::sim
