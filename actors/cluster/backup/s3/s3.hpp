#pragma once
// Keeps backups in a bucket of S3 or of a compatible server. libcurl sends and signs the requests,
// with the bucket in the path, and through the proxy that https_proxy names. The functions block.
// They fail if there is no connection after 10 s, or no progress for 30 s. Each error names the
// server and its answer, and contains no credentials. Only one thread of a process may use them.

#include <functional>

#include "actors/cluster/backup/rules/backup.hpp"
#include "actors/cluster/backup/rules/settings.hpp"

namespace shoal::backup {

// Returns the backups whose names begin with `series`, and ignores all other objects. The error is
// `invalid` if the server reports success, but its answer is not a listing.
Result<Backups> list_bucket(const Bucket& bucket, std::string_view series);

// Returns the piece with this number, from 0, or "" after the last. upload_backup() reads each
// piece twice.
using Pieces = std::function<Result<std::string>(uint64_t number)>;
// The server checks the digest of the content, and stores all of it or nothing. Returns `backup`
// with the size of the object.
Result<Backup> upload_backup(const Bucket& bucket, Backup backup, const Pieces& content);
// Overwrites `file`. The error is `internal` if it cannot be written.
Status download_backup(const Bucket& bucket, const Backup& backup, const std::string& file);
Status delete_backup(const Bucket& bucket, const Backup& backup);

struct Listing {
  std::vector<std::pair<std::string, uint64_t>> objects;  // keys and sizes
  std::optional<std::string> next;                        // the token of the next page
};
// The error is `invalid`.
Result<Listing> parse_listing(const Bucket& bucket, std::string_view xml);

// A request whose URL contains the signature, so that the Bucket needs no credentials.
struct SignedRequest {
  const char* method = "GET";
  std::string url = "";
  std::string_view body = "", range = "";  // the second is the value of that header
};
inline constexpr size_t signed_body_bytes_max = 256 << 20;
// Returns the body of the answer. The error is not_found for status 404.
Result<std::string> send_signed(const Bucket& bucket, const SignedRequest& request);

}  // namespace shoal::backup
