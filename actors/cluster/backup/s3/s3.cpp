#include "actors/cluster/backup/s3/s3.hpp"

#include <curl/curl.h>
#include <fmt/format.h>
#include <openssl/evp.h>

#include <cstdio>
#include <cstring>
#include <ctime>
#include <memory>

#include "actors/cluster/backup/rules/signature.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/escaping.hpp"
#include "schema/base/sha256.hpp"
#include "schema/base/text.hpp"

namespace shoal::backup {
namespace {

constexpr long connect_timeout_s = 10, stall_timeout_s = 30, slow_bytes_per_s = 1024;
constexpr size_t answer_bytes_max = 4 << 20;
constexpr size_t quoted_bytes_max = 200;
constexpr int pages_max = 100;  // of 1,000 objects

struct CloseFile {
  void operator()(FILE* file) const { std::fclose(file); }
};
using File = std::unique_ptr<FILE, CloseFile>;

Status file_error(const std::string& path) {
  return {Code::internal, path + ": " + std::strerror(errno)};
}

// Returns the content of each element with this name. The answers of S3 need no more of XML.
std::vector<std::string_view> elements(std::string_view xml, const std::string& name) {
  const std::string open = "<" + name + ">", close = "</" + name + ">";
  std::vector<std::string_view> found;
  for (size_t begin = 0; (begin = xml.find(open, begin)) != xml.npos;) {
    begin += open.size();
    const size_t end = xml.find(close, begin);
    if (end == xml.npos) break;
    found.push_back(xml.substr(begin, end - begin));
    begin = end;
  }
  return found;
}

std::string element(std::string_view xml, const std::string& name) {
  const auto found = elements(xml, name);
  return found.empty() ? "" : std::string(found.front());
}

// Makes a text of the server safe for terminals and logs.
std::string quotable(std::string text) {
  std::erase_if(text, [](unsigned char c) { return c < ' ' || c > '~'; });
  return text.substr(0, quoted_bytes_max);
}

class S3Request {
 public:
  // `target` follows the bucket. A query must be sorted and encoded, as signatures require.
  S3Request(const Bucket& bucket, const char* method, const std::string& target,
            const std::string& body_sha256 = sha256_hex(""))
      : S3Request(bucket, {method, bucket.endpoint + "/" + bucket.name + target}) {
    bytes_max_ = answer_bytes_max;
    for (const auto& line : signed_headers(bucket, method, "/" + bucket.name + target, body_sha256,
                                           std::time(nullptr)))
      add_header(line);
  }
  S3Request(const Bucket& bucket, const SignedRequest& request)
      : bucket_(bucket), method_(request.method) {
    set(CURLOPT_URL, request.url.c_str());
    set(CURLOPT_CUSTOMREQUEST, method_);
    set(CURLOPT_CONNECTTIMEOUT, connect_timeout_s);
    set(CURLOPT_LOW_SPEED_TIME, stall_timeout_s);
    set(CURLOPT_LOW_SPEED_LIMIT, slow_bytes_per_s);
    set(CURLOPT_WRITEFUNCTION, &S3Request::receive);
    set(CURLOPT_WRITEDATA, this);
    set(CURLOPT_ERRORBUFFER, error_);
    curl_blob ca{const_cast<char*>(bucket.ca_pem.data()), bucket.ca_pem.size(), CURL_BLOB_COPY};
    if (ca.len > 0) set(CURLOPT_CAINFO_BLOB, &ca);
  }
  ~S3Request() {
    curl_easy_cleanup(curl_);
    curl_slist_free_all(headers_);
  }
  S3Request(const S3Request&) = delete;

  template <class T>
  void set(CURLoption option, T value) {
    curl_easy_setopt(curl_, option, value);
  }
  void add_header(const std::string& line) { headers_ = curl_slist_append(headers_, line.c_str()); }
  void write_to(FILE* file) { output_ = file; }

