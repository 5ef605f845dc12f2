// Runs restic, and passes its requests on to the bucket.

#include "node/operations/backup/restic/restic.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include <deque>
#include <thread>

#include "node/base/spawn/spawn.hpp"
#include "schema/base/backoff.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/files.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/mutex.hpp"
#include "schema/base/random.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"

namespace shoal::backup {
namespace {

constexpr int sends_max = 4;  // of one request
constexpr Duration resend_pause_min = 1s;
constexpr Duration resend_pause_max = 4s;
// While restic sends no request, the job checks this often whether it has ended.
constexpr Duration request_patience = 20ms;
// Only the files of one volume can reach these limits, and only its job then fails.
constexpr int listing_pages_max = 1000;
constexpr size_t output_bytes_max = 64 << 20;
constexpr int exit_no_program = 127;

}  // namespace

std::string content_of(const Fd& file) {
  return read_file("/proc/self/fd/" + std::to_string(file.get()), output_bytes_max);
}

// Passes the requests of restic from the server's thread to the main one. Other programs of the
// machine can reach the port too, but lack the password.
class Restic::Inbox final : public http::IdentifyingResponder {
 public:
  struct Entry {
    http::Request request;
    std::shared_ptr<http::Exchange> exchange;
  };
  const std::string login = "restic:" + to_hex(entropy()) + to_hex(entropy());

  void identify(const http::Request& head, Identified done) override {
    done(is_restic(head) ? "restic" : "");
  }
  void handle(http::Request&& request, std::shared_ptr<http::Exchange> exchange) override {
    if (!is_restic(request)) return exchange->respond({.status = 401});
    const Lock lock(mutex_);
    waiting_.emplace_back(std::move(request), std::move(exchange));
    arrived_.notify_one();
  }
  std::optional<Entry> take(Duration patience) {
    Lock lock(mutex_);
    if (!arrived_.wait_for(lock, patience, [this]() REQUIRES(mutex_) { return !waiting_.empty(); }))
      return std::nullopt;
    Entry first = std::move(waiting_.front());
    waiting_.pop_front();
    return first;
  }

 private:
  bool is_restic(const http::Request& request) const {
    return sha256(request.headers.find("authorization")) == sha256("Basic " + encode_base64(login));
  }

