// `shoal backup key` prints or replaces the recovery key of the scheduled backups.

#include <fmt/format.h>
#include <unistd.h>

#include <cstdio>

#include "actors/cluster/recovery/backup_keys.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/json/writer.hpp"
#include "tools/cli/backup_commands.hpp"
#include "tools/client/poll.hpp"

namespace shoal::cli {
namespace {

constexpr int exit_own_key = 3;
constexpr Duration recovery_key_wait = std::chrono::seconds(30);

Status patch_recovery_key(ApiSession& session, json::Members data) {
  return session
      .send("PATCH", backup::secret_path(backup::key_secret),
            json::print(json::Members{{"data", std::move(data)}}))
      .status();
}

// A new cluster creates its key within a second. The read of the Secret brings the node up to date.
Result<backup::Entries> await_recovery_key(ApiSession& session) {
  Result<backup::Entries> key = backup::Entries();
  const bool ended = client::poll_until(recovery_key_wait, 100ms, [&] {
    key = backup::read_secret(getter_of(session), backup::key_secret);
    return !key.ok() || !key->empty();
  });
  if (ended) return key;
  return Status(Code::unavailable, "no node has created a recovery key; see `shoal status`");
}

Status use_own_key(ApiSession& session, const Arguments& arguments) {
  SHOAL_ASSIGN(const auto key, cluster::read_public_recovery_key(arguments.get("use")));
  SHOAL_TRY(await_recovery_key(session));
  SHOAL_TRY(patch_recovery_key(session, {{backup::public_key_entry, encode_base64(key.to_pem())},
                                         {backup::sealed_key_entry, {}},
                                         {backup::key_saved_entry, {}}}));
  const std::string id = cluster::recovery_key_id(key);
  print(arguments.json() ? fmt::format("{{\"recovery_key\":\"{}\"}}\n", id)
                         : fmt::format("New backups are sealed for the recovery key {}. Older "
                                       "backups still need the old key.\n",
                                       id));
  return request_backups(session);
}

Status print_recovery_key(ApiSession& session, const Arguments& arguments, bool unsaved) {
  SHOAL_ASSIGN(const auto pem, session.send("POST", std::string(backup::recovery_key_path)));
  SHOAL_ASSIGN(const auto key, tls::PrivateKey::from_pem(pem));
  const std::string id = cluster::recovery_key_id(key.public_key());
  const json::Members result{{"recovery_key", id}, {"pem", pem}};
  print_secret(arguments.json() ? json::print(result) + "\n" : pem);
  if (std::fflush(stdout) != 0 || std::ferror(stdout))
    return {Code::internal, "the key could not be written; check the disk, and try again"};
  say(
      fmt::format("this is the recovery key {}. Keep it away from the cluster and the bucket: "
                  "whoever has it and a backup controls the cluster",
                  id));
  if (!unsaved) return {};
  return patch_recovery_key(session, {{backup::key_saved_entry, encode_base64(id)}});
}

Result<int> serve_key_command(const Arguments& arguments) {
  if (!arguments.words().empty() || (arguments.has("use") && arguments.has("new")))
    return Status(Code::bad_request, "key takes no words, and only one of --new and --use");
  SHOAL_ASSIGN(auto session, ApiSession::open(arguments));
  if (arguments.has("use")) {
    SHOAL_TRY(use_own_key(session, arguments));
    return 0;
  }
  if (arguments.has("new")) {
    const auto deleted = session.send("DELETE", backup::secret_path(backup::key_secret));
    if (deleted.status().code() != Code::not_found) SHOAL_TRY(deleted);
  }
  SHOAL_ASSIGN(const auto key, await_recovery_key(session));
  if (!key.contains(backup::sealed_key_entry)) {
    say("the cluster has only the public half of the key that you set with --use");
    return exit_own_key;
  }
  SHOAL_TRY(print_recovery_key(session, arguments, backup::key_is_unsaved(key)));
  if (!arguments.has("new")) return 0;
  say("older backups still need the old key. If a node was compromised, this locks it out only if "
      "you have removed it and run `shoal rotate all` before; otherwise do so, and repeat --new");
  SHOAL_TRY(request_backups(session));
  return 0;
}

Result<int> run_backup_key(const Arguments& arguments) {
  auto code = serve_key_command(arguments);
  if (code.ok() || code.status().code() == Code::bad_request) return code;
  say(code.status().message());
  return exit_failed;
}

}  // namespace

Command backup_key_verb() {
  return {
      .name = "backup key",
      .usage = "[--new | --use FILE] [-o json] > recovery.key",
      .summary = "Prints or replaces the recovery key, without which no backup can be restored",
      .help =
          "The recovery key opens the backups in a bucket, and the keys in every backup. The\n"
          "cluster creates this key itself. Keep a copy on another machine, such as in a\n"
          "password manager; `shoal status` warns until the key was printed once.\n\n"
          "After a leak of the key, pass --new. After the theft of a node, first remove it and\n"
          "run `shoal rotate all`. With --use, the cluster has no private half, and printing\n"
          "it fails with exit code 3.\n\n"
          "  shoal backup key > recovery.key\n"
          "  shoal snapshot new-key own.key && shoal backup key --use own.key.pub\n",
      .options =
          with_cluster_options({{"new", "", "let the cluster create another key, and print that"},
                                {"use", "FILE", "seal new backups for this public key"}}),
      .run_with_code = run_backup_key};
}

}  // namespace shoal::cli
