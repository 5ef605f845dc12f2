#include "actors/net/link/client_link.hpp"

#include <filesystem>
#include <fstream>
#include <future>

#include "actors/net/link/links.hpp"
#include "storage/log/directory/version_file.hpp"

namespace shoal::link {
namespace {

class RealClientLink final : public ClientLink {
 public:
  explicit RealClientLink(const ClientLinkOptions& options)
      : node_(options.node), cluster_(options.cluster) {}
  const std::string& cluster() const override { return cluster_; }

  Status open(const ClientLinkOptions& options, Duration timeout) {
    auto opened = std::make_shared<Opened>();
    LinkOptions link;
    link.name = options.node;
    link.cluster = options.cluster;
    link.key = options.key;
    link.client = true;
    LinkCallbacks callbacks;
    callbacks.on_frame = [](const NodeName&, const Frame&) {};  // shoald sends only answers
    callbacks.on_up = [opened](const NodeName&, LinkClass) { opened->finish({}); };
    callbacks.on_down = [opened](const NodeName&, LinkClass, LinkDown why,
                                 const std::string& text) {
      bool refused = why == LinkDown::handshake || why == LinkDown::wrong_peer;
      if (refused) opened->finish(Status(Code::forbidden, text));
    };
    callbacks.is_pinned = [pin = options.key.pin, node = node_](const KeyPin& shown) {
      return shown == pin ? node : NodeName();
    };
    SHOAL_ASSIGN(links_, make_links(std::move(link), std::move(callbacks)));
    links_->remember({options.node, options.host, options.port});
    auto result = opened->promise.get_future();
    if (result.wait_for(timeout) == std::future_status::ready) return result.get();
    return {Code::unavailable,
            "nobody answers at " + options.host + ":" + std::to_string(options.port)};
  }

  void request(std::string_view, Bytes payload, Duration deadline,
               std::function<void(Result<Bytes>)> done) override {
    Frame frame;
    frame.target = admin_target;
    frame.payload = std::move(payload);
    links_->request(node_, std::move(frame), LinkClass::control, deadline,
                    [done = std::move(done)](Result<Frame> answer) {
                      if (answer.ok()) return done(std::move(answer->payload));
                      done(answer.status());
                    });
  }

 private:
  struct Opened {
    std::promise<Status> promise;
    bool finished = false;  // used on the link's thread only
    void finish(Status status) {
      if (!finished) {
        finished = true;
        promise.set_value(std::move(status));
      }
    }
  };
  NodeName node_;
  std::string cluster_;
  std::unique_ptr<RealLinks> links_;
};

}  // namespace

Result<ClientLinkOptions> client_of(const std::string& data_directory) {
  SHOAL_ASSIGN(auto version, log::read_version(data_directory));
  const std::string identity = data_directory + "/identity";
  std::error_code error;
  if (!version || !std::filesystem::exists(identity + "/node.key", error))
    return Status(Code::not_found, data_directory + " is not the data directory of a shoal node");
  ClientLinkOptions options;
  options.cluster = version->cluster;
  SHOAL_ASSIGN(options.key, load_or_make_node_key(identity));
  std::ifstream(identity + "/address") >> options.node >> options.host >> options.port;
  return options;
}

Result<std::unique_ptr<ClientLink>> ClientLink::open(const ClientLinkOptions& options,
                                                     Duration timeout) {
  auto link = std::make_unique<RealClientLink>(options);
  SHOAL_TRY(link->open(options, timeout));
  return std::unique_ptr<ClientLink>(std::move(link));
}

}  // namespace shoal::link
