#include "actors/api/access/auth/caller.hpp"

#include <algorithm>

#include "actors/api/access/auth/external_tokens.hpp"
#include "actors/api/access/request/errors.hpp"

namespace shoal::api {

std::string_view bearer_token(std::string_view header) {
  constexpr std::string_view scheme = "bearer";
  const size_t begin = header.find_first_not_of(' ');
  if (begin == header.npos) return {};
  header.remove_prefix(begin);
  const bool bearer = header.size() > scheme.size() && header[scheme.size()] == ' ' &&
                      std::equal(scheme.begin(), scheme.end(), header.begin(),
                                 [](char a, char b) { return a == (b | 0x20); });
  if (!bearer) return {};
  header.remove_prefix(scheme.size() + 1);
  return header.substr(0, header.find(' '));
}

bool Caller::in_group(std::string_view group) const {
  return std::find(groups.begin(), groups.end(), group) != groups.end();
}

Authentication authenticate(const Credentials& credentials, const TokenCheck& check_token) {
  Authentication result;
  const auto token = bearer_token(credentials.authorization);
  if (!credentials.certificate_user.empty()) {
    result.caller = {credentials.certificate_user, "", credentials.certificate_groups};
  } else if (!token.empty()) {
    auto answer = check_token(token);
    if (answer.error == too_many_tokens) return {{Code::too_many_requests, answer.error}, {}};
    if (!answer.caller) return {unauthorized(), {}, answer.from_state};
    result.caller = std::move(*answer.caller);
  } else if (credentials.wrong_certificate) {
    return {unauthorized(), {}};
  } else {
    result.caller = {"system:anonymous", "", {std::string(group_unauthenticated)}};
    return result;
  }
  if (!result.caller.in_group(group_authenticated))
    result.caller.groups.emplace_back(group_authenticated);
  return result;
}

}  // namespace shoal::api
