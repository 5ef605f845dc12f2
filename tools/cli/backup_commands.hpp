#pragma once
// The parts that the verbs of `shoal backup` share with each other and with other commands.

#include "tools/cli/api_session.hpp"
#include "tools/cli/command.hpp"
#include "tools/operations/backup/overview.hpp"

namespace shoal::cli {

Command backup_list_verb();
Command backup_restore_verb();
Command backup_key_verb();

// The options that say where a bucket is.
std::vector<Option> with_s3_options(std::vector<Option> own);
// Copies these options into `settings`, with the credentials and defaults of the environment.
Status read_s3_options(const Arguments& arguments, backup::Entries& settings);

backup::GetObject getter_of(ApiSession& session);
Result<backup::Overview> backup_overview(ApiSession& session, bool stale = false);
// Makes each node save a backup soon.
Status request_backups(ApiSession& session);
// The same, but it waits until the backup is in the bucket, if there is one.
Result<backup::Progress> back_up_and_wait(ApiSession& session, int64_t timeout_s);
// Returns the claims, volumes, repositories and pushed images. Unless `stale`, also the nodes.
Result<objects::View> read_volumes(ApiSession& session, bool stale = false);

// Calls `use` with the path of an empty file in $TMPDIR. The file has no name, so nothing remains
// of it, however the command ends. Errors about it name `content` instead.
Status with_temporary_file(const std::string& content,
                           const std::function<Status(const std::string& path)>& use);
// `shoal snapshot restore`. A damaged file is the error bad_request.
Status restore_backup_file(const Arguments& arguments, const std::string& file);

}  // namespace shoal::cli
