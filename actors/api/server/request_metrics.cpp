#include "actors/api/server/request_metrics.hpp"

#include <atomic>

#include "actors/net/http/forwarding_exchange.hpp"

namespace shoal::api {
namespace {

constexpr double size_bytes[] = {1e3, 1e4, 1e5, 1e6, 1e7, 1e8, 1e9};
constexpr std::string_view component = "apiserver";

// Returns the verb as Kubernetes names it: the HTTP method, except for reads of collections.
std::string_view verb_label(const Call& call) {
  switch (call.target.verb) {
    case Verb::get:
      return "GET";
    case Verb::list:
      return "LIST";
    case Verb::watch:
      return "WATCH";
    case Verb::create:
      return "POST";
    case Verb::update:
      return "PUT";
    case Verb::patch:
      return "PATCH";
    case Verb::remove:
      return "DELETE";
    case Verb::remove_collection:
      return "DELETECOLLECTION";
    case Verb::other:
      break;
  }
  return "other";
}

std::string_view scope_of(const Call& call) {
  if (!call.kind) return "";
  if (!call.target.name.empty() || call.target.verb == Verb::create) return "resource";
  return call.target.namespace_.empty() ? "cluster" : "namespace";
}

bool runs_long(const Call& call) {
  return call.target.verb == Verb::watch || (call.subresource && call.subresource->name == "log") ||
         is_controller_session(call.target);
}

// Labels never contain text from the client, only verbs and names of served kinds. This limits
// their number.
struct Names {
  std::string_view verb, group, version, resource, subresource, scope;
  bool longrunning = false, writes = false, dry_run = false;
  schema::KindPtr kind;  // keeps the names of a custom kind valid after its definition has changed
};

Names names_of(const Call& call) {
  Names names;
  names.verb = verb_label(call);
  names.scope = scope_of(call);
  names.longrunning = runs_long(call);
  names.writes = call.method != "GET" && call.method != "HEAD";
  names.dry_run = query_value(call.query, "dryRun") == "All";
  if (!call.kind) return names;
  names.kind = call.kind;
  names.group = call.kind->group;
  names.version = call.kind->version;
  names.resource = call.kind->plural;
  if (call.subresource) names.subresource = call.subresource->name;
  return names;
}

metrics::Gauge& inflight(metrics::Registry& registry, std::string_view kind) {
  return registry
      .gauges("apiserver_current_inflight_requests", "Requests under way, by kind",
              {"request_kind"})
      .with({kind});
}

}  // namespace

// The metrics in the node's registry.
struct RequestMetrics::Series {
  Series(metrics::Registry& registry, const Clock& clock);
  const Clock& clock;
  metrics::Family<metrics::Counter>& requests;
  metrics::Family<metrics::Histogram>& seconds;
  metrics::Family<metrics::Histogram>& sli_seconds;
  metrics::Family<metrics::Gauge>& longrunning;
  metrics::Family<metrics::Histogram>& response_bytes;
  metrics::Family<metrics::Counter>& watch_events;
  metrics::Family<metrics::Histogram>& step_waits;
  metrics::Family<metrics::Histogram>& step_seconds;
  metrics::Gauge& reading;
  metrics::Gauge& writing;
};

class MeasuredExchange final : public http::ForwardingExchange {
 public:
  MeasuredExchange(std::shared_ptr<const RequestMetrics::Series> series, Names names,
                   std::shared_ptr<http::Exchange> under)
      : ForwardingExchange(std::move(under)),
        series_(std::move(series)),
        names_(names),
        began_(series_->clock.mono()) {
    gauge().add(1);
  }
  ~MeasuredExchange() override {
    end(status_ ? status_.load() : 500, written_);
  }  // 500: there was no answer

  void respond(http::Response response) override {
    end(response.status, response.body_size());
    ForwardingExchange::respond(std::move(response));
  }
  void start(int status, http::Headers headers) override {
    status_ = status;
    ForwardingExchange::start(status, std::move(headers));
  }
  bool write(Bytes chunk) override {
    const size_t size = chunk.size();
    const bool accepted = ForwardingExchange::write(std::move(chunk));
    if (accepted) written_ += size;
    return accepted;
  }
  void finish() override {
    end(status_, written_);
    ForwardingExchange::finish();
  }
  void abort() override {
    end(status_, 0);
    ForwardingExchange::abort();
  }

 private:
  metrics::Gauge& gauge() {
    if (!names_.longrunning) return names_.writes ? series_->writing : series_->reading;
    return series_->longrunning.with({names_.verb, names_.group, names_.version, names_.resource,
                                      names_.subresource, names_.scope, component});
  }

