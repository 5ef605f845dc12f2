#include "actors/api/external_tokens/webhook_config.hpp"

#include "schema/base/base64.hpp"
#include "schema/codec/yaml/yaml.hpp"
#include "schema/model/walk/json_decode.hpp"

namespace shoal::api {
namespace {

using ReadFile = std::function<Result<std::string>(const std::string&)>;

std::string text_in(const json::Value* object, std::string_view name) {
  const json::Value* value = object ? object->find(name) : nullptr;
  return value ? std::string(value->text_or_empty()) : std::string();
}

// Returns the member `inner` of the list's element with this name; null if there is none.
const json::Value* named(const json::Value& config, std::string_view list, std::string_view inner,
                         const std::string& name) {
  const json::Value* all = config.find(list);
  if (!all || !all->is_array()) return nullptr;
  for (const json::Value& one : all->elements())
    if (text_in(&one, "name") == name) return one.find(inner);
  return nullptr;
}

// The content of a field NAME-data, or of the file that the field NAME names.
Result<std::string> data_of(const json::Value* object, const std::string& name,
                            const ReadFile& read_file) {
  const std::string data = text_in(object, name + "-data");
  if (!data.empty()) return decode_base64(data);
  const std::string path = text_in(object, name);
  return path.empty() ? std::string() : read_file(path);
}

bool member_is_true(const json::Value& object, std::string_view name) {
  const json::Value* value = object.find(name);
  return value && *value == json::Value(true);
}

}  // namespace

Result<WebhookServer> read_webhook_config(std::string_view text, const ReadFile& read_file) {
  SHOAL_ASSIGN(const json::Value config, yaml::parse(text));
  const std::string current = text_in(&config, "current-context");
  const json::Value* context = named(config, "contexts", "context", current);
  const json::Value* cluster = named(config, "clusters", "cluster", text_in(context, "cluster"));
  if (!cluster) return Status(Code::invalid, "the current context names no cluster");
  const json::Value* user = named(config, "users", "user", text_in(context, "user"));
  WebhookServer server;
  server.url = text_in(cluster, "server");
  if (!server.url.starts_with("https://"))
    return Status(Code::invalid, "the server of the webhook must be an https URL");
  server.server_name = text_in(cluster, "tls-server-name");
  server.insecure = member_is_true(*cluster, "insecure-skip-tls-verify");
  SHOAL_ASSIGN(server.ca_pem, data_of(cluster, "certificate-authority", read_file));
  SHOAL_ASSIGN(server.certificate.certificate_pem, data_of(user, "client-certificate", read_file));
  SHOAL_ASSIGN(server.certificate.key_pem, data_of(user, "client-key", read_file));
  server.bearer_token = text_in(user, "token");
  return server;
}

}  // namespace shoal::api
