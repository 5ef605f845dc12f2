#pragma once
// Restic runs the program restic on the repository of one order. restic gets no credentials for the
// bucket. It talks to a server on loopback, in the protocol of its REST backend, and this class
// sends each request on to S3 with a URL that the broker has signed. Blocks. Not thread safe.

#include <functional>

#include "actors/cluster/backup/s3/s3.hpp"
#include "actors/net/http/server.hpp"
#include "node/operations/backup/volume_rules/order.hpp"
#include "schema/base/fd.hpp"

namespace shoal::backup {

// Sends a question to shoald, and waits for the answer.
using AskNode = std::function<Result<std::string>(const json::Value& question)>;

struct ResticRun {
  int exit_code = 0;
  std::string output, errors;
};

// Descriptors that replace the standard input or output of restic.
struct ResticStreams {
  std::optional<int> input, output;
};

class Restic {
 public:
  static Result<Restic> open(const Order& order, AskNode ask);

  // Fails if restic cannot run. It also ends restic and fails if the bucket does, because restic
  // would try for many minutes and could not name the cause.
  Result<ResticRun> attempt(const std::vector<std::string>& words, ResticStreams streams = {});
  // Returns the output. An exit code other than 0 is an error.
  Result<std::string> run(const std::vector<std::string>& words, ResticStreams streams = {});

  Result<bool> repository_exists();
  Status create_repository();

 private:
  class Inbox;
  Result<std::string> send(const std::string& path, SignedRequest request,
                           const std::string& page = "");
  Result<json::Array> list(const std::string& folder);
  Result<std::string> serve(const http::Request& request);
  Status serve_next();

  Bucket bucket_;
  AskNode ask_;
  std::vector<std::string> environment_;
  std::shared_ptr<Inbox> inbox_;
  std::unique_ptr<http::Server> server_;
};

// `command` is a text such as "restic backup".
Status failure_of(const std::string& command, const ResticRun& run);
// Reads the output that a program has written to a file in memory.
std::string content_of(const Fd& file);

// Carries out a backup or a restore. Call it once, on the main thread: it changes the mount
// namespace and the working directory.
OrderResult carry_out_order(const Order& order, const AskNode& ask);

}  // namespace shoal::backup
