#pragma once
// Restic runs the program restic on the repository of one order. restic gets no credentials for the
// bucket. It talks to a server on loopback, in the protocol of its REST backend, and this class
// sends each request on to S3 with a URL that the broker has signed. Blocks. Not thread safe.

#include <functional>

#include "actors/cluster/backup/s3/s3.hpp"
#include "actors/net/http/server.hpp"
#include "node/operations/backup/volume_rules/job_rules.hpp"
#include "schema/base/fd.hpp"

namespace shoal::backup {

// Asks the broker for the signed URL of a request, and waits for the answer.
using SignRequest = std::function<Result<std::string>(const FileRequest& request)>;

// Descriptors that replace the standard input or output of restic.
struct ResticStreams {
  std::optional<int> input;
  std::optional<int> output;
};

class Restic {
 public:
  static Result<Restic> open(const Order& order, SignRequest sign);

  // Fails if restic cannot run. It also ends restic and fails if the bucket does, because restic
  // would try for many minutes and could not name the cause.
  Result<ProgramRun> attempt(const std::vector<std::string>& words, ResticStreams streams = {});
  // Returns the output. An exit code other than 0 is an error.
  Result<std::string> run(const std::vector<std::string>& words, ResticStreams streams = {});

  Result<bool> repository_exists();
  // Initializes the repository unless it exists. Returns whether it has done so.
  Result<bool> create_repository();

 private:
  class Inbox;
  // `path` is relative to the repository. `page` is the token at which a listing continues.
  Result<std::string> send(const std::string& path, SignedRequest request,
                           const std::string& page = "");
  // Returns the files of a folder as restic's REST backend lists them, with `name` and `size`.
  Result<json::Array> list(const std::string& folder);
  Result<std::string> serve(const http::Request& request);
  Status serve_next();

  Bucket bucket_;  // without credentials
  SignRequest sign_;
  std::vector<std::string> environment_;  // of restic, with the password
  std::shared_ptr<Inbox> inbox_;          // receives the requests of server_
  std::unique_ptr<http::Server> server_;
};

// Reads the output that a program has written to a file in memory.
std::string content_of(const Fd& file);

// Carries out a backup or a restore. Call it once, on the main thread: it changes the mount
// namespace and the working directory.
OrderResult carry_out_order(const Order& order, const SignRequest& sign);

}  // namespace shoal::backup
