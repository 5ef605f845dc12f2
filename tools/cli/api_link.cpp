#include "tools/cli/cluster_access.hpp"

#include "actors/cluster/admin/requests.hpp"
#include "schema/base/json/parse.hpp"
#include "tools/machines/local/api.hpp"

namespace shoal::cli {
namespace {

constexpr Duration api_open_timeout = std::chrono::seconds(10);

http::ClientRequest admin_request(std::string_view name, Bytes payload, Duration timeout) {
  http::ClientRequest request;
  request.method = "POST";
  request.target = std::string(cluster::admin_path) + std::string(name);
  request.headers.add("content-type", "application/octet-stream");
  request.body = std::move(payload);
  request.timeout = timeout;
  return request;
}

// Turns a Status of Kubernetes back into the error that the node has reported.
Result<Bytes> payload_of(Result<http::Response> response) {
  if (!response.ok())
    return Status(Code::unavailable, "cannot reach the cluster: " + response.status().message());
  if (response->status == 200) return std::move(response->body);
  const auto body = json::parse(response->body.view());
  const json::Value* reason = body.ok() ? body->find("reason") : nullptr;
  const json::Value* message = body.ok() ? body->find("message") : nullptr;
  for (auto code = Code::bad_request; reason && message && code <= Code::timeout;
       code = static_cast<Code>(static_cast<int>(code) + 1))
    if (code_mapping(code).reason == reason->text_or_empty())
      return Status(code, std::string(message->text_or_empty()));
  return Status(Code::unavailable,
                local::failure_of({response->status, std::string(response->body.view())}));
}

class ApiLink final : public link::ClientLink {
 public:
  explicit ApiLink(const local::Access& access) : client_(local::client_options(access)) {}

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
    client_.send(admin_request(name, std::move(payload), deadline),
                 [done = std::move(done)](Result<http::Response> response) {
                   done(payload_of(std::move(response)));
                 });
  }

 private:
  http::Client client_;
  std::string cluster_;
};

}  // namespace

Result<std::unique_ptr<link::ClientLink>> open_api_link(const local::Access& access) {
  auto link = std::make_unique<ApiLink>(access);
  SHOAL_TRY(link->open());
  return std::unique_ptr<link::ClientLink>(std::move(link));
}

}  // namespace shoal::cli
