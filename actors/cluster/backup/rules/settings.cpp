#include "actors/cluster/backup/rules/settings.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "schema/base/text.hpp"
#include "schema/model/api/time.hpp"

namespace shoal::backup {
namespace {

constexpr int64_t interval_max_s = 30 * 86400;
constexpr int64_t kept_max = 366;
constexpr size_t entry_bytes_max = 512;
constexpr size_t ca_bytes_max = 32 << 10;
constexpr std::string_view entry_names[] = {"interval",
                                            "keep",
                                            "keep-daily",
                                            "s3-url",
                                            "s3-endpoint",
                                            "s3-region",
                                            "s3-ca",
                                            "s3-access-key-id",
                                            "s3-secret-access-key"};

Status wrong(std::string_view entry, std::string_view rule) {
  return {Code::invalid, fmt::format("{} {}", entry, rule)};
}

// Files that kubectl reads into a Secret often end with a newline.
std::string entry_of(const Entries& entries, std::string_view name, std::string otherwise = "") {
  const std::string* value = entries.get(name);
  return value ? std::string(trim(*value)) : otherwise;
}

bool is_alphanumeric_or(std::string_view text, std::string_view others) {
  return !text.empty() && std::ranges::all_of(text, [&](unsigned char c) {
    return std::isalnum(c) || others.find(static_cast<char>(c)) != others.npos;
  });
}

Result<int64_t> count_of(const Entries& entries, std::string_view name, int64_t otherwise,
                         int64_t min) {
  const std::string text = entry_of(entries, name, std::to_string(otherwise));
  int64_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  if (error != std::errc() || end != text.data() + text.size() || count < min || count > kept_max)
    return wrong(name, fmt::format("must be a number from {} to {}", min, kept_max));
  return count;
}

Result<int64_t> interval_of(const Entries& entries) {
  if (!entries.contains("interval")) return Settings().interval_s;
  const std::string text = entry_of(entries, "interval");
  if (text == "off") return int64_t{0};
  const auto duration = api::Duration::parse(text);
  const int64_t seconds = duration.ok() ? duration->ns() / 1'000'000'000 : 0;
  if (seconds < 1 || seconds > interval_max_s)
    return wrong("interval", "must be \"off\" or a duration from 1s to 720h, such as 30m");
  return seconds;
}

// These characters need no encoding in URLs, signatures or XML.
Status parse_url(std::string_view url, Bucket& bucket) {
  const Status malformed = wrong(
      "s3-url", "must be s3://BUCKET or s3://BUCKET/FOLDER, with letters, digits and . _ - /");
  if (!url.starts_with("s3://")) return malformed;
  url.remove_prefix(5);
  if (url.ends_with('/')) url.remove_suffix(1);
  for (const auto part : split_at(url, '/')) {
    if (!is_alphanumeric_or(part, "._-") || part == "." || part == "..") return malformed;
    if (bucket.name.empty())
      bucket.name = part;
    else
      bucket.prefix += std::string(part) + "/";
  }
  return {};
}

Result<std::string> endpoint_of(const Entries& entries, const std::string& region) {
  std::string url = entry_of(entries, "s3-endpoint", "https://s3." + region + ".amazonaws.com");
  if (url.ends_with('/')) url.pop_back();
  for (const std::string_view scheme : {"https://", "http://"})
    if (url.starts_with(scheme) && is_alphanumeric_or(url.substr(scheme.size()), "._-:[]"))
      return url;
  return wrong("s3-endpoint", "must be https://HOST[:PORT] or http://HOST[:PORT], without a path");
}

Result<Bucket> bucket_of(const Entries& entries) {
  Bucket bucket;
  SHOAL_TRY(parse_url(entry_of(entries, "s3-url"), bucket));
  bucket.region = entry_of(entries, "s3-region", "us-east-1");
  if (!is_alphanumeric_or(bucket.region, "-_") || bucket.region.size() > 63)
    return wrong("s3-region", "must be a name such as eu-west-1");
  SHOAL_ASSIGN(bucket.endpoint, endpoint_of(entries, bucket.region));
  bucket.access_key_id = entry_of(entries, "s3-access-key-id");
  if (!is_alphanumeric_or(bucket.access_key_id, "._-+=@:$"))
    return wrong("s3-access-key-id", "is missing, or is not the id of an access key");
  bucket.secret_access_key = entry_of(entries, "s3-secret-access-key");
  if (bucket.secret_access_key.empty()) return wrong("s3-secret-access-key", "is missing");
  bucket.ca_pem = entry_of(entries, "s3-ca");
  if (entries.contains("s3-ca") &&
      bucket.ca_pem.find("-----BEGIN CERTIFICATE") == std::string::npos)
    return wrong("s3-ca", "must contain certificates in PEM format");
  return bucket;
}

}  // namespace

Result<Settings> parse_settings(const Entries& entries) {
  for (const auto& [name, value] : entries) {
    if (!std::ranges::count(entry_names, name))
      return wrong(name,
                   fmt::format("is not a setting; there are {}", fmt::join(entry_names, ", ")));
    if (value.size() > (name == "s3-ca" ? ca_bytes_max : entry_bytes_max))
      return wrong(name, "is too long");
    if (name.starts_with("s3-") && !entries.contains("s3-url")) return wrong(name, "needs s3-url");
  }
  Settings settings;
  Retention& kept = settings.retention;
  SHOAL_ASSIGN(settings.interval_s, interval_of(entries));
  SHOAL_ASSIGN(kept.newest, count_of(entries, "keep", kept.newest, 1));
  SHOAL_ASSIGN(kept.days, count_of(entries, "keep-daily", kept.days, 0));
  if (entries.contains("s3-url")) {
    SHOAL_ASSIGN(settings.bucket, bucket_of(entries));
  }
  return settings;
}

bool key_is_unsaved(const Entries& key) {
  return key.contains(sealed_key_entry) && !key.contains(key_saved_entry);
}

}  // namespace shoal::backup
