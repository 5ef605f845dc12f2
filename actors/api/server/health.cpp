#include "actors/api/server/health.hpp"

#include <algorithm>
#include <memory>

#include "schema/base/mutex.hpp"

namespace shoal::api {
namespace {

Answer plain(int status, std::string body) {
  Answer answer;
  answer.status = status;
  answer.content_type = "text/plain; charset=utf-8";
  answer.headers.emplace_back("x-content-type-options", "nosniff");
  answer.body = std::move(body);
  return answer;
}

// The state of one request: the requested checks and the results so far.
struct HealthRequest {
  struct Line {
    std::string name;
    bool excluded = false;
    Status status;
  };
  std::string endpoint;
  std::string warning;
  bool verbose = false;
  bool alone = false;  // the path names a single check
  std::function<void(Answer)> done;
  Mutex mutex;
  std::vector<Line> lines GUARDED_BY(mutex);
  size_t unanswered GUARDED_BY(mutex) = 0;

  int failure_code() const { return endpoint == "readyz" ? 503 : 500; }
  Answer answer() const REQUIRES(mutex);
  void take(size_t line, Status status);
};

Answer HealthRequest::answer() const {
  std::string text;
  bool failed = false;
  for (const auto& [name, excluded, status] : lines) {
    failed |= !status.ok();
    if (!status.ok() && alone)
      return plain(failure_code(), "internal server error: " + status.message() + "\n");
    text += status.ok() ? "[+]" : "[-]";
    text += name + (excluded ? " excluded: ok" : status.ok() ? " ok" : " failed: ");
    text += status.message() + "\n";
  }
  text += warning;
  if (failed) return plain(failure_code(), text + endpoint + " check failed\n");
  return plain(200, verbose && !alone ? text + endpoint + " check passed\n" : "ok");
}

void HealthRequest::take(size_t line, Status status) {
  Lock lock(mutex);
  lines[line].status = std::move(status);
  if (--unanswered > 0) return;
  Answer whole = answer();
  lock.unlock();
  done(std::move(whole));
}

std::vector<std::string_view> excluded_by(const Query& query) {
  std::vector<std::string_view> names;
  for (const auto& [key, value] : query)
    if (key == "exclude") names.push_back(value);
  return names;
}

// Returns a warning about excluded names that match no check.
std::string warning_of(const std::vector<std::string_view>& excluded,
                       const std::vector<HealthCheck>& asked) {
  std::string unknown;
  for (auto name : excluded) {
    bool known = name == "ping" || std::any_of(asked.begin(), asked.end(), [&](const auto& check) {
                   return check.name == name;
                 });
    if (!known) unknown += (unknown.empty() ? "\"" : ",\"") + std::string(name) + "\"";
  }
  if (unknown.empty()) return "";
  return "warn: some health checks cannot be excluded: no matches for " + unknown + "\n";
}

// Tools ask for the checks of etcd by name. They get the check of the store that replaces it.
std::string_view own_name(std::string_view check, std::string_view endpoint) {
  if (check != "etcd" && (check != "etcd-readiness" || endpoint != "readyz")) return check;
  return endpoint == "livez" ? "raft" : "replica";
}

}  // namespace

void answer_health(const std::vector<HealthCheck>& checks, std::string_view path,
                   const Query& query, std::function<void(Answer)> done) {
  path.remove_prefix(std::min<size_t>(1, path.size()));
  auto slash = path.find('/');
  auto request = std::make_shared<HealthRequest>();
  request->endpoint = path.substr(0, slash);
  auto alone = slash == std::string_view::npos ? std::string_view() : path.substr(slash + 1);
  alone = own_name(alone, request->endpoint);
  request->alone = !alone.empty();
  request->verbose = query_has(query, "verbose");
  request->done = std::move(done);
  std::vector<HealthCheck> asked{{"ping", [](Reply<Done> reply) { reply.answer(Done{}); }}};
  for (const auto& check : checks)
    if (!check.ready_only || request->endpoint != "livez") asked.push_back(check);
  if (request->alone) std::erase_if(asked, [&](const auto& check) { return check.name != alone; });
  if (asked.empty()) return request->done(plain(404, "404 page not found\n"));
  auto excluded = request->alone ? std::vector<std::string_view>() : excluded_by(query);
  request->warning = request->alone ? "" : warning_of(excluded, asked);
  std::vector<HealthRequest::Line> lines;
  for (const auto& check : asked) {
    bool out = std::find(excluded.begin(), excluded.end(), check.name) != excluded.end();
    lines.push_back({check.name, out, {}});
  }
  // All lines must exist before the first check answers.
  Lock lock(request->mutex);
  request->lines = lines;
  request->unanswered = asked.size();
  lock.unlock();
  for (size_t i = 0; i < asked.size(); ++i) {
    if (lines[i].excluded)
      request->take(i, {});
    else
      asked[i].ask(Reply<Done>([request, i](Result<Done> r) { request->take(i, r.status()); }));
  }
}

}  // namespace shoal::api
