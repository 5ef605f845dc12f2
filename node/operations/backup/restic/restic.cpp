#include "node/operations/backup/restic/restic.hpp"

#include <fmt/format.h>
#include <signal.h>
#include <sys/mman.h>
#include <sys/wait.h>

#include <deque>
#include <thread>

#include "node/base/spawn/spawn.hpp"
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

constexpr int sends_max = 4;  // of one request, with pauses of 1, 2 and 4 seconds
// Only the files of one volume can reach these limits, and only its job then fails.
constexpr int listing_pages_max = 1000;
constexpr size_t output_bytes_max = 64 << 20, quoted_error_bytes_max = 300;
constexpr int exit_no_program = 127;

}  // namespace

std::string content_of(const Fd& file) {
  return read_file("/proc/self/fd/" + std::to_string(file.get()), output_bytes_max);
}

// Passes the requests of restic from the server's thread to the main one. Other programs of the
// machine can reach the port too, but lack the password.
class Restic::Inbox final : public http::IdentifyingResponder {
 public:
  using Entry = std::pair<http::Request, std::shared_ptr<http::Exchange>>;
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

Result<Restic> Restic::open(const Order& order, AskNode ask) {
  Restic restic;
  restic.bucket_ = order.bucket;
  restic.ask_ = std::move(ask);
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
    SHOAL_ASSIGN(request.url,
                 ask_(json::Members{
                     {"ask", "url"}, {"method", request.method}, {"path", path}, {"page", page}}));
    auto answer = send_signed(bucket_, request);
    if (answer.status().code() != Code::unavailable || sends == sends_max) return answer;
    std::this_thread::sleep_for(std::chrono::seconds(1 << (sends - 1)));
  }
}

Result<json::Array> Restic::list(const std::string& folder) {
  json::Array files;
  Listing listing;
  for (int page = 0; page < listing_pages_max; ++page) {
    SHOAL_ASSIGN(const auto xml, send(folder, {"GET"}, listing.next.value_or("")));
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
  // The broker lets only one node write, so locks are not stored. Those of a killed job would
  // block the next one.
  if (path.empty() || path.starts_with("locks/")) return std::string("[]");
  if (request.method == "POST") return send(path, {.method = "PUT", .body = request.body.view()});
  if (request.method == "DELETE") return send(path, {"DELETE"});
  if (!path.ends_with('/'))
    return send(path, {.method = "GET", .range = request.headers.find("range")});
  SHOAL_ASSIGN(auto files, list(path));
  return json::print(std::move(files));
}

Status Restic::serve_next() {
  const auto next = inbox_->take(20ms);
  if (!next) return {};
  const auto& [request, exchange] = *next;
  const auto body = serve(request);
  if (body.ok())
    exchange->respond({request.headers.has("range") ? 206 : 200,
                       {{"content-type", "application/vnd.x.restic.rest.v2"}},
                       Bytes::copy(*body)});
  else if (body.status().code() == Code::not_found && request.method == "HEAD")
    exchange->respond({.status = 404});
  else
    return body.status();
  return {};
}

Result<ResticRun> Restic::attempt(const std::vector<std::string>& words, ResticStreams streams) {
  const Fd output(memfd_create("output", MFD_CLOEXEC)), errors(memfd_create("errors", MFD_CLOEXEC));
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
    if (lseek(errors.get(), 0, SEEK_CUR) >= off_t(output_bytes_max))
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
  return ResticRun{WEXITSTATUS(status), content_of(output), content_of(errors)};
}

Result<std::string> Restic::run(const std::vector<std::string>& words, ResticStreams streams) {
  SHOAL_ASSIGN(auto ended, attempt(words, streams));
  if (ended.exit_code != 0) return failure_of("restic " + words.front(), ended);
  return std::move(ended.output);
}

Result<bool> Restic::repository_exists() {
  const Status config = send("config", {"GET"}).status();
  if (config.code() != Code::not_found) SHOAL_TRY(config);
  return config.ok();
}

// restic refuses to continue if an interrupted attempt has left a key.
Status Restic::create_repository() {
  SHOAL_ASSIGN(const auto packs, list("data/"));
  if (!packs.empty()) return {Code::internal, "the repository is damaged: it has lost its config"};
  SHOAL_ASSIGN(const auto keys, list("keys/"));
  for (const auto& key : keys) SHOAL_TRY(send("keys/" + json::text_at(key, "name"), {"DELETE"}));
  // Any node may have to open the repository. restic before 0.14 knows only the first format.
  SHOAL_ASSIGN(const auto help, run({"init", "--help"}));
  if (help.find("--repository-version") == help.npos) return run({"init"}).status();
  return run({"init", "--repository-version=1"}).status();
}

Status failure_of(const std::string& command, const ResticRun& run) {
  std::string text(trim(run.errors).substr(0, quoted_error_bytes_max));
  std::erase_if(text, [](unsigned char c) { return c > '~'; });  // names of files need not be UTF-8
  if (text.find("unsupported repository version") != text.npos)
    text +=
        "; a newer restic has created this repository, so put restic 0.14 or later into "
        "/usr/local/bin on this node";
  return {Code::internal, command + " has failed: " + text};
}

}  // namespace shoal::backup
