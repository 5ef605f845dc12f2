#include "node/api/administration.hpp"

#include "actors/api/access/authorization/authorizer.hpp"
#include "actors/api/access/request/errors.hpp"
#include "actors/api/server/answer.hpp"
#include "actors/cluster/admin/requests.hpp"

namespace shoal::api {
namespace {

Reply<Bytes> payload_to(std::shared_ptr<http::Exchange> exchange) {
  return Reply<Bytes>([exchange](Result<Bytes> payload) {
    if (!payload.ok()) return respond(*exchange, status_answer(payload.status(), {}));
    Answer answer;
    answer.content_type = "application/octet-stream";
    answer.body = payload->view();
    respond(*exchange, std::move(answer));
  });
}

class AdminApi final : public Extensions {
 public:
  AdminApi(std::shared_ptr<Extensions> others, cluster::Cluster& cluster, std::string cluster_id,
           std::function<objects::View()> view)
      : others_(std::move(others)),
        cluster_(cluster),
        cluster_id_(std::move(cluster_id)),
        view_(std::move(view)) {}

  bool serve(const Call& call, const std::shared_ptr<http::Exchange>& exchange) override {
    if (!call.target.path.starts_with(cluster::admin_path)) return others_->serve(call, exchange);
    answer(call, payload_to(exchange));
    return true;
  }
  void add_to_document(const Call& call, Answer& answer) const override {
    others_->add_to_document(call, answer);
  }

 private:
  void answer(const Call& call, const Reply<Bytes>& reply) {
    // The permission for the URL is not enough: roles for monitoring often allow all URLs.
    if (auto allowed = check_administrator(view_(), call.caller); !allowed.ok())
      return reply.answer(allowed);
    if (call.method != "POST") return reply.answer(method_not_allowed());
    const std::string name = call.target.path.substr(cluster::admin_path.size());
    if (name == cluster::cluster_id_request) return reply.answer(Bytes::copy(cluster_id_));
    cluster_.administer(call.caller.user, name, call.body, reply);
  }

  std::shared_ptr<Extensions> others_;
  cluster::Cluster& cluster_;
  std::string cluster_id_;
  std::function<objects::View()> view_;
};

}  // namespace

std::shared_ptr<Extensions> with_admin_api(std::shared_ptr<Extensions> others,
                                           cluster::Cluster& cluster, const node::State& state) {
  return std::make_shared<AdminApi>(std::move(others), cluster, state.identity().secrets.cluster,
                                    [&state] { return state.view(); });
}

}  // namespace shoal::api
