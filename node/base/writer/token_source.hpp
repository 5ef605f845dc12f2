#pragma once
// A node gets the service account tokens of its pods from a TokenSource. A replica signs them
// itself, and a worker asks a replica. Nothing blocks.

#include <functional>
#include <map>
#include <memory>
#include <string>

#include "actors/api/access/auth/tokens.hpp"
#include "node/base/writer/node_writer.hpp"
#include "schema/base/random.hpp"

namespace shoal::node {

// At most one member is set. Thread safe.
struct TokenSource {
  std::shared_ptr<const api::Tokens> keys = {};
  WritesRef upstream = {};

  // When this changes, earlier tokens may be about to become invalid.
  std::string signing_key_id(const objects::View& view) const;
};

// Tracks the token requests of one caller of a TokenSource. Used by one thread at a time.
class TokenFetcher {
 public:
  // `arrived` runs on any thread when get() has something new, perhaps after the destructor.
  TokenFetcher(TokenSource source, std::function<void()> arrived)
      : source_(std::move(source)), arrived_(std::move(arrived)) {}

  // See api::issue_pod_token(). Code::timeout means that a request is in progress: call this again
  // after `arrived`. The result is kept for a few seconds, so that a caller can collect several
  // tokens.
  Result<api::IssuedToken> get(const objects::View& view, const core::Pod& pod,
                               const std::string& audience, int64_t seconds, WallTime wall,
                               MonoTime now, Seed seed);

 private:
  struct Slot;
  struct Asked {
    std::shared_ptr<Slot> slot;
    WallTime expires{};
    MonoTime kept_until{};
  };
  const TokenSource source_;
  const std::function<void()> arrived_;
  std::map<std::string, Asked> asked_;
};

}  // namespace shoal::node
