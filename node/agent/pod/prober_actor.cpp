#include "node/agent/pod/prober_actor.hpp"

#include "actors/net/http/probe/probe.hpp"
#include "actors/net/http/uri.hpp"
#include "schema/base/text.hpp"

namespace shoal::agent {
namespace {

http::HttpProbe http_probe(const NetworkCheck& check, Duration timeout) {
  http::HttpProbe ask;
  ask.host = check.host;
  ask.port = check.port;
  ask.tls = check.tls;
  ask.path = check.path;
  ask.timeout = timeout;
  ask.any_status = check.of_hook;
  for (const auto& [name, value] : check.headers) ask.headers.add(to_lower(name), value);
  // Servers and filters of access logs recognize probes by the user agent.
  const http::Headers defaults{
      {"user-agent", "kube-probe/1.37"}, {"accept", "*/*"}, {"connection", "close"}};
  for (const auto& [name, value] : defaults.fields()) {
    if (!ask.headers.has(name)) ask.headers.add(name, value);
    if (ask.headers.find(name).empty()) ask.headers.remove(name);
  }
  return ask;
}

Task<Status> send_request(std::shared_ptr<IoLoop> loop, const NetworkCheck& check,
                          Duration timeout) {
  if (check.protocol == NetworkCheck::Protocol::tcp)
    return http::probe_tcp(loop, check.host, check.port, timeout);
  if (check.protocol == NetworkCheck::Protocol::grpc)
    return http::probe_grpc(loop, check.host, check.port, check.service, timeout);
  return http::probe_http(loop, http_probe(check, timeout));
}

Task<Result<CheckOutcome>> run_check(std::shared_ptr<IoLoop> loop, NetworkCheck check,
                                     Duration timeout) {
  const MonoTime deadline = loop->now() + timeout;
  Status status(Code::invalid, "the probe names no port of the container");
  if (check.port != 0) status = co_await send_request(loop, check, timeout);
  // Old versions of Kubernetes ignored the scheme of a hook, and pods still rely on that.
  const bool without_tls = check.of_hook && http::answered_without_tls(status);
  if (without_tls) {
    http::HttpProbe plain = http_probe(check, deadline - loop->now());
    plain.tls = false;
    plain.headers.remove("authorization");
    status = co_await http::probe_http(loop, plain);
  }
  const CheckOutcome outcome{status.ok(), status.message(), without_tls};
  co_return outcome;
}

}  // namespace

Status ProberActor::start() {
  loop_->run_in_thread("shoal-probes");
  return {};
}

void ProberActor::on(const RunNetworkCheck& m) {
  PodChecks& pod = pods_.try_emplace(m.pod, loop_).first->second;
  TaskLimiter& limiter = m.check.of_hook ? pod.hooks : pod.probes;
  pod.tasks.start(limiter.run({}, run_check(loop_, m.check, m.timeout)),
                  [reply = m.reply](Result<CheckOutcome> outcome) { reply.answer(outcome); });
}

void ProberActor::on(const EndNetworkChecks& m) {
  pods_.erase(m.pod);
}

}  // namespace shoal::agent