  void end(int status, size_t bytes) {
    if (ended_.exchange(true)) return;
    const auto& n = names_;
    auto code = std::to_string(status);
    gauge().add(-1);
    series_->requests
        .with({n.verb, n.dry_run ? "All" : "", n.group, n.version, n.resource, n.subresource,
               n.scope, component, code})
        .add();
    if (n.longrunning) return;
    const auto took = series_->clock.mono() - began_;
    series_->seconds
        .with({n.verb, n.dry_run ? "All" : "", n.group, n.version, n.resource, n.subresource,
               n.scope, component})
        .observe(took);
    if (n.resource.empty()) return;
    series_->sli_seconds
        .with({n.verb, n.group, n.version, n.resource, n.subresource, n.scope, component})
        .observe(took);
    if (n.writes) return;
    series_->response_bytes
        .with({n.verb, n.group, n.version, n.resource, n.subresource, n.scope, component})
        .observe(static_cast<double>(bytes));
  }

  const std::shared_ptr<const RequestMetrics::Series> series_;
  Names names_;
  MonoTime began_;
  std::atomic<int> status_{0};
  std::atomic<size_t> written_{0};
  std::atomic<bool> ended_{false};
};

RequestMetrics::Series::Series(metrics::Registry& registry, const Clock& of_node)
    : clock(of_node),
      requests(registry.counters("apiserver_request_total",
                                 "Answered requests, by verb, resource and status code",
                                 {"verb", "dry_run", "group", "version", "resource", "subresource",
                                  "scope", "component", "code"})),
      seconds(registry.histograms(
          "apiserver_request_duration_seconds", "Time from a request's arrival to its answer",
          {"verb", "dry_run", "group", "version", "resource", "subresource", "scope", "component"},
          metrics::request_seconds)),
      sli_seconds(registry.histograms(
          "apiserver_request_sli_duration_seconds",
          "Time to answer a request for a resource, for service level objectives",
          {"verb", "group", "version", "resource", "subresource", "scope", "component"},
          metrics::request_seconds)),
      longrunning(registry.gauges(
          "apiserver_longrunning_requests", "Watches and other long requests under way",
          {"verb", "group", "version", "resource", "subresource", "scope", "component"})),
      response_bytes(registry.histograms(
          "apiserver_response_sizes", "Bytes of the answers to reads",
          {"verb", "group", "version", "resource", "subresource", "scope", "component"},
          size_bytes)),
      watch_events(registry.counters("apiserver_watch_events_total",
                                     "Events sent to clients that watch",
                                     {"group", "version", "resource"})),
      step_waits(
          registry.histograms("shoal_request_queue_duration_seconds",
                              "Time that the work of a request waited in the queue of its user",
                              {"size"}, metrics::queue_seconds)),
      step_seconds(registry.histograms("shoal_request_step_duration_seconds",
                                       "Time that steps of requests took", {"size"},
                                       metrics::queue_seconds)),
      reading(inflight(registry, "readOnly")),
      writing(inflight(registry, "mutating")) {}

RequestMetrics::RequestMetrics(metrics::Registry& registry, const Clock& clock)
    : series_(std::make_shared<const Series>(registry, clock)) {}

RequestMetrics::Steps RequestMetrics::steps(bool of_long_requests) {
  const std::string_view size = of_long_requests ? "long" : "short";
  return {series_->step_waits.with({size}), series_->step_seconds.with({size})};
}

metrics::Counter& RequestMetrics::watch_events(const Call& call) {
  auto names = names_of(call);
  return series_->watch_events.with({names.group, names.version, names.resource});
}

std::shared_ptr<http::Exchange> RequestMetrics::measured(const Call& call,
                                                         std::shared_ptr<http::Exchange> under) {
  return std::make_shared<MeasuredExchange>(series_, names_of(call), std::move(under));
}

void measure_encodings(metrics::Registry& registry,
                       std::shared_ptr<const EncodingCache> encodings) {
  registry.gauge_read("shoal_list_cache_bytes", "Size of the cache of encoded objects for lists",
                      [encodings] { return static_cast<double>(encodings->counters().bytes); });
  registry.counter_read("shoal_list_cache_found_total",
                        "Listed objects whose encoding was found in the cache",
                        [encodings] { return static_cast<double>(encodings->counters().found); });
  registry.counter_read("shoal_list_cache_missed_total",
                        "Listed objects whose encoding was not in the cache",
                        [encodings] { return static_cast<double>(encodings->counters().missed); });
}

}  // namespace shoal::api
