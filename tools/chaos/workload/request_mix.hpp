#pragma once
// RequestMix chooses the requests of the API clients, such that two kinds of bugs become visible:
//
//  - An answer from a stale view. All clients change the same few objects, and base their requests
//    on the newest known version. A node that lags would refuse a correct request with 404 or 409,
//    or accept an update that repeats the previous version as "unchanged".
//  - A transaction that is applied again when its node resends it. Its preconditions prevent that,
//    except for a create whose object has been deleted meanwhile. So each lane keeps creating
//    short-lived objects, and the other lanes delete them as soon as the history shows them.
//
// A lane is a group of clients that use the same node. Pure. Not thread safe.

#include <map>

#include "schema/base/random.hpp"
#include "tools/chaos/run/run.hpp"

namespace shoal::chaos {

class RequestMix {
 public:
  RequestMix(std::string namespace_, uint64_t seed)
      : namespace_(std::move(namespace_)), random_(seed) {}

  // `id` is the ID of the call. next() returns any kind of request, for an ordinary client.
  ApiRequest next(size_t lane, uint64_t id, Duration now);
  // Creates a short-lived object.
  ApiRequest next_short_lived(size_t lane, uint64_t id);
  ApiRequest next_read();  // linearizable
  ApiRequest list() const;
  // Creates an object that no other request uses.
  ApiRequest marker(uint64_t id) const;

  // The history has begun a span, or recorded a change.
  void listed(const std::vector<ApiObject>& state);
  void changed(const Change& change);

 private:
  // What the history has shown of one name.
  struct Known {
    std::optional<ApiObject> current;   // empty if the object does not exist
    std::optional<ApiObject> previous;  // the last version before it that existed
    Duration delete_after{0};  // no client tries to delete a short-lived object before this
  };
  // Returns true in one of `count` calls, on average.
  bool one_in(uint64_t count) { return random_.below(count) == 0; }
  std::string any_shared_name();
  ApiRequest write(ApiVerb verb, const std::string& name, uint64_t id) const;
  ApiRequest repeat(const ApiObject& version) const;
  std::optional<ApiRequest> delete_short_lived(size_t lane, Duration now);
  ApiRequest read(const std::string& name);
  ApiRequest change(const std::string& name, uint64_t id);

  std::string namespace_;
  Random random_;
  std::map<std::string, Known> known_;      // by name, for the shared and the short-lived objects
  std::map<size_t, uint64_t> short_lived_;  // how many each lane has created
  Revision newest_;  // the highest revision of an object that the history has shown
};

}  // namespace shoal::chaos
