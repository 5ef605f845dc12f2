#include <gtest/gtest.h>

#include <map>

#include "schema/base/json/lookup.hpp"
#include "schema/base/json/writer.hpp"
#include "schema/codec/oci/digest.hpp"
#include "schema/codec/oci/loadable.hpp"
#include "schema/codec/oci/name.hpp"

namespace shoal::oci {
namespace {

const std::string some_digest = digest_of("");

std::string parts_of(const std::string& text) {
  const auto name = parse_name(text);
  return name.ok() ? name->registry + "|" + name->path + "|" + name->tag : "refused";
}

TEST(Name, has_a_registry_only_if_its_first_part_looks_like_a_host) {
  EXPECT_EQ(parts_of("app"), "|app|latest");
  EXPECT_EQ(parts_of("app.js:v1.2_A"), "|app.js|v1.2_A");
  EXPECT_EQ(parts_of("team/a__b--c"), "|team/a__b--c|latest");
  EXPECT_EQ(parts_of("localhost/app"), "localhost|app|latest");
  EXPECT_EQ(parts_of("host:5000/a/b:1"), "host:5000|a/b|1");
  EXPECT_EQ(parts_of("r.example/app@" + some_digest), "r.example|app|");
}

TEST(Name, refuses_what_the_runtime_refuses) {
  for (const char* text : {"", "App", "-app", "a//b", "a/", "a..b", "a___b", "app:", "app:-1",
                           "a b", "app@sha256:12", "r.example/", "https://r.example/app", "../app"})
    EXPECT_EQ(parts_of(text), "refused") << text;
  EXPECT_EQ(parts_of(std::string(256, 'a')), "refused");
}

TEST(Name, is_completed_with_the_default_registry) {
  const auto full = [](const std::string& text) {
    return full_name(*parse_name(text), "hub.example").text();
  };
  EXPECT_EQ(full("app"), "hub.example/library/app:latest");
  EXPECT_EQ(full("index.hub.example/team/app:1"), "hub.example/team/app:1");
  EXPECT_EQ(full("r.example/app:1@" + some_digest), "r.example/app@" + some_digest);
}

TEST(Name, with_a_registry_fits_no_image_of_another_one) {
  const auto fit = [](const char* asked, const char* stored) {
    return repository_fit(*parse_name(asked), *parse_name(stored));
  };
  EXPECT_EQ(fit("a.example/app", "a.example/app"), Fit::exact);
  EXPECT_EQ(fit("app", "localhost/app"), Fit::loose);
  EXPECT_EQ(fit("app", "hub.example/library/app"), Fit::loose);
  EXPECT_EQ(fit("hub.example/library/app", "app"), Fit::loose);
  EXPECT_EQ(fit("a.example/app", "b.example/app"), Fit::none);
  EXPECT_EQ(fit("a.example/app", "app"), Fit::none);
  EXPECT_EQ(fit("app", "team/app"), Fit::none);
}

class Variants : public testing::Test {
 protected:
  json::Value add(const json::Value& document) {
    const std::string text = json::print(document);
    texts_[digest_of(text)] = text;
    return descriptor_of({digest_of(text), text.size()}, "");
  }
  json::Value manifest(const char* system, const char* architecture, size_t diff_ids = 1) {
    const json::Value rootfs = json::Members{{"diff_ids", json::Array(diff_ids, some_digest)}};
    const auto config =
        add(json::Members{{"os", system}, {"architecture", architecture}, {"rootfs", rootfs}});
    return add(json::Members{{"config", config},
                             {"layers", json::Array(1, descriptor_of({some_digest, 1}, ""))}});
  }
  json::Value index(json::Array manifests) { return add(json::Members{{"manifests", manifests}}); }

  std::string architectures(const json::Value& root) {
    const auto found = variants_of(*read_descriptor(root), [&](const Blob& blob) {
      return texts_.contains(blob.digest) ? Result<std::string>(texts_.at(blob.digest))
                                          : Status(Code::not_found, "absent");
    });
    if (!found.ok()) return found.status().message();
    std::string text;
    for (const Variant& variant : *found) text += variant.architecture + " ";
    return text;
  }

  std::map<std::string, std::string> texts_;
};

TEST_F(Variants, leave_out_absent_manifests_and_other_systems) {
  const json::Value absent = descriptor_of({some_digest, 5}, "");
  const json::Value inner = index({absent, manifest("linux", "arm64")});
  EXPECT_EQ(architectures(index({manifest("windows", "amd64"), inner, manifest("linux", "amd64")})),
            "arm64 amd64 ");
  EXPECT_EQ(architectures(manifest("windows", "amd64")), "it contains no image for Linux");
}

TEST_F(Variants, need_consistent_documents) {
  EXPECT_TRUE(architectures(manifest("linux", "amd64", 2)).ends_with("the layers of its manifest"));
  const json::Value root = manifest("linux", "amd64");
  texts_.at(read_descriptor(root)->digest).back() = ' ';
  EXPECT_TRUE(architectures(root).ends_with("is damaged"));
}

TEST_F(Variants, cost_bounded_work) {
  json::Value root = manifest("linux", "amd64");
  for (int depth = 0; depth < 40; ++depth) root = index({root, root});
  EXPECT_EQ(architectures(root), "the image has more than 64 manifests");
}

TEST(Loadable, has_no_name_or_digest_that_is_known_without_the_secret) {
  const Variant variant{{}, {{some_digest, 7}}, "amd64", {some_digest}, {}};
  for (const char* magic : {"\x1f\x8b\x08\x01", "\x28\xb5\x2f\xfd", "\x5f\x2a\x4d\x18", "bin/"}) {
    const Loadable a = private_image("name", "a", variant, {{"/layer", magic}});
    const Loadable b = private_image("name", "b", variant, {{"/layer", magic}});
    ASSERT_EQ(a.size(), 4u);
    for (size_t i = 0; i < 3; ++i) {
      EXPECT_NE(a[i].name, b[i].name);
      EXPECT_NE(a[i].content, b[i].content);
    }
    EXPECT_EQ(a[1].in_blocks, std::string(magic) == "bin/");
    const json::Array diff_ids =
        json::list_at(json::at(*json::parse(a[2].content), "rootfs"), "diff_ids");
    EXPECT_TRUE(diff_ids == (json::Array{digest_of(a[0].content), some_digest}));
  }
}

TEST(Loadable, marks_only_the_last_block_of_a_layer) {
  const TarFile even{"a", "", "/a", 2 * piece_bytes, true},
      odd{"a", "", "/a", piece_bytes + 1, true};
  EXPECT_EQ(piece_header(even, 0), std::string("\0\0\x10", 3));
  EXPECT_EQ(piece_header(even, piece_bytes), std::string("\x01\0\x10", 3));
  EXPECT_EQ(piece_header(odd, piece_bytes), std::string("\x09\0\0", 3));
  EXPECT_EQ(even.size(), 2 * piece_bytes + 6);
  EXPECT_EQ(odd.size(), piece_bytes + 7);
}

TEST(Loadable, has_sizes_from_8_gib_in_binary) {
  const uint64_t large = uint64_t{1} << 33;
  EXPECT_EQ(tar_header({"a", "", "/a", large - 1}).substr(124, 11), "77777777777");
  EXPECT_EQ(tar_header({"a", "", "/a", large}).substr(124, 12),
            std::string("\x80\0\0\0\0\0\0\x02\0\0\0\0", 12));
}

}  // namespace
}  // namespace shoal::oci
