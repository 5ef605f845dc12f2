#include "tools/cli/cluster_access.hpp"

#include "actors/cluster/admin/requests.hpp"
#include "schema/base/json/parse.hpp"
#include "tools/client/api_client.hpp"

namespace shoal::cli {
namespace {

constexpr Duration api_open_timeout = std::chrono::seconds(10);

client::Request admin_request(std::string_view name, const Bytes& payload, Duration timeout) {
  return {.method = "POST",
          .target = std::string(cluster::admin_path) + std::string(name),
          .body = std::string(payload.view()),
          .content_type = "application/octet-stream",
          .timeout = timeout};
}

// Turns a Status of Kubernetes back into the error that the node has reported.
Result<Bytes> payload_of(const client::Reply& reply) {
  if (reply.ok()) return Bytes::copy(reply.body);
  if (reply.status == 0) return reply.result().status();
  const auto body = json::parse(reply.body);
  const json::Value* reason = body.ok() ? body->find("reason") : nullptr;
  const json::Value* message = body.ok() ? body->find("message") : nullptr;
  for (auto code = Code::bad_request; reason && message && code <= Code::timeout;
       code = static_cast<Code>(static_cast<int>(code) + 1))
    if (code_mapping(code).reason == reason->text_or_empty())
      return Status(code, std::string(message->text_or_empty()));
  return Status(Code::unavailable, reply.failure());
}

class ApiLink final : public link::ClientLink {
 public:
  explicit ApiLink(const client::Access& access) : client_(client::client_options(access)) {}

  Status open() {
    const auto id =
        payload_of(client_.send(admin_request(cluster::cluster_id_request, {}, api_open_timeout)));
    if (id.status().code() == Code::forbidden)
      return {Code::forbidden, "this command needs an administrator: " + id.status().message()};
    if (id.ok()) cluster_ = id->view();
    return id.status();
  }

  const std::string& cluster() const override { return cluster_; }

  void request(std::string_view name, Bytes payload, Duration deadline,
               std::function<void(Result<Bytes>)> done) override {
    client_.send(admin_request(name, payload, deadline),
                 [done = std::move(done)](const client::Reply& reply) { done(payload_of(reply)); });
  }

 private:
  client::ApiClient client_;
  std::string cluster_;
};

}  // namespace

Result<std::unique_ptr<link::ClientLink>> open_api_link(const client::Access& access) {
  auto link = std::make_unique<ApiLink>(access);
  SHOAL_TRY(link->open());
  return std::unique_ptr<link::ClientLink>(std::move(link));
}

}  // namespace shoal::cli
