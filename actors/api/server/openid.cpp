#include "actors/api/server/unstored.hpp"

namespace shoal::api {
namespace {

// Each type of the header counts, whatever its parameters are.
bool accepts(std::string_view accept, std::string_view type) {
  while (!accept.empty()) {
    const size_t comma = accept.find(',');
    auto clause = accept.substr(0, comma);
    accept = comma == accept.npos ? std::string_view() : accept.substr(comma + 1);
    clause = clause.substr(0, clause.find(';'));
    const size_t begin = clause.find_first_not_of(' ');
    if (begin == clause.npos) continue;
    clause = clause.substr(begin, clause.find_last_not_of(' ') + 1 - begin);
    if (clause == "*/*" || clause == type) return true;
  }
  return false;
}

}  // namespace

std::optional<Answer> openid_document(const Tokens& tokens, std::string_view path,
                                      std::string_view accept) {
  const bool configuration = path == "/.well-known/openid-configuration";
  if (!configuration && path != "/openid/v1/jwks") return std::nullopt;
  const auto documents = tokens.documents();
  const auto& document = configuration ? documents.configuration : documents.key_set;
  if (document.empty()) return std::nullopt;
  const std::string type = configuration ? "application/json" : "application/jwk-set+json";
  if (!accept.empty() && !accepts(accept, type))
    return status_answer(
        {Code::not_acceptable, "406: Not Acceptable\n\nAvailable representations: " + type,
         StatusDetails{}},
        {});
  Answer answer;
  answer.content_type = type;
  answer.cache_control = "public, max-age=3600";
  answer.body = document;
  return answer;
}

}  // namespace shoal::api
