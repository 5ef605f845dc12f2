// `shoal volume`, with its verbs `list`, `backup` and `restore`.

#include <fmt/format.h>

#include <thread>

#include "schema/base/json/writer.hpp"
#include "schema/base/random.hpp"
#include "schema/base/text.hpp"
#include "schema/kinds/core/node.hpp"
#include "schema/kinds/images/image_constants.hpp"
#include "schema/kinds/storage/storage.hpp"
#include "tools/cli/backup_commands.hpp"
#include "tools/operations/backup/volume_overview.hpp"
#include "tools/operations/backup/volume_restore.hpp"

namespace shoal::cli {
namespace {

constexpr Duration volume_poll_every = 1s, volume_progress_every = 30s;
constexpr int restore_steps_max = 20;  // three, and repeats after conflicts

Option volume_timeout_option() {
  return {"timeout", "DURATION", "how long to wait; the nodes continue afterwards", "6h"};
}

json::Array json_texts(const std::vector<std::string>& texts) {
  return {texts.begin(), texts.end()};
}

// Returns "" if there is no word.
Result<std::string> claim_word(const Arguments& arguments) {
  const auto& words = arguments.words();
  if (words.empty()) return std::string();
  const auto parts = split_at(words[0], '/');
  if (words.size() == 1 && parts.size() == 2 && !parts[0].empty() && !parts[1].empty())
    return words[0];
  return Status(Code::bad_request, "name one claim as NAMESPACE/CLAIM, such as default/data");
}

Result<ApiSession> session_with_bucket(const Arguments& arguments) {
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  SHOAL_ASSIGN(const auto settings,
               backup::read_secret(getter_of(session), backup::settings_secret));
  if (settings.contains("s3-url")) return session;
  return Status(Code::not_found,
                "the backups of volumes need a bucket; see `shoal backup configure --help`");
}

// Calls `pending` with new views until it returns no names.
Status await_volumes(
    ApiSession& session, int64_t timeout_s,
    const std::function<Result<std::vector<std::string>>(const objects::View&)>& pending) {
  const MonoTime began = system_clock().mono();
  for (std::pair<std::string, int64_t> said;; std::this_thread::sleep_for(volume_poll_every)) {
    const auto view = read_volumes(session);
    const auto names = view.ok() ? pending(*view) : view.status();
    if (names.ok() ? names->empty() : names.status().code() != Code::unavailable)
      return names.status();
    std::string state = names.ok() ? "waiting for " + names->front() : names.status().message();
    if (names.ok() && names->size() > 1) state += fmt::format(" and {} more", names->size() - 1);
    const Duration waited = system_clock().mono() - began;
    if (waited > std::chrono::seconds(timeout_s))
      return {Code::timeout, "the time is over (" + state + "); the nodes continue"};
    const std::pair<std::string, int64_t> news(state, waited / volume_progress_every);
    if (said != news) {
      said = news;
      say(fmt::format("{} ({}s)", state, waited / 1s));
    }
  }
}

Status run_volume_list(const Arguments& arguments) {
  SHOAL_ASSIGN(const std::string claim, claim_word(arguments));
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  SHOAL_ASSIGN(const auto view, read_volumes(session));
  backup::VolumeSummary all = backup::list_snapshots(view, claim);
  if (claim.empty()) {
    SHOAL_ASSIGN(const auto overview, backup_overview(session));
    const auto deleted = std::exchange(all, backup::summarize_volumes(view, overview, true));
    all.json.set("deleted_claims", deleted.json);
    if (!deleted.text.empty()) all.text += "\n" + deleted.text;
  } else if (all.text.empty()) {
    return {Code::not_found, claim + " has no backup; see `shoal volume list`"};
  }
  if (all.text.empty()) say("no claim has a volume");
  print(arguments.json() ? json::print(all.json) + "\n" : all.text);
  return {};
}

Status run_volume_backup(const Arguments& arguments) {
  SHOAL_ASSIGN(const std::string claim, claim_word(arguments));
  SHOAL_ASSIGN(const int64_t timeout_s, arguments.seconds("timeout"));
  SHOAL_ASSIGN(auto session, session_with_bucket(arguments));
  const std::string request = fmt::format(R"({{"data":{{"request":"{}"}}}})", to_hex(entropy()));
  std::vector<std::string> asked;
  backup::VolumeProgress progress;
  const auto pending = [&](const objects::View& view) -> Result<std::vector<std::string>> {
    progress = backup::volume_progress(view, claim, asked);
    for (const auto& id : progress.to_ask) {
      const auto path = fmt::format("/api/v1/namespaces/{}/configmaps/{}{}",
                                    backup::objects_namespace, backup::repository_prefix, id);
      SHOAL_TRY(session.send("PATCH", path, request));
      asked.push_back(id);
    }
    return progress.waiting;
  };
  SHOAL_TRY(await_volumes(session, timeout_s, pending));
  for (const auto& problem : progress.problems) say("not saved: " + problem);
  for (const auto& name : progress.changed)
    say("warning: " + name + ": " + backup::changed_warning);
  if (!progress.saved.empty()) {
    say("backing up the cluster, which has the keys of these backups");
    SHOAL_TRY(back_up_and_wait(session, timeout_s));
  }
  if (arguments.json())
    print(json::print(json::Members{{"saved", json_texts(progress.saved)},
                                    {"changed_while_read", json_texts(progress.changed)},
                                    {"problems", json_texts(progress.problems)}}) +
          "\n");
  else
    for (const auto& name : progress.saved) print("Saved " + name + "\n");
  if (progress.problems.empty()) return {};
  return {Code::unavailable, "not everything was saved; the earlier backups stay"};
}

Result<backup::RestoreWish> restore_wish(const Arguments& arguments) {
  SHOAL_ASSIGN(const std::string claim, claim_word(arguments));
  backup::RestoreWish wish{.node = arguments.get("node"), .own_only = arguments.has("all")};
  const bool is_for_one = arguments.has("to") || arguments.has("class") || arguments.has("size");
  if (claim.empty() != wish.own_only || (wish.own_only && is_for_one))
    return Status(
        Code::bad_request,
        "name one claim as NAMESPACE/CLAIM, or pass --all without --to, --class and --size");
  wish.namespace_ = split_at(claim, '/').front();
  wish.claim = split_at(claim, '/').back();
  wish.target = arguments.has("to") ? arguments.get("to") : wish.claim;
  wish.storage_class = arguments.get("class");
  if (arguments.has("size")) {
    const auto size = api::Quantity::parse(arguments.get("size"));
    if (!size.ok() || size->sign() <= 0)
      return Status(Code::bad_request, "--size must be a size such as 10Gi");
    wish.size = *size;
  }
  if (!arguments.has("at")) return wish;
  const auto time = api::Time::parse(arguments.get("at"));
  wish.at_s = time.ok() ? time->unix_s() : 0;
  if (wish.at_s > 0) return wish;
  return Status(Code::bad_request, "--at must be a time such as 2026-01-02T03:04:05Z");
}

Status order_restore(ApiSession& session, backup::RestoreWish wish) {
  wish.unique = to_hex(entropy());
  for (int steps = 0; steps < restore_steps_max; ++steps) {
    SHOAL_ASSIGN(const auto view, read_volumes(session));
    SHOAL_ASSIGN(const auto step, backup::next_restore_step(view, wish));
    const Status sent = session.send(step.method, step.path, json::print(step.body)).status();
    if (sent.ok() ? step.is_last : sent.code() != Code::unavailable) return sent;
  }
  return {Code::unavailable, "its volume keeps changing; repeat the command"};
}

struct ClaimRestore {
  backup::RestoreWish wish;
  std::optional<backup::OrderResult> result = {};
  std::string name() const { return wish.namespace_ + "/" + wish.target; }
};

Result<std::vector<ClaimRestore>> wanted_restores(ApiSession& session, backup::RestoreWish wish) {
  if (!wish.own_only) return std::vector{ClaimRestore{wish}};
  SHOAL_ASSIGN(const auto view, read_volumes(session));
  std::vector<ClaimRestore> restores;
  for (const auto& each : backup::coverage_of_claims(view, "")) {
    wish.namespace_ = split_at(each.claim, '/').front();
    wish.claim = wish.target = split_at(each.claim, '/').back();
    if (each.excluded || (each.node.empty() && !each.current))
      say("skipping " + each.claim + ", which is excluded or neither local-path nor replicated");
    else
      restores.push_back({wish});
  }
  return restores;
}

Status show_restores(const Arguments& arguments, const std::vector<ClaimRestore>& restores) {
  Status status;
  json::Array all;
  for (const auto& each : restores) {
    const backup::OrderResult& result = *each.result;
    const bool restored = result.error.empty() && !result.snapshots.empty();
    const std::string time =
        restored ? api::Time::from_unix_s(result.snapshots[0]).to_string() : "";
    const char* outcome = restored ? "restored" : result.folder_exists ? "kept" : "failed";
    all.push_back(json::Members{{"claim", each.name()},
                                {"result", outcome},
                                {"backup", time},
                                {"bytes", result.bytes},
                                {"changed_while_read", result.changed},
                                {"reason", result.error}});
    if (!restored) say(fmt::format("{}: {}: {}", outcome, each.name(), result.error));
    if (result.changed) say("warning: " + each.name() + ": " + backup::changed_warning);
    if (restored && !arguments.json())
      print(fmt::format("Restored {} from the backup of {} ({} bytes)\n", each.name(), time,
                        result.bytes));
    if (result.folder_exists && !each.wish.own_only)
      status = {Code::conflict, "a restore never replaces data; pass --to with a new name"};
    if (!restored && !result.folder_exists)
      status = {Code::unavailable, "nothing was erased; remove the cause, and repeat the command"};
  }
  if (arguments.json()) print(json::print(std::move(all)) + "\n");
  return status;
}

Status run_volume_restore(const Arguments& arguments) {
  SHOAL_ASSIGN(const auto wish, restore_wish(arguments));
  SHOAL_ASSIGN(const int64_t timeout_s, arguments.seconds("timeout"));
  SHOAL_ASSIGN(auto session, session_with_bucket(arguments.without("at")));
  SHOAL_ASSIGN(auto restores, wanted_restores(session, wish));
  for (auto& each : restores) {
    if (const Status ordered = order_restore(session, each.wish); !ordered.ok())
      each.result = backup::OrderResult{ordered.message()};
    else
      say("restoring " + each.name() + "; its node continues if you press Ctrl-C");
  }
  const auto pending = [&](const objects::View& view) -> Result<std::vector<std::string>> {
    std::vector<std::string> names;
    for (auto& each : restores) {
      if (!each.result) each.result = backup::restore_result(view, each.wish);
      if (!each.result) names.push_back(each.name());
    }
    return names;
  };
  SHOAL_TRY(await_volumes(session, timeout_s, pending));
  return show_restores(arguments, restores);
}

Command volume_restore_verb() {
  return {
      "volume restore",
      "(NAMESPACE/CLAIM [--to NAME] [--class NAME] [--size SIZE] | --all) [OPTIONS]",
      "Fills a claim from a backup",
      "A claim that does not exist is created. One that exists is filled only if its data is\n"
      "lost: its node was removed, or its folder is missing. Nothing is erased, and pods wait\n"
      "until all files are there. You can interrupt and repeat the command. The exit code is 1\n"
      "if a claim was not restored, but --all just keeps the claims that have their data.\n\n"
      "  shoal volume restore shop/db      # it was deleted, or its node is gone\n"
      "  shoal volume restore shop/db --to db-old --at 2026-01-02T03:00:00Z\n"
      "  shoal volume restore shop/db --to db-new --class replicated --size 20Gi\n"
      "  shoal volume restore --all        # after `shoal backup restore` on new machines\n",
      with_cluster_options({{"to", "NAME", "fill this new claim, in the same namespace"},
                            {"class", "NAME", "give the new claim this storage class"},
                            {"size", "SIZE", "give the new claim this size, such as 10Gi"},
                            {"all", "", "restore every claim whose data is lost"},
                            {"at", "TIME", "use the last backup up to this time, not the newest"},
                            {"node", "NAME", "put new volumes on this node"},
                            volume_timeout_option()}),
      run_volume_restore};
}

std::vector<Command> volume_verbs() {
  return {{"volume list", "[NAMESPACE/CLAIM] [-o json]", "Shows the backups of claims",
           "Shows each claim with its last good backup, its size and its running job, and the\n"
           "deleted claims that have backups. For one claim, shows the times that\n"
           "`shoal volume restore --at` can choose, the newest backup last.\n",
           with_cluster_options({}), run_volume_list},
          {"volume backup", "[NAMESPACE/CLAIM] [-o json]",
           "Saves claims and pushed images now, and waits for it",
           "Saves one claim, or all claims and the pushed images. Then backs up the cluster, so\n"
           "that the bucket and the recovery key suffice for a restore. The exit code is 1 unless\n"
           "everything was saved and checked.\n",
           with_cluster_options({volume_timeout_option()}), run_volume_backup},
          volume_restore_verb()};
}

}  // namespace

Result<objects::View> read_volumes(ApiSession& session, bool stale) {
  using objects::View;
  const GetBody get = [&](const std::string& target) {
    const bool is_first = target.find("&continue=") == target.npos;
    return session.send("GET", stale && is_first ? target + "&resourceVersion=0" : target);
  };
  const GetBody get_repositories = [&](const std::string& target) {
    return get(target + "&labelSelector=" + backup::repository_label);
  };
  advice::ObjectCopies copies;
  SHOAL_TRY(copy_objects(get_repositories, View::kind_of<core::ConfigMap>(),
                         backup::objects_namespace, copies));
  SHOAL_TRY(copy_objects(get, View::kind_of<core::PersistentVolumeClaim>(), "", copies));
  SHOAL_TRY(copy_objects(get, View::kind_of<core::PersistentVolume>(), "", copies));
  SHOAL_TRY(copy_objects(get, View::kind_of<images::PushedImage>(), "", copies));
  for (const auto* kind :
       {&View::kind_of<replicated::ReplicatedVolume>(), &View::kind_of<replicated::StoragePool>()})
    if (const Status copied = copy_objects(get, *kind, "", copies);
        copied.code() != Code::not_found)
      SHOAL_TRY(copied);  // older versions lack these kinds
  if (stale) return copies.view();
  SHOAL_TRY(copy_objects(get, View::kind_of<storage::StorageClass>(), "", copies));
  SHOAL_TRY(copy_objects(get, View::kind_of<core::Node>(), "", copies));
  return copies.view();
}

Command volume_command() {
  return {.name = "volume",
          .usage = "(list | backup | restore) ...",
          .summary = "Shows, makes and restores the backups of volumes",
          .help =
              "Once `shoal backup configure` has added a bucket, restic saves each local-path or\n"
              "replicated claim and the pushed images, with the cluster's schedule and retention.\n"
              "Two annotations change that:\n\n"
              "  shoal.dev/backup: \"false\"        on a claim: excludes it\n"
              "  shoal.dev/backup-command: TEXT   on a pod: runs in it first, such as a dump\n",
          .verbs = volume_verbs};
}

}  // namespace shoal::cli
