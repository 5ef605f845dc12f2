#include "actors/cluster/admin/requests.hpp"

namespace shoal::cluster {

std::string request_name(const AdminMail& request) {
  std::string name;
  for (const char c : mail::member_name(request)) {
    if (c >= 'A' && c <= 'Z')
      name += {'-', static_cast<char>(c - 'A' + 'a')};
    else
      name += c;
  }
  return name;
}

void send_request(link::ClientLink& link, const AdminMail& request, Duration deadline) {
  RemoteMessage message = to_remote(request);
  link.request(request_name(request), std::move(message.bytes), deadline,
               [reply = message.reply](Result<Bytes> answer) { reply.answer(std::move(answer)); });
}

}  // namespace shoal::cluster
