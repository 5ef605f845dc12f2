// `shoal backup`, with its verbs `now` and `configure`.

#include <fmt/format.h>

#include <thread>

#include "schema/base/base64.hpp"
#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/base/random.hpp"
#include "schema/base/text.hpp"
#include "schema/base/time.hpp"
#include "tools/cli/backup_commands.hpp"

namespace shoal::cli {
namespace {

constexpr Duration backup_poll_every = std::chrono::milliseconds(200);
constexpr Duration first_report_wait = std::chrono::seconds(15);
constexpr Duration backup_progress_after = std::chrono::seconds(3);

// A connection breaks when the API address moves. `request` must be idempotent.
template <class Request>
auto with_reconnects(const Request& request) {
  auto result = request();
  for (int left = 2; left > 0 && shoal::detail::status_of(result).code() == Code::unavailable;
       --left) {
    std::this_thread::sleep_for(backup_poll_every);
    result = request();
  }
  return result;
}

Option backup_timeout_option() {
  return {"timeout", "DURATION", "how long to wait for the backup", "10m"};
}

Result<std::vector<std::string>> nodes_that_back_up(ApiSession& session) {
  SHOAL_ASSIGN(const auto body, session.send("GET", "/apis/shoal.dev/v1alpha1/peers"));
  std::vector<std::string> names;
  const json::Value peers = json::parse_or_null(body);
  for (const auto& peer : json::list_at(peers, "items")) {
    const json::Value& status = json::at(peer, "status");
    const bool is_witness = json::text_at(status, "address").empty();
    if (json::text_at(status, "health") == "Healthy" && json::text_at(status, "role") != "Worker" &&
        !is_witness)
      names.push_back(json::text_at(json::at(peer, "metadata"), "name"));
  }
  std::ranges::sort(names);
  return names;
}

// A later request replaces this one, and also satisfies it. A node that never reports runs an older
// version, or only the API.
Result<backup::Progress> backup_progress(ApiSession& session, Duration waited) {
  SHOAL_ASSIGN(auto nodes, nodes_that_back_up(session));
  SHOAL_ASSIGN(const auto overview, backup_overview(session));
  if (waited > first_report_wait)
    std::erase_if(nodes, [&](const std::string& node) { return !overview.reports.contains(node); });
  return backup::progress_of(overview, overview.request, nodes);
}

Status run_backup_now(const Arguments& arguments) {
  if (!arguments.words().empty()) return {Code::bad_request, "now takes no words"};
  SHOAL_ASSIGN(const int64_t timeout_s, arguments.seconds("timeout"));
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  SHOAL_ASSIGN(const auto done, back_up_and_wait(session, timeout_s));
  const int64_t now_s = unix_seconds(system_clock().wall());
  if (arguments.json())
    print(json::print(json::Members{
              {"backups", backup::backups_json(done.saved, now_s)},
              {"uploaded", done.uploaded ? json::Value(done.uploaded->name()) : json::Value()}}) +
          "\n");
  else
    print(backup::backups_table(done.saved, now_s) +
          (done.uploaded ? "Uploaded " + done.uploaded->name() + "\n" : ""));
  return {};
}

Status change_backup_settings(const Arguments& arguments, backup::Entries& entries) {
  for (const char* name : {"interval", "keep", "keep-daily"})
    if (arguments.has(name)) entries[name] = arguments.get(name);
  if (arguments.get("interval").ends_with('d')) {
    SHOAL_ASSIGN(const int64_t seconds, arguments.seconds("interval"));
    entries["interval"] = fmt::format("{}h", seconds / 3600);
  }
  if (arguments.get("s3-url") == "off") {
    for (const auto& [name, value] : backup::Entries(entries))
      if (name.starts_with("s3-")) entries.erase(name);
    return {};
  }
  if (arguments.has("s3-url")) entries["s3-url"] = arguments.get("s3-url");
  return read_s3_options(arguments, entries);
}

// Writes only the entries that have changed, so that two commands do not undo each other.
Status store_backup_settings(ApiSession& session, const backup::Entries& before,
                             const backup::Entries& after) {
  json::Value data = json::Value::object();
  for (const auto& [name, value] : before)
    if (!after.contains(name)) data.set(name, {});
  for (const auto& [name, value] : after)
    if (!before.contains(name) || *before.get(name) != value) data.set(name, encode_base64(value));
  json::Value secret = json::Members{{"data", std::move(data)}};
  const auto patched =
      session.send("PATCH", backup::secret_path(backup::settings_secret), json::print(secret));
  if (patched.status().code() != Code::not_found) return patched.status();
  secret.set("metadata", json::Members{{"name", backup::settings_secret}});
  return session.send("POST", backup::secret_path(), json::print(secret)).status();
}

Status run_backup_configure(const Arguments& arguments) {
  if (!arguments.words().empty()) return {Code::bad_request, "configure takes only options"};
  SHOAL_ASSIGN(const int64_t timeout_s, arguments.seconds("timeout"));
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  SHOAL_ASSIGN(const auto before, backup::read_secret(getter_of(session), backup::settings_secret));
  backup::Entries after = before;
  SHOAL_TRY(change_backup_settings(arguments, after));
  const auto settings = backup::parse_settings(after);
  if (!settings.ok()) return {Code::bad_request, settings.status().message()};
  if (after != before)
    SHOAL_TRY(with_reconnects([&] { return store_backup_settings(session, before, after); }));
  print(arguments.json() ? json::print(backup::settings_json(*settings)) + "\n"
                         : backup::settings_text(*settings));
  const bool names_bucket = std::ranges::any_of(after, [&](const auto& entry) {
    return entry.first.starts_with("s3-") && arguments.has(entry.first);
  });
  if (!names_bucket || arguments.has("no-wait")) return {};
  say("the settings are saved; testing the bucket with a backup");
  SHOAL_ASSIGN(const auto done, back_up_and_wait(session, timeout_s));
  if (done.uploaded) say("uploaded " + settings->bucket->url() + done.uploaded->name());
  return {};
}

Command backup_now_verb() {
  return {"backup now",
          "[--timeout DURATION] [-o json]",
          "Makes a backup on each node now, and waits for it",
          "Each healthy node with a replica saves a backup and restores it on trial. One of them\n"
          "uploads it, if the cluster has a bucket. The exit code is 1 if no node has succeeded,\n"
          "or if the bucket has not got the backup. To get a backup onto this machine, use\n"
          "`shoal snapshot save`. For the data of volumes, use `shoal volume backup`.\n",
          with_cluster_options({backup_timeout_option()}),
          run_backup_now};
}

Command backup_configure_verb() {
  return {
      "backup configure",
      "[--interval DURATION] [--keep N] [--keep-daily N] [--s3-url URL] [-o json]",
      "Shows or changes the schedule, the retention and the bucket",
      "Settings that you do not name stay as they are. By default, each node makes a backup\n"
      "every hour, and keeps the newest 24 and the last one of each of 7 days. The bucket has\n"
      "the same retention. It must exist. It also gets the volumes; see `shoal volume`.\n\n"
      "With --s3-url, the command stores $AWS_ACCESS_KEY_ID and $AWS_SECRET_ACCESS_KEY in the\n"
      "cluster, and waits until a node has uploaded a backup. If that fails, the settings stay\n"
      "and the exit code is 1.\n\n"
      "  shoal backup configure --interval 15m --keep 96\n"
      "  shoal backup configure --s3-url s3://backups/prod --s3-endpoint https://s3.example.com\n"
      "  shoal backup configure --s3-url off\n",
      with_cluster_options(with_s3_options({
          {"interval", "DURATION", "the time between two backups of a node, or \"off\""},
          {"keep", "N", "keep this many of the newest backups"},
          {"keep-daily", "N", "also keep the last backup of each of this many days"},
          {"s3-url", "URL", "upload backups to s3://BUCKET[/FOLDER], or \"off\""},
          {"no-wait", "", "do not test the bucket"},
          backup_timeout_option(),
      })),
      run_backup_configure};
}

}  // namespace

Result<backup::Progress> back_up_and_wait(ApiSession& session, int64_t timeout_s) {
  const MonoTime began = system_clock().mono();
  SHOAL_TRY(request_backups(session));
  for (std::string said;; std::this_thread::sleep_for(backup_poll_every)) {
    const Duration waited = system_clock().mono() - began;
    const auto progress = backup_progress(session, waited);
    if (progress.ok() && progress->waiting_for.empty()) {
      for (const auto& problem : progress->problems) say("warning: " + problem);
      SHOAL_TRY(progress->result);
      return progress;
    }
    if (!progress.ok() && progress.status().code() != Code::unavailable) return progress;
    const std::string state =
        progress.ok() ? "waiting for " + progress->waiting_for : progress.status().message();
    if (waited > std::chrono::seconds(timeout_s))
      return Status(Code::timeout,
                    "the time is over (" + state +
                        "); the nodes continue, and `shoal status` shows the result");
    if (waited > backup_progress_after && said != state) {
      said = state;
      say(state);
    }
  }
}

backup::GetObject getter_of(ApiSession& session) {
  return [&session](const std::string& target) {
    return with_reconnects([&] { return session.send("GET", target); });
  };
}

Result<backup::Overview> backup_overview(ApiSession& session, bool stale) {
  const int64_t now_s = unix_seconds(system_clock().wall());
  const auto get = [&](const std::string& target) { return session.send("GET", target); };
  return backup::read_overview(get, now_s, stale);
}

// The patch creates the ConfigMap if no node has reported yet.
Status request_backups(ApiSession& session) {
  const std::string body = fmt::format(
      R"({{"apiVersion":"v1","kind":"ConfigMap","metadata":{{"name":"{}"}},"data":{{"{}":"{}"}}}})",
      backup::status_config_map, backup::request_entry, to_hex(entropy()));
  return with_reconnects(
      [&] { return session.apply(backup::status_path(), body, "shoal-backup").status(); });
}

Command backup_command() {
  return {.name = "backup",
          .usage = "(list | now | configure | key | restore) ...",
          .summary = "Shows, configures and restores the scheduled backups",
          .help =
              "Backups are on by default. Each node with a replica keeps its own in the folder\n"
              "`backups` of its data directory. To survive the loss of all machines, add a\n"
              "bucket with `configure`, and keep the recovery key elsewhere.\n",
          .verbs = [] {
            return std::vector{backup_list_verb(), backup_now_verb(), backup_configure_verb(),
                               backup_key_verb(), backup_restore_verb()};
          }};
}

}  // namespace shoal::cli
