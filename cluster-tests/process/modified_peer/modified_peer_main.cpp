// modified-peer DATA-DIRECTORY takes the place of a stopped node. It connects to the other members
// with the node's key, and sends any bytes. A request on its input is the line
// `VERB MEMBER TARGET SIZE`, followed by SIZE bytes:
//
//   ask      a request on the control connection
//   client   a request as a program on that member, such as the shoal command
//   join     a join request, which has no target
//
// The answer is the line `ok SIZE` followed by its bytes, or `error SIZE` followed by a text.

#include <fstream>
#include <future>
#include <iostream>
#include <sstream>

#include "actors/cluster/rules/member.hpp"
#include "actors/net/link/client_link.hpp"
#include "actors/net/link/links.hpp"

namespace shoal::modified_peer {
namespace {

constexpr Duration answer_max = 30s;

// Calls `start`, and waits for the first call of the function that it gets.
template <class Start>
Result<Bytes> first_result(const Start& start) {
  auto result = std::make_shared<std::promise<Result<Bytes>>>();
  start([result, once = std::make_shared<std::once_flag>()](const Result<Bytes>& value) {
    std::call_once(*once, [&] { result->set_value(value); });
  });
  return result->get_future().get();
}

Result<Bytes> ask(Links& links, const NodeName& member, const Frame& frame) {
  return first_result([&](auto done) {
    links.request(member, frame, LinkClass::control, answer_max, [done](Result<Frame> answer) {
      done(answer.ok() ? Result<Bytes>(answer->payload) : answer.status());
    });
  });
}

class ModifiedPeer {
 public:
  Status open(const std::string& directory) {
    SHOAL_ASSIGN(self_, link::client_of(directory));
    std::ostringstream saved;
    saved << std::ifstream(directory + "/identity/members").rdbuf();
    SHOAL_ASSIGN(members_, cluster::decode_members(Bytes::copy(saved.str())));
    link::LinkOptions options{self_.node, self_.cluster, self_.key, self_.host, self_.port};
    options.second_waits = {};
    SHOAL_ASSIGN(links_, link::make_links(std::move(options), callbacks()));
    for (const auto& [name, member] : members_)
      if (name != self_.node && !member.worker) links_->remember(member.address());
    return {};
  }

  Result<Bytes> serve(const std::string& verb, const NodeName& name, const Frame& frame) {
    if (!members_.contains(name)) return Status(Code::internal, name + " is not a member");
    const cluster::Member& to = members_.at(name);
    if (verb == "client") return ask_as_client(to, frame);
    if (verb == "join")
      return first_result(
          [&](auto done) { links_->join(to.address(), to.pin, frame.payload, answer_max, done); });
    // Some answers arrive on the bulk connection.
    if (!links_->is_up(name, LinkClass::control) || !links_->is_up(name, LinkClass::bulk))
      return Status(Code::unavailable, "not connected");
    return ask(*links_, name, frame);
  }

 private:
  LinkCallbacks callbacks() const {
    LinkCallbacks callbacks;
    callbacks.on_frame = [](const NodeName&, const Frame&) {};
    callbacks.on_up = [](const NodeName&, LinkClass) {};
    callbacks.on_down = [](const NodeName&, LinkClass, LinkDown, const std::string&) {};
    callbacks.is_pinned = [this](const KeyPin& pin) {
      const auto* member = cluster::find_pin(members_, pin);
      return member ? member->name : NodeName();
    };
    return callbacks;
  }

  // ClientLink would refuse a node with another key before that node could refuse the client.
  Result<Bytes> ask_as_client(const cluster::Member& to, const Frame& frame) {
    std::unique_ptr<link::RealLinks> links;
    SHOAL_TRY(
        first_result([&](auto done) {
          link::LinkOptions options{self_.node, self_.cluster, self_.key};
          options.client = true;
          LinkCallbacks events = callbacks();
          events.on_up = [done](const NodeName&, LinkClass) { done(Bytes()); };
          events.on_down = [done](const NodeName&, LinkClass, LinkDown why, std::string text) {
            done(Status(why == LinkDown::handshake ? Code::forbidden : Code::unavailable, text));
          };
          auto made = link::make_links(std::move(options), std::move(events));
          if (!made.ok()) return done(made.status());
          links = std::move(*made);
          links->remember(to.address());
        }).status());
    return ask(*links, to.name, frame);
  }

  link::ClientLinkOptions self_;
  cluster::Members members_;
  std::unique_ptr<link::RealLinks> links_;
};

}  // namespace
}  // namespace shoal::modified_peer

int main(int argc, char** argv) {
  using namespace shoal;
  modified_peer::ModifiedPeer peer;
  const Status opened = argc == 2
                            ? peer.open(argv[1])
                            : Status(Code::bad_request, "usage: modified-peer DATA-DIRECTORY");
  if (!opened.ok()) {
    std::cerr << opened.message() << "\n";
    return 1;
  }
  std::string verb, member, target;
  for (size_t size = 0; std::cin >> verb >> member >> target >> size;) {
    std::string payload(size, '\0');
    std::cin.ignore().read(payload.data(), static_cast<std::streamsize>(size));
    const auto answer =
        peer.serve(verb, member, {.target = target, .payload = Bytes::copy(payload)});
    const std::string text =
        answer.ok() ? std::string(answer->view()) : answer.status().to_string();
    std::cout << (answer.ok() ? "ok " : "error ") << text.size() << "\n" << text << std::flush;
  }
}
