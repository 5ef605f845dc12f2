#pragma once
// The values that messages of the agent carry as handles.

#include <string>
#include <vector>

#include "node/agent/lifecycle/volume_files.hpp"
#include "node/runtime/spec.hpp"

namespace shoal::agent {

// Everything that is needed to start one attempt of a container. It contains secrets.
struct Launch {
  runtime::ContainerSpec spec;
  std::vector<VolumePlan> volumes;  // without the content of files
};

class WritePermit;  // write_permits.hpp

// The client's end of a log stream. The agent calls it, so it must return quickly.
class LogSink {
 public:
  virtual ~LogSink() = default;
  // Returns false if the client is gone. An empty text only checks whether it is.
  virtual bool write(std::string text) = 0;
  // The agent waits with the next piece while this is false.
  virtual bool ready() const { return true; }
};

}  // namespace shoal::agent
