// The bytes that a node gets from pods, name servers, container runtimes and webhooks.

#include "actors/api/streams/link_rewriter.hpp"
#include "actors/api/writes/webhook/review.hpp"
#include "actors/controllers/autoscaler/adapter_metrics.hpp"
#include "actors/routing/http_route.hpp"
#include "cluster-tests/fuzz/parser.hpp"
#include "node/network/dns/forwarding.hpp"
#include "node/network/dns/records/records.hpp"
#include "node/runtime/cri/messages/responses.hpp"
#include "node/runtime/log_format.hpp"
#include "node/runtime/shim/protocol/protocol.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/text.hpp"
#include "schema/codec/oci/digest.hpp"
#include "schema/codec/oci/loadable.hpp"
#include "schema/codec/oci/name.hpp"
#include "schema/codec/protobuf/protobuf.hpp"
#include "schema/model/walk/arbitrary.hpp"

namespace shoal::fuzz {
namespace {

// Has a headless Service `a` with more records than a datagram holds, and an alias `b` for it.
const dns::Zone& example_zone() {
  static const auto zone = [] {
    const dns::Domains domains{"cluster.local"};
    auto made = std::make_unique<dns::Zone>(1, domains);
    core::Service service;
    service.metadata.name = service.metadata.namespace_ = "a";
    network::Slice slice{{{"http", "tcp", 80}}};
    for (uint32_t ip = 1; ip < 40; ++ip) slice.endpoints.push_back({ip, true});
    const network::IndexedService headless{std::make_shared<core::Service>(service), {{"", slice}}};
    made->replace("a/a", dns::records_of(headless, domains));
    service.metadata.name = "b";
    service.spec.type = "ExternalName";
    service.spec.externalName = "a.a.svc.cluster.local";
    const network::IndexedService alias{std::make_shared<core::Service>(service)};
    made->replace("a/b", dns::records_of(alias, domains));
    return made;
  }();
  return *zone;
}

std::string dns_response(const dns::Query& query) {
  const auto found = query.error == dns::Rcode::ok ? example_zone().resolve(query.name, query.type)
                                                   : dns::Resolution{{query.error}};
  return dns::print_response(query, found.value_or(dns::Resolution()).answer, query.udp_bytes_max);
}

bool read_dns_query(std::string_view message) {
  const auto query = dns::parse_query(message);
  if (!query) return false;
  const std::string response = dns_response(*query);
  require(response.size() <= query->udp_bytes_max, "a response fits into the client's buffer");
  require(!dns::parse_query(response), "two servers cannot answer each other forever");
  require(response.starts_with(message.substr(0, 2)) &&
              response.substr(12).starts_with(query->question),
          "a response belongs to its query");
  return query->error == dns::Rcode::ok;
}

Texts dns_query_seeds() {
  Texts seeds = {dns::print_query("b.a.svc.cluster.local", dns::Type::a),
                 dns::print_query("_http._tcp.a.a.svc.cluster.local", dns::Type::srv),
                 dns::print_query("1.0.0.0.in-addr.arpa", dns::Type::ptr),
                 dns::print_query("1-2-3-4.a.pod.cluster.local", dns::Type::any)};
  auto with_edns = *dns::parse_query(seeds.front());
  with_edns.edns = true;
  seeds.push_back(dns::print_response(with_edns, {}, 512));
  seeds.back()[2] = 0;  // turns it into a query
  return seeds;
}

bool read_dns_response(std::string_view response) {
  const auto query = *dns::parse_query(dns::print_query("b.a.svc.cluster.local", dns::Type::a));
  const std::string relayed = dns::relay_response(query, response, 512);
  require(relayed.size() <= 512, "a relayed response fits into the client's buffer");
  require(relayed.empty() || !dns::relay_response(query, relayed, 512).empty(),
          "a relayed response is well formed");
  dns::code_of(response);
  for (const std::string& address : dns::addresses_in(response, dns::Type::aaaa))
    require(address.size() == 16, "an IPv6 address has 16 bytes");
  const auto addresses = dns::addresses_in(response, dns::Type::a);
  for (const std::string& address : addresses)
    require(address.size() == 4, "an address has 4 bytes");
  return !addresses.empty();
}

Texts dns_response_seeds() {
  Texts seeds = dns_query_seeds();
  for (std::string& seed : seeds) seed = dns_response(*dns::parse_query(seed));
  return seeds;
}

bool read_resolver_file(std::string_view text) {
  return !dns::name_servers_in(std::string(text)).empty();
}

bool read_container_output(std::string_view output) {
  runtime::LogSplitter splitter(runtime::LogStream::out);
  std::string file, restored;
  for (const std::string_view piece : pieces_of(output)) splitter.feed(piece, {}, file);
  splitter.finish({}, file);
  for (std::string_view rest = file; !rest.empty();) {
    const auto entry = runtime::parse_log_entry(take_until(rest, '\n'));
    require(entry && entry->stream == runtime::LogStream::out, "output cannot forge a log entry");
    restored.append(entry->content).append(entry->partial ? "" : "\n");
  }
  require(restored == output || restored == std::string(output) + "\n", "a log keeps all output");
  return !file.empty();
}

bool read_log_file(std::string_view file) {
  require(runtime::end_of_log(file).size() <= runtime::log_end_bytes_max,
          "a termination message is within its limit");
  return runtime::parse_log_entry(take_until(file, '\n')).has_value();
}

template <class Value>
bool read_shim_payload(std::string_view bytes) {
  Value value, again;
  if (!shim::decode(bytes, value)) return false;
  const std::string encoded = shim::encode(value);
  require(shim::decode(encoded, again) && shim::encode(again) == encoded,
          "a message can be encoded and decoded again");
  return true;
}

bool read_shim_message(std::string_view bytes) {
  shim::FrameReader reader;
  std::string frames, message;
  for (const std::string_view piece : pieces_of(bytes))
    for (reader.feed(piece); reader.next(message);) frames += shim::frame_of(message);
  require(bytes.starts_with(frames), "frames contain exactly the bytes of the stream");
  if (runtime::SandboxStatus status; shim::decode(bytes, status))
    shim::is_plausible(status, status.uid);
  return read_shim_payload<shim::Request>(bytes) + read_shim_payload<shim::Response>(bytes) +
         read_shim_payload<runtime::SandboxSpec>(bytes) +
         read_shim_payload<runtime::SandboxStatus>(bytes) +
         read_shim_payload<runtime::ContainerStatus>(bytes);
}

Texts shim_seeds() {
  runtime::SandboxSpec sandbox;
  sandbox.uid = "u";
  sandbox.labels = {{"a", "b"}};
  runtime::ContainerSpec container;
  container.command = {"sh"};
  container.env = {{"A", "b"}};
  container.mounts = {{"/h", "/c", true}};
  runtime::SandboxStatus status;
  status.containers.resize(2);
  return {shim::encode(sandbox), shim::encode(status), shim::frame_of(shim::encode(status)),
          shim::encode(shim::Request{1, shim::Start{shim::spec_version, container}}),
          shim::encode(shim::Response{.id = 1, .content = status})};
}

template <class Response, auto... reads>
bool read_cri_response(std::string_view bytes) {
  const auto response = protobuf::parse<Response>(bytes);
  if (response.ok()) (reads(*response), ...);
  return response.ok();
}

template <class Response, auto... reads>
Parser cri_parser(std::string_view name) {
  const auto seeds = [] {
    Texts texts(4);
    for (size_t i = 0; i < texts.size(); ++i) {
      const schema::Box box = schema::Arbitrary(i).box(Response::descriptor());
      protobuf::print_message(box.type(), box.get(), texts[i]);
    }
    return texts;
  };
  return {name, read_cri_response<Response, reads...>, seeds};
}

void read_runtime_settings(const runtime::cri::v1::StatusResponse& status) {
  runtime::cri::read_cgroup_driver(status, "");
  runtime::cri::read_protections(status, "", {true, true});
}

bool read_webhook_answer(std::string_view body) {
  webhook::Hook hook;
  hook.review = "v1";
  return webhook::read_admission_response(body, hook, {.id = "1"}, true).ok();
}

bool read_adapter_metrics(std::string_view body) {
  const auto readings = controllers::read_adapter_response(body);
  return readings.ok() && controllers::usage_in(*readings, "a");
}

bool read_proxied_page(std::string_view html) {
  return streams::LinkRewriter{"/proxy", {"a:80"}}.rewrite_page(html) != html;
}

bool read_image_name(std::string_view text) {
  const auto name = oci::parse_name(text);
  if (!name.ok()) return false;
  const auto again = oci::parse_name(name->text());
  require(again.ok() && again->text() == name->text(), "a printed name reads as the same one");
  return true;
}

// The input is the configuration of an image without layers.
bool read_image_config(std::string_view config) {
  const oci::Blob blob{oci::digest_of(config), config.size()};
  const std::string manifest =
      R"({"config":{"digest":")" + blob.digest + R"(","size":)" + std::to_string(blob.size) + "}}";
  const auto variants =
      oci::variants_of({oci::digest_of(manifest), manifest.size()}, [&](const oci::Blob& wanted) {
        return Result<std::string>(wanted == blob ? std::string(config) : manifest);
      });
  return variants.ok() && !oci::private_image("a", "b", variants->front(), {}).empty();
}

// The first line is the target of a request, and the rest is the spec of an HTTPRoute.
bool read_route(std::string_view text) {
  const std::string_view target = take_until(text, '\n');
  const auto is_target = [](std::string_view candidate) {
    return candidate.starts_with('/') && candidate.find_first_of(" \r\n") == candidate.npos;
  };
  if (!is_target(target)) return false;
  const objects::View view(store::Snapshot(), std::make_shared<objects::Cache>());
  routing::Patterns patterns;
  const auto route = routing::read_http_route(view, json::parse_or_null(text), "a", patterns);
  const routing::Request request{.host = "a", .target = target, .method = "GET"};
  bool matched = false;
  for (const routing::Rule& rule : route.rules)
    for (const routing::Match& match : rule.matches) {
      matched |= match.accepts(request, routing::decoded_path(target));
      for (const char c : match.pattern.pcre)
        require(c > ' ' && c <= '~' && c != '\'' && c != '"' && c != '#',
                "an expression for the proxy has no special characters");
    }
  return matched;
}

const std::string webhook_answer =
    R"({"apiVersion":"admission.k8s.io/v1","kind":"AdmissionReview","response":{"uid":"1",)"
    R"("allowed":true,"patchType":"JSONPatch","patch":"W10=","warnings":["a"],)"
    R"("auditAnnotations":{"a":"b"},"status":{"code":403}}})";
const std::string adapter_answer =
    R"({"items":[{"describedObject":{"name":"b"},"value":"1k"},{"metadata":{"name":"a"},)"
    R"("window":"30s","containers":[{"name":"c","usage":{"cpu":"1m","memory":"1Mi"}}]}]})";
const std::string route_seed =
    "/a%20/c?d\n"
    R"({"rules":[{"matches":[{"path":{"value":"/a%20"}},)"
    R"({"path":{"type":"RegularExpression","value":"/a.*"},"headers":[{"name":"a","value":"b"}]}],)"
    R"("backendRefs":[{"name":"a","port":80,"weight":1}],"timeouts":{"request":"1s"},)"
    R"("filters":[{"type":"URLRewrite","urlRewrite":{"path":)"
    R"({"type":"ReplacePrefixMatch","replacePrefixMatch":"/b"}}}]}]})";

}  // namespace

Parsers node_parsers() {
  using namespace runtime::cri;
  return {
      {"dns/query", read_dns_query, dns_query_seeds},
      {"dns/response", read_dns_response, dns_response_seeds},
      {"dns/resolv-conf", read_resolver_file, written({"# a\nnameserver 10.0.0.1;b\nsearch c\n"})},
      {"node/container-output", read_container_output, written({"a\n\nb\r\nc"})},
      {"node/log-file", read_log_file,
       written({"2026-11-23T18:40:00.123456789Z stdout P a\n"
                "2026-11-23T18:40:01.5+01:00 stderr F b\n"})},
      {"node/runtime/shim", read_shim_message, shim_seeds},
      cri_parser<v1::SandboxList, read_sandboxes>("node/cri-sandboxes"),
      cri_parser<v1::ContainerList, read_containers, read_used_images>("node/cri-containers"),
      cri_parser<v1::ContainerStatusResponse, read_container>("node/cri-container"),
      cri_parser<v1::StatsList, read_stats>("node/cri-stats"),
      cri_parser<v1::ImageListResponse, read_images>("node/cri-images"),
      cri_parser<v1::StatusResponse, read_features, read_problem, read_runtime_settings>(
          "node/cri-status"),
      {"node/image-name", read_image_name, written({"r.example:5000/a_b/c:1.0"})},
      {"node/image-config", read_image_config,
       written({R"({"os":"linux","config":{"Cmd":["a"]},"rootfs":{"diff_ids":[]}})"})},
      {"node/webhook", read_webhook_answer, written({webhook_answer})},
      {"node/metrics-adapter", read_adapter_metrics, written({adapter_answer})},
      {"node/proxied-page", read_proxied_page,
       written({"<!-- a --><A href='/a' src=http://a:80/b><script>'<a href=/c>'</script>"})},
      {"node/route", read_route, written({route_seed})}};
}

}  // namespace shoal::fuzz
