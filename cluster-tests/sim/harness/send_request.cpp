#include "cluster-tests/sim/harness/send_request.hpp"

namespace shoal::sim {
namespace {

constexpr Duration way_back_max = 200us;
constexpr Duration send_again_after = 500ms;

struct Request {
  std::function<void(const http::Response&)> then;
  SimNode* node = nullptr;
  uint64_t gone = 0;

  void end(const http::Response& response) {
    if (!then) return;
    if (gone) node->forget_gone(gone);
    std::exchange(then, nullptr)(response);
  }
};

}  // namespace

void send_request(SimCluster& cluster, SimNode& node, http::Request request,
                  std::function<void(const http::Response&)> then) {
  const http::Response nothing{no_answer, {}, {}};
  auto sent = std::make_shared<Request>(Request{std::move(then), &node});
  sent->gone = node.when_gone([sent, nothing] {
    sent->gone = 0;
    sent->end(nothing);
  });
  cluster.loop().after(request_timeout, [sent, nothing] { sent->end(nothing); });
  SimExchange::Client client;
  client.answered = [&cluster, sent](const http::Response& response) {
    const Duration way(static_cast<int64_t>(cluster.random().below(way_back_max.count()) + 1));
    cluster.loop().after(way, [sent, response] { sent->end(response); });
  };
  node.api().handle(std::move(request), std::make_shared<SimExchange>(std::move(client)));
}

void send_until_done(SimCluster& cluster, const http::Request& request) {
  auto again = [&cluster, request](const http::Response& response) {
    if (response.status == 200 || response.status == 201 || response.status == 409) return;
    cluster.loop().after(send_again_after,
                         [&cluster, request] { send_until_done(cluster, request); });
  };
  SimNode* node = any_node(cluster, cluster.random());
  node ? send_request(cluster, *node, request, again) : again({no_answer, {}, {}});
}

SimNode* any_node(SimCluster& cluster, Random& random) {
  size_t place = random.below(cluster.size());
  for (size_t i = 0; i < cluster.size(); ++i, ++place)
    if (auto& node = cluster.node(place % cluster.size()); node.serves()) return &node;
  return nullptr;
}

}  // namespace shoal::sim
