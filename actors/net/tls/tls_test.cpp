#include <gtest/gtest.h>
#include <sys/stat.h>

#include <fstream>

#include "actors/net/tls/authority.hpp"
#include "actors/net/tls/foreign_certificates.hpp"
#include "actors/net/tls/jwt.hpp"
#include "actors/net/tls/openssl_types.hpp"
#include "actors/net/tls/pem_file.hpp"
#include "actors/net/tls/token.hpp"
#include "schema/base/base64.hpp"
#include "schema/base/files.hpp"
#include "schema/codec/pkix/x509.hpp"

namespace shoal::tls {
namespace {

const WallTime now = wall_from_unix_ns(1'800'000'000'000'000'000);
using Use = Certificate::Use;

Authority authority() {
  return std::move(Authority::create("shoal-ca", now)).value();
}

TEST(Authority, a_client_leaf_carries_user_groups_and_dates) {
  Authority ca = authority();
  auto pair = ca.issue_client("alice", {"system:masters", "dev"}, now);
  ASSERT_TRUE(pair.ok()) << pair.status().to_string();
  auto leaf = Certificate::from_pem(pair->certificate_pem);
  ASSERT_TRUE(leaf.ok());
  Identity identity = leaf->identity();
  EXPECT_EQ(identity.common_name, "alice");
  EXPECT_EQ(identity.organizations, (std::vector<std::string>{"system:masters", "dev"}));
  EXPECT_EQ(identity.serial.size(), 32u);
  EXPECT_EQ(identity.not_after, now + leaf_life);
  EXPECT_TRUE(leaf->verified_by(ca.certificate(), Use::client, now).ok());
  EXPECT_FALSE(leaf->verified_by(ca.certificate(), Use::server, now).ok());
}

TEST(Authority, the_label_of_an_issued_key_names_its_algorithm) {
  const std::string pem = authority().issue_client("alice", {}, now)->key_pem;
  EXPECT_TRUE(pem.starts_with("-----BEGIN EC PRIVATE KEY-----\n"));
  EXPECT_TRUE(PrivateKey::from_pem(pem).ok());
}

std::string der(char tag, const std::string& content) {
  return std::string{tag, '\x82', char(content.size() >> 8), char(content.size())} + content;
}

std::string der_number(size_t bytes) {
  return der('\x02', std::string(bytes, '\x7f'));
}

std::string pem_of(const std::string& label, const std::string& content) {
  const std::string text = encode_base64(der('\x30', content));
  std::string lines;
  for (size_t at = 0; at < text.size(); at += 64) lines += text.substr(at, 64) + "\n";
  return "-----BEGIN " + label + "-----\n" + lines + "-----END " + label + "-----\n";
}

const std::string version_0("\x02\x01\x00", 3);

// OpenSSL would need minutes for each of these keys, so the test would time out.
TEST(PrivateKey, is_refused_before_a_long_computation) {
  const std::string dsa_id = der('\x06', "\x2a\x86\x48\xce\x38\x04\x01");
  const std::string group = der('\x30', der_number(20'000) + der_number(32) + der_number(2000));
  const std::string dsa = version_0 + der('\x30', dsa_id + group) + der('\x04', der_number(20'000));
  for (const char* label : {"PRIVATE KEY", "RSA PRIVATE KEY", "EC PRIVATE KEY"})
    EXPECT_FALSE(PrivateKey::from_pem(pem_of(label, dsa)).ok()) << label;
  // RFC 8018: PBES2 with 2,139,062,143 rounds of PBKDF2, and AES-128.
  const std::string pkcs5 = "\x2a\x86\x48\x86\xf7\x0d\x01\x05",
                    block = der('\x04', std::string(16, 'x'));
  const std::string rounds =
      der('\x30', der('\x06', pkcs5 + "\x0c") + der('\x30', block + der_number(4)));
  const std::string cipher =
      der('\x30', der('\x06', "\x60\x86\x48\x01\x65\x03\x04\x01\x02") + block);
  const std::string scheme =
      der('\x30', der('\x06', pkcs5 + "\x0d") + der('\x30', rounds + cipher));
  EXPECT_FALSE(PrivateKey::from_pem(pem_of("ENCRYPTED PRIVATE KEY", scheme + block)).ok());
}

TEST(Parsing, refuses_curves_on_which_decoding_can_take_long) {
  for (const char* key : {named_curve_key, unnamed_curve_key, p224_key}) {
    SCOPED_TRACE(key);
    const bool is_cheap = key == named_curve_key;
    const KeyPair pair = foreign_certificate(key);
    const std::string certificate = pem_blocks(pair.certificate_pem).at(0).der;
    EXPECT_EQ(Certificate::from_pem(pair.certificate_pem).ok(), is_cheap);
    EXPECT_EQ(Certificate::from_der(certificate).ok(), is_cheap);
    EXPECT_EQ(pkix::is_authority_certificate(certificate).has_value(), is_cheap);
    EXPECT_EQ(PrivateKey::from_pem(pair.key_pem).ok(), is_cheap);
    const std::string request = foreign_certificate(key, true).certificate_pem;
    EXPECT_EQ(parse_signing_request(request).ok(), is_cheap);
    EXPECT_EQ(pkix::decode_signing_request(pem_blocks(request).at(0).der).ok(), is_cheap);
  }
}

TEST(PrivateKey, is_refused_if_a_number_would_make_signatures_slow) {
  const auto pem_with = [](const std::vector<size_t>& sizes) {
    std::string numbers = version_0;
    for (const size_t size : sizes) numbers += der_number(size);
    return pem_of("RSA PRIVATE KEY", numbers);
  };
  // RFC 8017: the modulus, two exponents, two primes, their exponents and the coefficient.
  const std::vector<size_t> usual{256, 3, 256, 128, 128, 128, 128, 128};
  EXPECT_EQ(PrivateKey::from_pem(pem_with(usual)).status().message(), "");
  for (size_t i = 1; i < usual.size(); ++i) {
    auto sizes = usual;
    sizes[i] += 100;
    EXPECT_FALSE(PrivateKey::from_pem(pem_with(sizes)).ok()) << i;
  }
}

TEST(Authority, a_leaf_is_refused_outside_its_validity_and_by_another_authority) {
  Authority ca = authority();
  auto leaf = Certificate::from_pem(ca.issue_client("alice", {}, now)->certificate_pem);
  EXPECT_FALSE(leaf->verified_by(ca.certificate(), Use::client, now + leaf_life + 1s).ok());
  EXPECT_FALSE(leaf->verified_by(ca.certificate(), Use::client, now - backdate - 1s).ok());
  EXPECT_FALSE(leaf->verified_by(authority().certificate(), Use::client, now).ok());
}

TEST(Authority, rotation_is_due_from_two_thirds_of_the_life) {
  auto leaf = Certificate::from_pem(authority().issue_client("a", {}, now)->certificate_pem);
  EXPECT_FALSE(leaf->due_for_rotation(now + 15h));
  EXPECT_TRUE(leaf->due_for_rotation(now + 17h));
}

TEST(Authority, rotation_is_due_when_the_clock_was_set_back_far) {
  auto leaf = Certificate::from_pem(authority().issue_client("a", {}, now)->certificate_pem);
  EXPECT_FALSE(leaf->due_for_rotation(now - 11h));
  EXPECT_TRUE(leaf->due_for_rotation(now - 13h));
  EXPECT_TRUE(leaf->due_for_rotation(now - 24h * 365));
}

TEST(Authority, survives_a_pem_round_trip_and_refuses_a_foreign_key) {
  Authority ca = authority();
  auto again = Authority::from_pem(ca.certificate().to_pem(), ca.key().to_pem());
  ASSERT_TRUE(again.ok());
  EXPECT_EQ(again->pin(), ca.pin());
  EXPECT_FALSE(Authority::from_pem(ca.certificate().to_pem(), authority().key().to_pem()).ok());
}

TEST(Authority, refuses_names_that_do_not_fit) {
  Authority ca = authority();
  EXPECT_FALSE(ca.issue_client("", {}, now).ok());
  EXPECT_FALSE(ca.issue_client(std::string(65, 'x'), {}, now).ok());
  EXPECT_FALSE(ca.issue_client("a\nb", {}, now).ok());
  EXPECT_FALSE(ca.issue_server("n", {{}, {"300.1.1.1"}}, now).ok());
}

TEST(SigningRequest, round_trips_and_a_changed_byte_is_refused) {
  auto key = PrivateKey::generate();
  LeafRequest asked{.common_name = "system:node:n1",
                    .organizations = {"system:nodes"},
                    .names = {{"n1"}, {"10.0.0.1", "fd00::1"}}};
  auto pem = make_signing_request(*key, asked);
  ASSERT_TRUE(pem.ok());
  auto read = parse_signing_request(*pem);
  ASSERT_TRUE(read.ok()) << read.status().to_string();
  EXPECT_EQ(read->common_name, "system:node:n1");
  EXPECT_EQ(read->names.dns, asked.names.dns);
  EXPECT_EQ(read->names.ips, asked.names.ips);
  EXPECT_TRUE(read->public_key == key->public_key());
  std::string broken = *pem;
  broken[broken.size() / 2] = broken[broken.size() / 2] == 'A' ? 'B' : 'A';
  EXPECT_FALSE(parse_signing_request(broken).ok());
}

TEST(SigningRequest, is_signed_only_for_the_subject_that_was_approved) {
  const Authority ca = authority();
  const auto key = PrivateKey::generate();
  const auto pem = make_signing_request(
      *key, {.common_name = "alice", .organizations = {"developers"}, .names = {{"ignored"}, {}}});
  SigningOrder order{.request_pem = *pem,
                     .common_name = "alice",
                     .organizations = {"developers"},
                     .names = {},
                     .digital_signature = true,
                     .client = true,
                     .not_before = now,
                     .not_after = now + std::chrono::hours(1)};
  const auto issued = ca.sign_request(order);
  ASSERT_TRUE(issued.ok()) << issued.status().to_string();
  const auto certificate = *Certificate::from_pem(*issued);
  EXPECT_EQ(certificate.identity().common_name, "alice");
  EXPECT_EQ(certificate.identity().organizations, order.organizations);
  EXPECT_TRUE(certificate.public_key() == key->public_key());
  EXPECT_EQ(certificate.not_after(), order.not_after);
  EXPECT_TRUE(certificate.verified_by(ca.certificate(), Certificate::Use::client, now).ok());
  EXPECT_FALSE(certificate.verified_by(ca.certificate(), Certificate::Use::server, now).ok());
  order.organizations = {"guests"};
  EXPECT_EQ(ca.sign_request(order).status().code(), Code::bad_request);
}

TEST(KeySet, contains_the_keys_that_were_printed) {
  const auto key = PrivateKey::generate();
  const std::string printed = *json_web_key(key->public_key());
  const auto read = read_key_set(R"({"keys":[{"kty":"oct"},)" + printed + "]}");
  ASSERT_TRUE(read.ok()) << read.status().to_string();
  ASSERT_EQ(read->size(), 1u);
  EXPECT_EQ(read->front().id, key_id(key->public_key()));
  EXPECT_TRUE(read->front().key == key->public_key());
  EXPECT_EQ(read_key_set(R"({"keys":[]})").status().code(), Code::invalid);
  EXPECT_EQ(read_key_set("[").status().code(), Code::invalid);
}

TEST(Parsing, survives_arbitrary_bytes) {
  std::string pem = authority().certificate().to_pem();
  uint64_t state = 7;
  for (int i = 0; i < 3000; ++i) {
    std::string text = pem;
    for (int n = 0; n < 3; ++n) {
      state = state * 6364136223846793005u + 1442695040888963407u;
      text[(state >> 33) % text.size()] = static_cast<char>(state >> 25);
    }
    if (auto certificate = Certificate::from_pem(text)) (void)certificate->identity();
    (void)PrivateKey::from_pem(text);
    (void)parse_signing_request(text);
  }
  EXPECT_FALSE(Certificate::from_pem("").ok());
}

TEST(Token, random_tokens_differ_and_have_their_length) {
  EXPECT_EQ(random_token(16).size(), 16u);
  EXPECT_NE(random_token(16), random_token(16));
  EXPECT_TRUE(constant_time_equal("abc", "abc"));
  EXPECT_FALSE(constant_time_equal("abc", "abd"));
  EXPECT_FALSE(constant_time_equal("abc", "abcd"));
}

TEST(Token, base64url_has_one_spelling_for_each_value) {
  for (std::string text : {"", "f", "fo", "foo", "foob", "\xff\xfe\xfd"}) {
    EXPECT_EQ(*decode_base64url(encode_base64url(text)), text);
  }
  EXPECT_EQ(encode_base64("foob"), "Zm9vYg==");
  EXPECT_FALSE(decode_base64url("Zg==").ok());
  EXPECT_FALSE(decode_base64url("Zh").ok());
  EXPECT_FALSE(decode_base64url("Z").ok());
}

TEST(PemFile, is_private_and_others_are_refused) {
  std::string path = testing::TempDir() + "shoal-pem-" + random_token(8);
  ASSERT_TRUE(write_private_file(path, "secret").ok());
  struct stat facts{};
  ASSERT_EQ(stat(path.c_str(), &facts), 0);
  EXPECT_EQ(facts.st_mode & 0777, 0600u);
  EXPECT_EQ(*read_private_file(path), "secret");
  chmod(path.c_str(), 0640);
  EXPECT_EQ(read_private_file(path).status().code(), Code::forbidden);
  unlink(path.c_str());
  EXPECT_EQ(read_private_file(path).status().code(), Code::not_found);
}

}  // namespace
}  // namespace shoal::tls
