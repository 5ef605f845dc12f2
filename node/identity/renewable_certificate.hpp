#pragma once
// RenewableCertificate is one certificate that this node presents. A certificate that the cluster's
// authority issues is replaced before it expires and after the wall clock was set back. One from a
// file is replaced when the file has changed. Not thread safe.

#include <functional>
#include <optional>
#include <string>

#include "actors/net/tls/certificate.hpp"
#include "schema/base/result.hpp"
#include "schema/base/time.hpp"

namespace shoal::identity {

class RenewableCertificate {
 public:
  using Make = std::function<Result<tls::KeyPair>(WallTime now)>;
  using Install = std::function<Status(const tls::KeyPair&)>;

  enum class Source : uint8_t { authority, file };

  // `name` is for errors. `install` puts a new certificate into use; if it fails, the next call of
  // renew() tries again with another one.
  RenewableCertificate(std::string name, Make make, Install install,
                       Source source = Source::authority)
      : name_(std::move(name)),
        make_(std::move(make)),
        install_(std::move(install)),
        source_(source) {}

  // Makes and installs a certificate if there is none yet or the installed one must be replaced.
  [[nodiscard]] Status renew(WallTime now);
  // The next call of renew() installs a certificate in any case.
  void expire() { installed_.reset(); }

 private:
  std::string name_;
  Make make_;
  Install install_;
  Source source_;
  std::optional<tls::Certificate> installed_;
};

inline Status RenewableCertificate::renew(WallTime now) {
  const bool issued = source_ == Source::authority;
  if (issued && installed_ && !installed_->due_for_rotation(now)) return {};
  auto pair = make_(now);
  if (!pair.ok()) return {pair.status().code(), name_ + ": " + pair.status().message()};
  auto certificate = tls::Certificate::from_pem(pair->certificate_pem);
  if (certificate.ok() && installed_ && installed_->to_der() == certificate->to_der()) return {};
  Status status = certificate.ok() ? install_(*pair) : certificate.status();
  if (!status.ok()) return {status.code(), name_ + ": " + status.message()};
  installed_ = std::move(*certificate);
  return {};
}

}  // namespace shoal::identity
