#pragma once
// Sends the requests of the shoal command (schema/messages/admin.capnp). Administrators can also
// send them through the API, as POST to admin_path + request_name(). The bodies of request and
// response are the encoded message and its answer.

#include <future>
#include <string_view>

#include "actors/cluster/admin/admin.capnp.hpp"
#include "actors/net/link/client_link.hpp"
#include "schema/actor/remote.hpp"

namespace shoal::cluster {

inline constexpr std::string_view admin_path = "/shoal/admin/";
// Asks for the id of the cluster. It is not an AdminMail, because a link learns the id in its
// handshake.
inline constexpr std::string_view cluster_id_request = "cluster-id";

// The name for the audit log, such as kill-process for the message killProcess.
std::string request_name(const AdminMail& request);

// The request's reply gets the answer, on the thread of the link.
void send_request(link::ClientLink& link, const AdminMail& request, Duration deadline);

// Sends a request and waits for the answer.
template <class Request>
[[nodiscard]] Result<AnswerTo<Request>> ask_node(link::ClientLink& link, Request request,
                                                 Duration deadline) {
  using Value = AnswerTo<Request>;
  auto answer = std::make_shared<std::promise<Result<Value>>>();
  request.reply = Reply<Value>([answer](Result<Value> got) { answer->set_value(std::move(got)); });
  send_request(link, std::move(request), deadline);
  return answer->get_future().get();
}

}  // namespace shoal::cluster
