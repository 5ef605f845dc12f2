#include "node/identity/kubelet_port/caller_checks.hpp"

#include "actors/api/access/auth/caller.hpp"
#include "actors/api/access/request/errors.hpp"
#include "schema/base/sha256.hpp"

namespace shoal::identity {
namespace {

constexpr Duration caller_check_deadline = 15s;

std::string hash_of_question(const CheckCaller& question) {
  std::string text;
  for (const std::string* part :
       {&question.certificate_user, &question.authorization, &question.method, &question.path})
    text += sha256_hex(*part);
  for (const std::string& group : question.certificate_groups) text += sha256_hex(group);
  return sha256_hex(text);
}

Result<Done> answer_for_caller(const Result<Done>& checked) {
  const Code code = checked.status().code();
  if (code != Code::unavailable && code != Code::timeout) return checked;
  return Status(Code::unavailable,
                "no replica has checked the caller of this worker: " + checked.status().message());
}

}  // namespace

void CallerChecks::check(const api::Credentials& credentials, const std::string& method,
                         const std::string& path, const Reply<Done>& reply) {
  if (credentials.certificate_user.empty() && api::bearer_token(credentials.authorization).empty())
    return reply.answer(api::unauthorized());
  CheckCaller question{credentials.certificate_user, credentials.certificate_groups,
                       credentials.authorization, method, path};
  const std::string key = hash_of_question(question);
  const MonoTime now = clock_.mono();
  Lock lock(mutex_);
  const auto known = valid_until_.find(key);
  const bool allowed = known != valid_until_.end() && now < known->second;
  const bool asks = !allowed && open_ < caller_checks_max;
  open_ += asks;
  lock.unlock();
  if (allowed) return reply.answer(Done{});
  if (!asks)
    return reply.answer(
        Status(Code::too_many_requests, "this worker checks too many callers; try again"));
  question.reply =
      Reply<Done>([self = shared_from_this(), key, now, reply](const Result<Done>& checked) {
        self->finish(key, now, checked.ok());
        reply.answer(answer_for_caller(checked));
      });
  ask_(question, caller_check_deadline);
}

void CallerChecks::finish(const std::string& key, MonoTime asked, bool allowed) {
  const Lock lock(mutex_);
  --open_;
  if (!allowed) return;
  std::erase_if(valid_until_, [&](const auto& entry) { return entry.second <= asked; });
  if (valid_until_.size() < permissions_max) valid_until_[key] = asked + permission_life;
}

}  // namespace shoal::identity
