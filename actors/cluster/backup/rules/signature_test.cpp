#include "actors/cluster/backup/rules/signature.hpp"

#include <gtest/gtest.h>

#include "schema/base/sha256.hpp"

namespace shoal::backup {
namespace {

// The examples in Amazon's documentation.
TEST(Signatures, are_the_documented_ones) {
  const Bucket bucket{.endpoint = "https://examplebucket.s3.amazonaws.com:443",
                      .region = "us-east-1",
                      .access_key_id = "AKIAIOSFODNN7EXAMPLE",
                      .secret_access_key = "wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY"};
  EXPECT_TRUE(signed_url(bucket, "GET", "/test.txt", {}, 1369353600, 86400)
                  .ends_with("=aeeed9bbccd4d02ee5c0109b86d86835f995330da4c265957d157751f604d404"));
  const auto headers =
      signed_headers(bucket, "GET", "/?max-keys=2&prefix=J", sha256_hex(""), 1369353600);
  EXPECT_TRUE(headers.back().ends_with(
      "=34b48302e7b5fa45bde8084f4b7868a86f0a534bc59db6670ed5711ef69dc6f7"));
}

}  // namespace
}  // namespace shoal::backup
