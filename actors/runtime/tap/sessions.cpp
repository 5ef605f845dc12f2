#include "actors/runtime/tap/sessions.hpp"

#include <algorithm>
#include <optional>

namespace shoal::tap {
namespace {

size_t size_of(const Message& message) {
  return sizeof message + message.actor.size() + message.type.size() + message.content.size();
}

// Ignores the case, and takes "do_write" for "DoWrite".
bool is_same_type(std::string_view a, std::string_view b) {
  const auto next = [](std::string_view& text) -> int {
    while (text.starts_with('_') || text.starts_with(' ')) text.remove_prefix(1);
    if (text.empty()) return -1;
    const unsigned char c = text.front();
    text.remove_prefix(1);
    return c >= 'A' && c <= 'Z' ? c - 'A' + 'a' : c;
  };
  for (int c = next(a); c == next(b); c = next(a))
    if (c < 0) return true;
  return false;
}

}  // namespace

bool Sessions::Session::is_for(const Poll& poll) const {
  return wanted.session == poll.session && wanted.user == poll.user && wanted.path == poll.path;
}

bool Sessions::Session::matches(std::string_view actor, std::string_view type) const {
  if (!actor.starts_with(wanted.path)) return false;
  actor.remove_prefix(wanted.path.size());
  if (!actor.empty() && !(wanted.recursive && actor.front() == '/')) return false;
  return wanted.types.empty() || std::ranges::any_of(wanted.types, [&](const auto& one) {
           return is_same_type(one, type);
         });
}

bool Sessions::Session::admit(MonoTime now) {
  return bytes < buffer_bytes_max && limiter.per_second(now, wanted.rate);
}

void Sessions::expire(MonoTime now) {
  std::erase_if(sessions_, [&](const Session& session) { return now - session.polled > lease; });
}

Result<Page> Sessions::poll(const Poll& poll, MonoTime now) {
  if (poll.rate < 1 || poll.rate > rate_max)
    return Status(Code::bad_request, "the rate must be between 1 and " + std::to_string(rate_max) +
                                         " messages per second");
  expire(now);
  Page page;
  const auto session =
      std::ranges::find_if(sessions_, [&](const Session& one) { return one.is_for(poll); });
  if (session == sessions_.end()) {
    if (poll.last) return page;
    if (sessions_.size() >= sessions_max)
      return Status(Code::too_many_requests, "the node runs " + std::to_string(sessions_max) +
                                                 " traces already; end one and try again");
    sessions_.push_back({poll, now});
    page.began = true;
    return page;
  }
  session->polled = now;
  auto& buffer = session->buffer;
  for (; !buffer.empty() && buffer.front().sequence <= poll.after; buffer.pop_front())
    session->bytes -= size_of(buffer.front());
  page.left_out = session->left_out;
  size_t bytes = 0;
  for (auto next = buffer.begin(); next != buffer.end() && bytes < page_bytes_max; ++next)
    bytes += size_of(page.messages.emplace_back(*next));
  if (poll.last) sessions_.erase(session);
  return page;
}

void Sessions::offer(std::string_view actor, std::string_view type, MonoTime now,
                     const std::function<Message()>& describe) {
  expire(now);
  std::optional<Message> message;
  for (Session& session : sessions_) {
    if (!session.matches(actor, type)) continue;
    if (!session.admit(now)) {
      ++session.left_out;
      continue;
    }
    if (!message) message = describe();
    message->sequence = ++session.kept;
    session.bytes += size_of(*message);
    session.buffer.push_back(*message);
  }
}

}  // namespace shoal::tap
