// `shoal snapshot` saves the replicated state to a file, or restores it.

#include <fmt/format.h>

#include "actors/cluster/recovery/recovery.hpp"
#include "schema/vocab/random.hpp"
#include "schema/vocab/time.hpp"
#include "storage/archive/archive.hpp"
#include "tools/cli/cluster_access.hpp"
#include "tools/cli/command.hpp"
#include "tools/local_cluster/record.hpp"

namespace shoal::cli {
namespace {

std::string summary_text(const archive::Summary& of) {
  return fmt::format(
      "cluster      {}\n"
      "epoch        {}\n"
      "index        {}\n"
      "revision     {}\n"
      "objects      {} ({} versions)\n"
      "records      {}\n"
      "bytes        {}\n"
      "state hash   {:016x}\n",
      of.head.cluster, of.cluster_epoch.value, of.head.state.applied.value, of.revision.value,
      of.objects, of.versions, of.records, of.bytes, of.state_hash);
}

std::string summary_json(const archive::Summary& of) {
  return fmt::format(
      R"({{"cluster":{},"epoch":{},"index":{},"revision":{},"objects":{},"versions":{},)"
      R"("records":{},"bytes":{},"state_hash":"{:016x}"}})",
      local::json_quoted(of.head.cluster), of.cluster_epoch.value, of.head.state.applied.value,
      of.revision.value, of.objects, of.versions, of.records, of.bytes, of.state_hash);
}

void show(const Arguments& arguments, const archive::Summary& summary) {
  print(arguments.json() ? summary_json(summary) + "\n" : summary_text(summary));
}

Status run_restore(const Arguments& arguments, const std::string& file) {
  const auto data_dir = arguments.get("data-dir");
  SHOAL_ASSIGN(auto restored, cluster::restore_snapshot(file, data_dir, MemberId{entropy()},
                                                        system_clock().wall()));
  show(arguments, restored.from);
  if (!arguments.json())
    print(
        fmt::format("Restored into {} as epoch {}. Start shoald there with --init; all other nodes "
                    "must rejoin.\n",
                    data_dir, restored.begun.epoch.value));
  return {};
}

// Checks the command's arguments.
Status check_words(const Arguments& arguments) {
  const auto& words = arguments.words();
  if (words.size() != 2) return {Code::bad_request, "specify save, verify or restore, and a file"};
  if (words[0] == "verify" || words[0] == "save") return {};
  if (words[0] != "restore")
    return {Code::bad_request, fmt::format("'{}' is not save, verify or restore", words[0])};
  if (!arguments.has("data-dir")) return {Code::bad_request, words[0] + " takes --data-dir DIR"};
  return {};
}

Result<archive::Summary> run_save(const Arguments& arguments, const std::string& file) {
  const auto now = system_clock().wall();
  if (is_stopped_node(arguments))
    return cluster::save_snapshot(arguments.get("data-dir"), now, file);
  SHOAL_ASSIGN(auto link, link_to_node(arguments));
  return cluster::save_live_snapshot(*link, now, file);
}

Status act(const Arguments& arguments) {
  const auto& words = arguments.words();
  if (words[0] == "restore") return run_restore(arguments, words[1]);
  auto summary = words[0] == "verify" ? archive::verify(words[1]) : run_save(arguments, words[1]);
  if (!summary.ok()) return summary.status();
  show(arguments, *summary);
  return {};
}

Status run_snapshot(const Arguments& arguments) {
  SHOAL_TRY(check_words(arguments));
  auto status = act(arguments);
  // bad_request means invalid usage here, but a damaged file is a different error.
  if (status.code() == Code::bad_request) return {Code::invalid, status.message()};
  return status;
}

}  // namespace

Command snapshot_command() {
  return {
      "snapshot",
      "(save | verify | restore) FILE [--data-dir DIR] [-o json]",
      "Saves, verifies or restores a backup of the replicated state",
      "save writes the state of a node to a file while the node keeps running. If the node\n"
      "in --data-dir is stopped, it reads its committed state. The file contains Secrets, so\n"
      "only its owner can read it.\n\n"
      "verify reads the whole file, and reports its contents or the position of any damage.\n\n"
      "restore fills a data directory that has no log and no state. The node becomes the only\n"
      "voter of a new cluster epoch, and old members are refused until they rejoin. To keep the\n"
      "cluster's certificates and keys, leave identity/ and VERSION in the directory.\n\n"
      "  shoal snapshot save backup.shoal\n"
      "  shoal snapshot save backup.shoal --data-dir /mnt/disk-of-n1\n"
      "  shoal snapshot verify backup.shoal\n"
      "  shoal snapshot restore backup.shoal --data-dir /var/lib/shoal\n",
      with_cluster_options(
          {node_option(), {"data-dir", "DIR", "data directory to save from or to restore into"}}),
      run_snapshot};
}

}  // namespace shoal::cli
