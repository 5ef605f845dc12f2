#include "actors/api/rest/warnings.hpp"

#include "schema/kinds/custom/custom_kind.hpp"

namespace shoal::api {

void add_kind_warnings(const Call& call, Answer& answer) {
  if (!call.kind) return;
  const auto* custom = custom::as_custom(*call.kind);
  if (custom && !custom->deprecation.empty())
    answer.warnings.insert(answer.warnings.begin(), custom->deprecation);
  if (call.kind->group.empty() && call.kind->plural == "componentstatuses")
    answer.warnings.push_back("v1 ComponentStatus is deprecated in v1.19+");
  if (!call.kind->group.empty() || call.kind->plural != "endpoints") return;
  constexpr int unsupported_media_type = 415;  // Kubernetes refuses such a patch before it warns
  if (answer.status == unsupported_media_type && call.method == "PATCH") return;
  answer.warnings.insert(
      answer.warnings.begin(),
      "v1 Endpoints is deprecated in v1.33+; use discovery.k8s.io/v1 EndpointSlice");
}

Status strict_error(const std::vector<std::string>& warnings) {
  std::string all;
  for (const auto& warning : warnings) all += (all.empty() ? "" : ", ") + warning;
  return {Code::bad_request, "strict decoding error: " + all};
}

Answer error_with_warnings(const Call& call, const Status& error) {
  Answer answer = status_answer(error, call.response_format);
  add_kind_warnings(call, answer);
  return answer;
}

}  // namespace shoal::api
