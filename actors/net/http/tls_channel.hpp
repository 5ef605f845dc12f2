#pragma once
// TLS for server and client connections, working on bytes in memory. A TlsContext holds the
// configuration and is immutable and shared. A TlsChannel belongs to one connection and is not
// thread safe.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "actors/net/tls/certificate.hpp"
#include "schema/base/result.hpp"

namespace shoal::http {

// How a client verifies the server: with a CA, with the hash of a key, or not at all.
struct TlsClientRules {
  std::string ca_pem;       // trust certificates signed by this CA
  std::string ca_pin;       // or trust a chain that contains this key
  bool insecure = false;    // or trust every server
  std::string server_name;  // DNS name or IP address that the certificate must contain
  tls::KeyPair certificate;
};

class TlsContext {
 public:
  // If `client_ca_pem` is set, clients are asked for a certificate. A certificate that is not
  // accepted does not end the connection; see TlsChannel::peer_error(). Its dates are compared
  // with `clock`, which must outlive the context, or else with the machine's clock.
  static Result<std::shared_ptr<const TlsContext>> server(const tls::KeyPair& certificate,
                                                          const std::string& client_ca_pem,
                                                          const Clock* clock = nullptr);
  static Result<std::shared_ptr<const TlsContext>> client(const TlsClientRules& rules);
  // TLS 1.3 in which both sides must present a certificate and prove that they have its key. The
  // certificate is not verified: the caller identifies the peer by TlsChannel::peer_certificate().
  enum class Side : uint8_t { client, server };
  static Result<std::shared_ptr<const TlsContext>> mutual(const tls::KeyPair& certificate,
                                                          Side side);
  // A server that continues each handshake with the context for the name that the client asks for
  // (SNI). If `choose` returns null, the handshake fails. It is called on I/O threads.
  using Chooser = std::function<std::shared_ptr<const TlsContext>(const std::string& name)>;
  static std::shared_ptr<const TlsContext> by_server_name(Chooser choose);
  struct Impl;
  explicit TlsContext(std::unique_ptr<Impl> impl);
  ~TlsContext();
  const Impl& impl() const { return *impl_; }

 private:
  std::unique_ptr<Impl> impl_;
};

class TlsChannel {
 public:
  explicit TlsChannel(std::shared_ptr<const TlsContext> context);
  ~TlsChannel();

  // Processes input from the socket. Appends decrypted data to `plain`, and data to send to
  // `cipher`. A client must call it once with empty input to start the handshake. After an error,
  // send `cipher` (it contains an alert) and close the connection.
  Status receive(std::string_view input, std::string& plain, std::string& cipher);
  Status send(std::string_view plain, std::string& cipher);
  void close(std::string& cipher);  // sends close_notify
  bool began() const;               // on a server: the client's first message has arrived
  bool established() const;
  bool ended() const;                         // the peer has sent close_notify
  bool http2() const;                         // negotiated with ALPN
  std::optional<tls::Identity> peer() const;  // of the verified client certificate
  std::string peer_error() const;             // why the client's certificate was not accepted
  std::optional<tls::Certificate> peer_certificate() const;  // whether it was accepted or not

 private:
  struct Impl;
  std::unique_ptr<Impl> impl_;
};

}  // namespace shoal::http