  Mutex mutex_;
  ConditionVariable arrived_;
  std::deque<Entry> waiting_
      GUARDED_BY(mutex_);  // only restic can fill it, with one entry for each connection
};

Result<Restic> Restic::open(const Order& order, SignRequest sign) {
  Restic restic;
  restic.bucket_ = bucket_of(order);
  restic.sign_ = std::move(sign);
  restic.inbox_ = std::make_shared<Inbox>();

  http::ServerOptions options{.plain = true};
  options.limits.body_bytes_max = signed_body_bytes_max;
  options.limits.connection_body_bytes_max = 2 * signed_body_bytes_max;
  options.limits.server_body_bytes_max = 8 * signed_body_bytes_max;
  SHOAL_ASSIGN(restic.server_, http::Server::start(options, restic.inbox_));

  const char* path = std::getenv("PATH");
  restic.environment_ = {fmt::format("RESTIC_REPOSITORY=rest:http://{}@127.0.0.1:{}/",
                                     restic.inbox_->login, restic.server_->port()),
                         "RESTIC_PASSWORD=" + order.password,
                         "RESTIC_CACHE_DIR=" + order.work + "/cache",
                         "TMPDIR=" + order.work,
                         "TZ=UTC",
                         fmt::format("PATH={}", path ? path : "/usr/bin")};
  return restic;
}

Result<std::string> Restic::send(const std::string& path, SignedRequest request,
                                 const std::string& page) {
  for (int sends = 1;; ++sends) {
    SHOAL_ASSIGN(request.url, sign_({.method = request.method, .path = path, .page = page}));
    auto answer = send_signed(bucket_, request);
    if (answer.status().code() != Code::unavailable || sends == sends_max) return answer;
    std::this_thread::sleep_for(exponential_backoff(resend_pause_min, resend_pause_max, sends));
  }
}

Result<json::Array> Restic::list(const std::string& folder) {
  json::Array files;
  Listing listing;
  for (int page = 0; page < listing_pages_max; ++page) {
    SHOAL_ASSIGN(const auto xml, send(folder, {.method = "GET"}, listing.next.value_or("")));
    SHOAL_ASSIGN(listing, parse_listing(bucket_, xml));
    for (const auto& [key, bytes] : listing.objects)
      files.push_back(
          json::Members{{"name", key.substr(key.rfind('/') + 1)}, {"size", int64_t(bytes)}});
    if (!listing.next) return files;
  }
  return Status(Code::too_large, "the repository has too many files");
}

Result<std::string> Restic::serve(const http::Request& request) {
  const std::string path = request.path.substr(1);
  switch (route_of(request.method, path)) {
    case Route::pretend:
      return std::string("[]");
    case Route::get:
      return send(path, {.method = "GET", .range = request.headers.find("range")});
    case Route::put:
      return send(path, {.method = "PUT", .body = request.body.view()});
    case Route::remove:
      SHOAL_CHECK(request.method == "DELETE", "the job deletes only what restic has asked for");
      return send(path, {.method = "DELETE"});
    case Route::list:
      break;
  }
  SHOAL_ASSIGN(auto files, list(path));
  return json::print(std::move(files));
}

// Waits briefly for one request of restic, and answers it. An error must end restic.
Status Restic::serve_next() {
  const auto next = inbox_->take(request_patience);
  if (!next) return {};
  const auto& [request, exchange] = *next;

  const auto body = serve(request);
  if (body.status().code() == Code::not_found && request.method == "HEAD") {
    exchange->respond({.status = 404});
    return {};
  }
  SHOAL_TRY(body);

  const int status = request.headers.has("range") ? 206 : 200;
  exchange->respond(
      {status, {{"content-type", "application/vnd.x.restic.rest.v2"}}, Bytes::copy(*body)});
  return {};
}

Result<ProgramRun> Restic::attempt(const std::vector<std::string>& words, ResticStreams streams) {
  const Fd output(memfd_create("output", MFD_CLOEXEC));
  const Fd errors(memfd_create("errors", MFD_CLOEXEC));
  // restic dies with this process. Requests are sent one at a time, so more connections would wait.
  node::Spawn spawn{.command = {"setpriv", "--pdeathsig=KILL", "restic", "--quiet",
                                "--option=rest.connections=2"},
                    .files = {streams.input.value_or(node::null_device),
                              streams.output.value_or(output.get()), errors.get()},
                    .environment = environment_};
  spawn.command.insert(spawn.command.end(), words.begin(), words.end());
  const auto pid = node::spawn_program(spawn);
  if (!pid.ok()) return Status(Code::internal, "cannot run setpriv: " + pid.status().message());

  int status = 0;
  while (waitpid(*pid, &status, WNOHANG) == 0) {
    Status served = serve_next();
    const off_t error_bytes = lseek(errors.get(), 0, SEEK_CUR);
    if (error_bytes >= off_t(output_bytes_max))
      served = {Code::too_large, "restic reports too many errors"};
    if (served.ok()) continue;

    kill(*pid, SIGKILL);
    waitpid(*pid, nullptr, 0);
    return served;
  }

  if (WIFSIGNALED(status))
    return Status(Code::internal, fmt::format("restic has died of signal {}", WTERMSIG(status)));
  if (WEXITSTATUS(status) == exit_no_program)
    return Status(Code::internal, "restic is not installed on the node; run `apt install restic`");
  return ProgramRun{
      .exit_code = WEXITSTATUS(status), .output = content_of(output), .errors = content_of(errors)};
}

Result<std::string> Restic::run(const std::vector<std::string>& words, ResticStreams streams) {
  SHOAL_ASSIGN(auto ended, attempt(words, streams));
  if (ended.exit_code != 0) return failure_of("restic " + words.front(), ended);
  return std::move(ended.output);
}

Result<bool> Restic::repository_exists() {
  const Status config = send("config", {.method = "GET"}).status();
  if (config.code() == Code::not_found) return false;
  SHOAL_TRY(config);
  return true;
}

Result<bool> Restic::create_repository() {
  RepositoryFiles files;
  SHOAL_ASSIGN(files.has_config, repository_exists());
  if (!files.has_config) {
    SHOAL_ASSIGN(const auto packs, list("data/"));
    files.has_packs = !packs.empty();
  }
  SHOAL_ASSIGN(const bool initializes, must_initialize(files));
  if (!initializes) return false;

  // restic refuses to continue if an interrupted attempt has left a key.
  SHOAL_ASSIGN(const auto keys, list("keys/"));
  SHOAL_CHECK(!files.has_config && !files.has_packs, "only the keys of no data are deleted");
  for (const auto& key : keys)
    SHOAL_TRY(send("keys/" + json::text_at(key, "name"), {.method = "DELETE"}));

  // Any node may have to open the repository. restic before 0.14 knows only the first format.
  SHOAL_ASSIGN(const auto help, run({"init", "--help"}));
  std::vector<std::string> words{"init"};
  if (help.find("--repository-version") != help.npos) words.push_back("--repository-version=1");
  SHOAL_TRY(run(words));
  return true;
}

}  // namespace shoal::backup