  // Returns the body of a successful answer, unless write_to() was called.
  Result<std::string> send() {
    set(CURLOPT_HTTPHEADER, headers_);
    const CURLcode result = curl_easy_perform(curl_);
    if (status() >= 300) return failure(refusal());
    if (write_error_) return Status(Code::internal, std::strerror(write_error_));
    if (result != CURLE_OK) return failure(transport_error(result));
    return std::move(answer_);
  }

  long status() const {
    long code = 0;
    curl_easy_getinfo(curl_, CURLINFO_RESPONSE_CODE, &code);
    return code;
  }

 private:
  static size_t receive(char* bytes, size_t, size_t count, void* context) {
    auto& self = *static_cast<S3Request*>(context);
    if (self.output_ && self.status() == 200) {
      if (std::fwrite(bytes, 1, count, self.output_) == count) return count;
      self.write_error_ = errno;
      return 0;
    }
    self.answer_.append(bytes, count);
    return self.answer_.size() <= self.bytes_max_ ? count : 0;
  }

  std::string refusal() const {
    const std::string text = element(answer_, "Code") + " " + element(answer_, "Message");
    return std::string(trim(fmt::format("status {} {}", status(), quotable(text))));
  }

  // Only the detailed message says why a certificate is refused.
  std::string transport_error(CURLcode result) const {
    if (result != CURLE_PEER_FAILED_VERIFICATION) return curl_easy_strerror(result);
    return quotable(error_) + "; check the server's certificate, --s3-endpoint and --s3-ca";
  }

  Status failure(const std::string& why) const {
    return {Code::unavailable, fmt::format("{} {}: {}", method_, bucket_.location(), why)};
  }

  const Bucket& bucket_;
  const char* const method_;
  CURL* const curl_ = curl_easy_init();
  curl_slist* headers_ = nullptr;
  FILE* output_ = nullptr;
  size_t bytes_max_ = signed_body_bytes_max;
  int write_error_ = 0;
  std::string answer_;
  char error_[CURL_ERROR_SIZE] = "";
};

class RunningDigest {
 public:
  explicit RunningDigest(const EVP_MD* algorithm)
      : available_(EVP_DigestInit_ex(context_.get(), algorithm, nullptr)) {}

  void add(std::string_view bytes) {
    if (available_) EVP_DigestUpdate(context_.get(), bytes.data(), bytes.size());
  }
  std::string finish() {
    unsigned char digest[EVP_MAX_MD_SIZE];
    unsigned size = 0;
    if (available_) EVP_DigestFinal_ex(context_.get(), digest, &size);
    return {digest, digest + size};
  }

 private:
  const std::unique_ptr<EVP_MD_CTX, void (*)(EVP_MD_CTX*)> context_{EVP_MD_CTX_new(),
                                                                    EVP_MD_CTX_free};
  const bool available_;  // FIPS mode has no MD5
};

// Passes the pieces of an upload to libcurl.
struct UploadBody {
  const Pieces& content;
  uint64_t next = 0;
  Result<std::string> piece = std::string();
  size_t sent = 0;  // bytes of `piece`

