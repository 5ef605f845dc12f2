#include "actors/controllers/runner/messages.hpp"

#include "storage/objects/key.hpp"

namespace shoal::controllers {

std::string stored_key(const ObjectName& name) {
  return objects::key_of(*name.kind, name.namespace_, name.name);
}

About about_object(const ObjectName& name, const objects::View& view) {
  const auto& kind = *name.kind;
  const auto object = view.snapshot().get(stored_key(name));
  if (!object) return {};
  return {std::string(kind.api_version), std::string(kind.kind), name.namespace_, name.name,
          object->uid};
}

size_t written_bytes(const log::Transaction& transaction) {
  size_t bytes = 0;
  for (const auto& write : transaction.writes) bytes += write.body ? write.body->size() : 0;
  return bytes;
}

api::WriteContext write_context(const ControllersSetup& setup, WallTime now, Seed seed) {
  api::WriteContext write;
  write.now = now;
  write.seed = seed;
  write.disabled_plugins = setup.disabled_plugins;
  write.not_ready_toleration = setup.not_ready_toleration;
  write.unreachable_toleration = setup.unreachable_toleration;
  write.webhook_calls = setup.webhooks.new_webhook_calls();
  return write;
}

}  // namespace shoal::controllers
