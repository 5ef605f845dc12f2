#include "tools/operations/push/cluster_api.hpp"

#include <memory>

namespace shoal::push {

ClusterApi with_retries(ClusterApi api) {
  const auto retry = [api, answered = std::make_shared<bool>(false)](const auto& request) {
    constexpr Duration patience = 30s, gap = 250ms;
    for (std::optional<MonoTime> deadline;; api.pause(gap)) {
      ClusterApi::Answer answer = request();
      const Code code = answer.status().code();
      const bool passing = code == Code::unavailable || code == Code::too_many_requests;
      *answered |= code != Code::unavailable;
      if (!deadline) deadline = api.clock->mono() + patience;
      if (!passing || !*answered || api.clock->mono() >= *deadline) return answer;
    }
  };
  ClusterApi patient = api;
  patient.send = [=](const std::string& method, const std::string& url, const std::string& body) {
    return retry([&] { return api.send(method, url, body); });
  };
  patient.apply = [=](const std::string& path, const std::string& body, bool dry_run) {
    return retry([&] { return api.apply(path, body, dry_run); });
  };
  return patient;
}

}  // namespace shoal::push