  static size_t read(char* bytes, size_t, size_t count, void* context) {
    auto& self = *static_cast<UploadBody*>(context);
    if (self.piece.ok() && self.sent == self.piece->size()) {
      self.piece = self.content(self.next++);
      self.sent = 0;
    }
    if (!self.piece.ok()) return CURL_READFUNC_ABORT;
    count = self.piece->copy(bytes, count, self.sent);
    self.sent += count;
    return count;
  }
};

std::string target_of(const Bucket& bucket, const Backup& backup) {
  return "/" + bucket.prefix + backup.name();
}

}  // namespace

Result<Listing> parse_listing(const Bucket& bucket, std::string_view xml) {
  if (xml.find("<ListBucketResult") == xml.npos)
    return Status(Code::invalid, bucket.endpoint + " does not answer like an S3 server");
  Listing listing;
  for (const auto object : elements(xml, "Contents"))
    listing.objects.emplace_back(element(object, "Key"),
                                 std::strtoull(element(object, "Size").c_str(), nullptr, 10));
  if (element(xml, "IsTruncated") == "true") listing.next = element(xml, "NextContinuationToken");
  return listing;
}

Result<std::string> send_signed(const Bucket& bucket, const SignedRequest& wanted) {
  S3Request request(bucket, wanted);
  if (!wanted.range.empty()) request.add_header("range: " + std::string(wanted.range));
  if (!wanted.body.empty()) {
    RunningDigest md5(EVP_md5());
    md5.add(wanted.body);
    request.add_header("content-md5: " + encode_base64(md5.finish()));
    request.add_header("content-type: application/octet-stream");
    request.set(CURLOPT_POSTFIELDSIZE_LARGE, static_cast<curl_off_t>(wanted.body.size()));
    request.set(CURLOPT_POSTFIELDS, wanted.body.data());
  }
  auto answer = request.send();
  if (request.status() == 404) return Status(Code::not_found, answer.status().message());
  return answer;
}

Result<Backups> list_bucket(const Bucket& bucket, std::string_view series) {
  Backups backups;
  const auto query = "list-type=2&prefix=" + percent_encode(bucket.prefix + std::string(series));
  std::string next;
  for (int page = 0; page < pages_max; ++page) {
    SHOAL_ASSIGN(const auto xml, S3Request(bucket, "GET", "?" + next + query).send());
    SHOAL_ASSIGN(const auto listing, parse_listing(bucket, xml));
    for (const auto& [key, bytes] : listing.objects) {
      if (!key.starts_with(bucket.prefix + std::string(series))) continue;
      if (const auto backup = parse_backup(key.substr(bucket.prefix.size()), bytes))
        backups.push_back(*backup);
    }
    if (!listing.next) return backups;
    next = "continuation-token=" + percent_encode(*listing.next) + "&";
  }
  return Status(Code::too_large, bucket.url() + " has too many objects; use another folder");
}

Result<Backup> upload_backup(const Bucket& bucket, Backup backup, const Pieces& content) {
  RunningDigest md5(EVP_md5()), sha(EVP_sha256());
  backup.bytes = 0;
  for (uint64_t number = 0;; ++number) {
    SHOAL_ASSIGN(const std::string piece, content(number));
    if (piece.empty()) break;
    md5.add(piece);
    sha.add(piece);
    backup.bytes += piece.size();
  }
  UploadBody body{content};
  S3Request request(bucket, "PUT", target_of(bucket, backup), to_hex(sha.finish()));
  request.set(CURLOPT_UPLOAD, 1L);
  request.set(CURLOPT_READFUNCTION, &UploadBody::read);
  request.set(CURLOPT_READDATA, &body);
  request.set(CURLOPT_INFILESIZE_LARGE, static_cast<curl_off_t>(backup.bytes));
  // Buckets with Object Lock require this digest.
  request.add_header("content-md5: " + encode_base64(md5.finish()));
  const auto answer = request.send();
  SHOAL_TRY(body.piece);
  SHOAL_TRY(answer);
  return backup;
}

Status download_backup(const Bucket& bucket, const Backup& backup, const std::string& path) {
  const File file(std::fopen(path.c_str(), "wbe"));
  if (!file) return file_error(path);
  S3Request request(bucket, "GET", target_of(bucket, backup));
  request.write_to(file.get());
  request.set(CURLOPT_MAXFILESIZE_LARGE, static_cast<curl_off_t>(backup.bytes));
  SHOAL_TRY(request.send());
  return std::fflush(file.get()) == 0 ? Status() : Status(Code::internal, std::strerror(errno));
}

Status delete_backup(const Bucket& bucket, const Backup& backup) {
  return S3Request(bucket, "DELETE", target_of(bucket, backup)).send().status();
}

}  // namespace shoal::backup
