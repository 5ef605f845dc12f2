// HTTP/1.1, HTTP/2 and gRPC, as a server and as a client.

#include <unistd.h>

#include "actors/net/http/client/client.hpp"
#include "actors/net/http/grpc/grpc_server.hpp"
#include "actors/net/http/uri.hpp"
#include "actors/runtime/tasks/task_group.hpp"
#include "cluster-tests/fuzz/connections.hpp"
#include "cluster-tests/fuzz/parser.hpp"

namespace shoal::fuzz {
namespace {

using namespace std::literals;

// Records requests, and answers each in the way that its path names.
struct RequestRecorder {
  void operator()(http::Request& request, std::shared_ptr<http::Exchange> exchange) {
    require(request.path.starts_with('/') && request.path.find('\0') == request.path.npos,
            "a path is absolute and has no NUL");
    require(request.body.size() <= 1024, "a body is within its limit");
    std::string text = request.method + " " + request.target + " " + request.authority;
    for (const auto& [name, value] : request.headers.fields()) text += " " + name + ":" + value;
    require(text.find_first_of("\r\n\0"sv) == text.npos, "a proxy can forward the header safely");
    requests.push_back(text + " " + std::string(request.body.view()));
    if (request.path == "/drop") return;
    if (request.path == "/wait") return waiting.push_back(std::move(exchange));
    if (request.path != "/stream" && request.path != "/abort")
      return exchange->respond({200, {{"x-path", request.path}}, request.body});
    exchange->compress();
    exchange->start(200, {});
    exchange->write(Bytes::copy(text));
    request.path == "/abort" ? exchange->abort() : exchange->finish();
  }
  Texts requests;
  std::vector<std::shared_ptr<http::Exchange>> waiting;
};

Texts served_requests(decltype(http::make_h1_protocol)& make_protocol,
                      const std::vector<std::string_view>& pieces) {
  RequestRecorder recorder;
  ServedConnection connection(make_protocol, std::ref(recorder));
  for (const std::string_view piece : pieces) connection.receive(piece);
  const Texts requests = recorder.requests;
  for (const auto& exchange : std::exchange(recorder.waiting, {})) exchange->respond({204});
  connection.pass(20s);
  connection.pass(1h);
  return requests;
}

bool read_h1_requests(std::string_view bytes) {
  const Texts whole = served_requests(http::make_h1_protocol, {bytes});
  const Texts split = served_requests(http::make_h1_protocol, pieces_of(bytes));
  // Whether a header is too large may depend on the pieces.
  require(bytes.size() > 1024 || whole == split, "the pieces do not change the requests");
  return !whole.empty();
}

// Ends the input if the client still waits for more, and then expects it to finish.
void await_end(const PeerSocket& server, const bool& ended) {
  if (!ended) server.end_output();
  while (!ended) run_ready_handlers();
}

// The first line is the method of the request.
bool read_h1_response(std::string_view bytes) {
  static const auto listener = PeerSocket::listen_on_loopback();
  const std::string_view method = take_until(bytes, '\n');
  http::ClientRequest request{.method = method == "HEAD" ? "HEAD" : "GET", .response_max = 1024};
  if (method == "UPGRADE") request.headers = {{"connection", "upgrade"}, {"upgrade", "SPDY/3.1"}};
  int starts = 0;
  bool ended = false, accepted = false;
  const auto on_start = [&](int, const http::Headers& headers) {
    require(++starts == 1 && !ended, "a response starts once");
    for (const auto& [name, value] : headers.fields())
      require((name + value).find_first_of("\r\n\0"sv) == name.npos, "a header has one line");
  };
  const auto on_body = [&](std::string_view) { require(!ended, "no body follows the end"); };
  const auto on_end = [&](const Status& status) {
    require(!std::exchange(ended, true), "a response ends once");
    accepted = status.ok();
    require(!accepted || starts == 1, "a complete response has a status");
  };
  {
    http::Client client({.port = listener.port(), .tls = false, .loop = manual_loop()});
    client.stream(std::move(request), {on_start, on_body, on_end});
    const PeerSocket server = listener.accept();
    server.send(bytes);
    await_end(server, ended);
  }
  run_ready_handlers();
  return accepted;
}

bool read_request_target(std::string_view text) {
  require(*percent_decode(http::percent_encode(text, false), true) == text,
          "percent-encoding can be reversed");
  http::Request request;
  return http::parse_target(text, request).ok();
}

enum FrameType : char {
  data_frame,
  headers_frame,
  priority_frame,
  reset_frame,
  settings_frame,
  ping_frame = 6,
  go_away_frame,
  window_frame,
  continuation_frame
};
constexpr char end_stream = 1, end_headers = 4, padded = 8;
constexpr std::string_view client_preface = "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n";

std::string h2_frame(FrameType type, char flags, char stream, const std::string& payload) {
  const size_t size = payload.size();
  return std::string{0, char(size >> 8), char(size), type, flags, 0, 0, 0, stream} + payload;
}

// HPACK without compression, for short texts.
std::string h2_fields(const http::Headers& headers) {
  std::string block;
  for (const auto& [name, value] : headers.fields())
    block += std::string{0, char(name.size())} + name + char(value.size()) + value;
  return block;
}

std::string h2_request(const std::string& method, const std::string& path) {
  return h2_fields(
      {{":method", method}, {":scheme", "http"}, {":authority", "a"}, {":path", path}});
}

Texts h2_request_seeds() {
  const std::string start = h2_frame(settings_frame, 0, 0, "");
  const auto get = [](char stream, const std::string& path, const http::Headers& more = {}) {
    return h2_frame(headers_frame, end_headers | end_stream, stream,
                    h2_request("GET", path) + h2_fields(more));
  };
  const auto post = [](const http::Headers& more) {
    return h2_frame(headers_frame, 0, 1, h2_request("POST", "/a?b=%20")) +
           h2_frame(continuation_frame, end_headers, 1, h2_fields(more));
  };
  const std::string large = h2_frame(data_frame, 0, 1, std::string(600, 'x'));
  return {start + get(1, "/") + get(3, "/stream", {{"accept-encoding", "gzip"}}) + get(5, "/abort"),
          start + post({{"content-length", "2"}, {"expect", "100-continue"}}) +
              h2_frame(data_frame, padded, 1, "\1{}\0"s) +
              h2_frame(headers_frame, end_headers | end_stream, 1, h2_fields({{"trailer", "a"}})),
          start + post({{"cookie", "a=1"}, {"cookie", "b=2"}, {"host", "b"}}) + large + large,
          start + get(1, "/wait") + h2_frame(reset_frame, 0, 1, "\0\0\0\x08"s) + get(3, "/drop") +
              h2_frame(ping_frame, 0, 0, "12345678") +
              h2_frame(priority_frame, 0, 5, "\0\0\0\1\1"s),
          h2_frame(settings_frame, 0, 0, "\0\4\0\0\0\1"s) + get(1, "/stream") +
              h2_frame(window_frame, 0, 1, "\0\0\0\7"s) +
              h2_frame(go_away_frame, 0, 0, std::string(8, 0))};
}

bool read_h2_requests(std::string_view bytes) {
  auto pieces = pieces_of(bytes);
  pieces.insert(pieces.begin(), client_preface);
  return !served_requests(http::make_h2_protocol, pieces).empty();
}

bool read_grpc_requests(std::string_view bytes) {
  bool served = false;
  const auto echo = [&](const std::string& method, const std::string& request) {
    served = true;
    if (method != "/Echo") return http::GrpcAnswer{http::GrpcCode::unimplemented, "no such method"};
    return http::GrpcAnswer{.response = request};
  };
  const auto server = http::GrpcServer::listen(manual_loop(), socket_path(), echo);
  const auto client = PeerSocket::connect_to(socket_path());
  unlink(socket_path().c_str());
  client.send(std::string(client_preface) + std::string(bytes));
  return served;
}

template <bool streams>
bool read_grpc_answer(std::string_view bytes) {
  const auto listener = PeerSocket::listen_at(socket_path());
  http::GrpcCall call{
      .host = socket_path(), .method = "/Echo", .timeout = 1h, .answer_bytes_max = 1024};
  if (streams) call.on_message = [](const std::string&) {};
  bool ended = false, accepted = false;
  TaskGroup tasks(manual_loop());
  tasks.start(http::call_grpc(manual_loop(), call), [&](const Result<http::GrpcAnswer>& answer) {
    ended = true;
    accepted = answer.ok();
    require(!accepted || answer->response.size() <= 1024, "an answer is within its limit");
  });
  const PeerSocket server = listener.accept();
  unlink(call.host.c_str());
  server.send(bytes);
  await_end(server, ended);
  return accepted;
}

Texts grpc_request_seeds() {
  return {h2_frame(settings_frame, 0, 0, "") +
          h2_frame(headers_frame, end_headers, 1, h2_request("POST", "/Echo")) +
          h2_frame(data_frame, end_stream, 1, http::grpc_head(2) + "hi")};
}

Texts grpc_answer_seeds() {
  const std::string start =
      h2_frame(settings_frame, 0, 0, "") +
      h2_frame(headers_frame, end_headers, 1, h2_fields({{":status", "200"}}));
  const auto end = [](const http::Headers& trailers) {
    return h2_frame(headers_frame, end_headers | end_stream, 1, h2_fields(trailers));
  };
  return {
      start + h2_frame(data_frame, 0, 1, http::grpc_head(2) + "hi") + end({{"grpc-status", "0"}}),
      start + end({{"grpc-status", "5"}, {"grpc-message", "not%20found"}})};
}

const Texts h1_requests = {
    "GET /a?b=%20&c HTTP/1.1\r\nHost: a\r\n\r\nHEAD http://a/b HTTP/1.1\r\nHost: a\r\n\r\n",
    "POST /wait HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\nExpect: 100-continue\r\n\r\n{}",
    "PUT /a HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
    "2;x=y\r\nab\r\n0\r\nTrailer: a\r\n\r\nGET /abort HTTP/1.1\r\nHost: a\r\n\r\n",
    "GET /stream HTTP/1.0\r\nConnection: keep-alive\r\nAccept-Encoding: br, gzip;q=0.5\r\n\r\n",
    "GET /drop HTTP/1.1\r\nHost: a\r\nX: a\r\n b\r\nConnection: close\r\n\r\n"};

const Texts h1_responses = {
    "GET\nHTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok",
    "GET\nHTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nok\r\n0\r\nA: b\r\n\r\n",
    "GET\nHTTP/1.0 500 Failed\nConnection: close\n\nuntil the end",
    "HEAD\nHTTP/1.1 200 OK\r\nContent-Length: 2000\r\n\r\n",
    "UPGRADE\nHTTP/1.1 101 Switching Protocols\r\nUpgrade: SPDY/3.1\r\n\r\nbytes"};

}  // namespace

Parsers http_parsers() {
  return {{"http1/server", read_h1_requests, written(h1_requests)},
          {"http1/client", read_h1_response, written(h1_responses)},
          {"http1/target", read_request_target, written({"/a%2Fb?c=d+e&f", "https://a:1/b?c"})},
          {"http2/server", read_h2_requests, h2_request_seeds},
          {"http2/grpc-server", read_grpc_requests, grpc_request_seeds},
          {"http2/grpc-client", read_grpc_answer<false>, grpc_answer_seeds},
          {"http2/grpc-stream", read_grpc_answer<true>, grpc_answer_seeds}};
}

}  // namespace shoal::fuzz
