#include "node/identity/renewable_certificate.hpp"

#include <gtest/gtest.h>

#include "actors/net/tls/authority.hpp"

namespace shoal::identity {
namespace {

constexpr WallTime begin{1'800'000'000s};

struct Place {
  tls::Authority authority = *tls::Authority::create("ca", begin);
  int installed = 0;
  Status refusal;
  RenewableCertificate certificate{
      "server", [this](WallTime now) { return authority.issue_server("n1", {}, now); },
      [this](const tls::KeyPair&) {
        if (refusal.ok()) ++installed;
        return refusal;
      }};
  // How many certificates a check at this time installs.
  int at(Duration since_begin) {
    const int before = installed;
    (void)certificate.renew(begin + since_begin);
    return installed - before;
  }
};

TEST(RenewableCertificate, is_replaced_before_it_expires) {
  Place place;
  EXPECT_EQ(place.at(0s), 1);
  EXPECT_EQ(place.at(1min), 0);
  EXPECT_EQ(place.at(15h), 0);
  EXPECT_EQ(place.at(16h), 1);
  EXPECT_EQ(place.at(17h), 0);
}

TEST(RenewableCertificate, is_replaced_after_the_clock_was_corrected) {
  Place place;
  place.at(24h * 365);
  EXPECT_EQ(place.at(0s), 1) << "it was made by a clock that was a year ahead";
  EXPECT_EQ(place.at(1min), 0);
  EXPECT_EQ(place.at(24h * 365), 1) << "it has expired";
}

TEST(RenewableCertificate, is_created_again_if_it_could_not_be_installed) {
  Place place;
  place.refusal = Status(Code::internal, "no");
  EXPECT_EQ(place.certificate.renew(begin).message(), "server: no");
  place.refusal = {};
  EXPECT_EQ(place.at(1min), 1);
}

TEST(RenewableCertificate, is_replaced_when_its_file_has_changed) {
  const auto authority = *tls::Authority::create("ca", begin);
  tls::KeyPair file = *authority.issue_server("n1", {}, begin);
  int installed = 0;
  RenewableCertificate certificate{"server", [&](WallTime) { return file; },
                                   [&](const tls::KeyPair&) {
                                     ++installed;
                                     return Status();
                                   },
                                   RenewableCertificate::Source::file};
  EXPECT_TRUE(certificate.renew(begin).ok());
  EXPECT_TRUE(certificate.renew(begin + 23h).ok());
  EXPECT_EQ(installed, 1);
  file = *authority.issue_server("n1", {}, begin);
  EXPECT_TRUE(certificate.renew(begin + 23h).ok());
  EXPECT_EQ(installed, 2);
}

}  // namespace
}  // namespace shoal::identity
