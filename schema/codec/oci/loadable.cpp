#include "schema/codec/oci/loadable.hpp"

#include <fmt/format.h>

#include "schema/base/json/writer.hpp"
#include "schema/codec/oci/digest.hpp"

namespace shoal::oci {
namespace {

using namespace std::string_literals;

constexpr size_t block_bytes = 512, zstd_block_header_bytes = 3;

TarFile named_by_digest(const std::string& content) {
  return {hex_of(digest_of(content)), content};
}

std::string little_endian(uint64_t number, size_t bytes) {
  std::string out;
  for (size_t i = 0; i < bytes; ++i) out += char(number >> (8 * i));
  return out;
}

// RFC 8878: a frame without a size and a checksum, whose window is one piece.
std::string zstd_frame_header() {
  return "\x28\xb5\x2f\xfd\x00\x38"s;
}

std::string zstd_raw_block_header(uint64_t size, bool last) {
  return little_endian(size << 3 | uint64_t{last}, zstd_block_header_bytes);
}

// containerd 1.6 does not recognize a stream that begins with a skippable frame, so an empty frame
// comes first.
std::string empty_zstd_stream(const std::string& comment) {
  return zstd_frame_header() + zstd_raw_block_header(0, true) + "\x50\x2a\x4d\x18" +
         little_endian(comment.size(), 4) + comment;
}

// RFC 1952: a header with a comment, an empty deflate block, the checksum and the size.
std::string empty_gzip_stream(const std::string& comment) {
  return "\x1f\x8b\x08\x10\0\0\0\0\0\xff"s + comment + "\0\x03\0"s + std::string(8, '\0');
}

// Both formats allow several streams in a row, so the layer keeps its diff ID.
TarFile with_secret(const std::string& secret, const Blob& blob, const LayerFile& layer) {
  const std::string& magic = layer.magic;
  const bool gzip = magic.starts_with("\x1f\x8b\x08");
  const bool zstd = magic == "\x28\xb5\x2f\xfd" ||
                    (magic.ends_with("\x2a\x4d\x18") && (magic.front() & 0xf0) == 0x50);
  TarFile file{hex_of(digest_of(secret + blob.digest)),
               gzip ? empty_gzip_stream(secret) : empty_zstd_stream(secret), layer.path, blob.size,
               !gzip && !zstd};
  if (file.in_blocks) file.content += zstd_frame_header();
  return file;
}

// Only these members are written: Go ignores the case of keys, so any other one could replace them.
Loadable with_documents(Loadable layers, const std::string& name, const Variant& variant) {
  json::Array files, diff_ids(variant.diff_ids.begin(), variant.diff_ids.end());
  for (const TarFile& layer : layers) files.emplace_back(layer.name);
  const json::Value config =
      json::Members{{"architecture", variant.architecture},
                    {"os", "linux"},
                    {"config", variant.settings},
                    {"rootfs", json::Members{{"type", "layers"}, {"diff_ids", diff_ids}}}};
  layers.push_back(named_by_digest(json::print(config)));
  const json::Value image = json::Members{
      {"Config", layers.back().name}, {"RepoTags", json::Array(1, name)}, {"Layers", files}};
  // It comes last, so that containerd refuses an archive that ends early.
  layers.push_back({"manifest.json", json::print(json::Array(1, image))});
  return layers;
}

}  // namespace

uint64_t TarFile::size() const {
  const uint64_t blocks = in_blocks ? (path_bytes + piece_bytes - 1) / piece_bytes : 0;
  return content.size() + path_bytes + blocks * zstd_block_header_bytes;
}

std::string piece_header(const TarFile& file, uint64_t offset) {
  if (!file.in_blocks) return {};
  const uint64_t left = file.path_bytes - offset;
  return zstd_raw_block_header(std::min<uint64_t>(left, piece_bytes), left <= piece_bytes);
}

std::string tar_header(const TarFile& file) {
  constexpr size_t mode_at = 100, size_at = 124, sum_at = 148, type_at = 156, magic_at = 257;
  constexpr uint64_t octal_end = uint64_t{1} << 33;
  std::string header(block_bytes, '\0');
  const auto put = [&](size_t at, std::string_view text) { header.replace(at, text.size(), text); };
  put(0, file.name);
  put(mode_at, "0000755");
  if (file.size() < octal_end) {
    put(size_at, fmt::format("{:011o}", file.size()));
  } else {
    header[size_at] = '\x80';  // the size follows in binary
    for (size_t i = 0; i < 8; ++i) header[size_at + 11 - i] = char(file.size() >> (8 * i));
  }
  put(type_at, "0");
  put(magic_at, "ustar  ");
  put(sum_at, "        ");
  unsigned sum = 0;
  for (const unsigned char byte : header) sum += byte;
  put(sum_at, fmt::format("{:06o}", sum) + '\0');
  return header;
}

std::string tar_padding(const TarFile& file) {
  return std::string((block_bytes - file.size() % block_bytes) % block_bytes, '\0');
}

std::string tar_end() {
  return std::string(2 * block_bytes, '\0');
}

Loadable private_image(const std::string& name, const std::string& secret, const Variant& variant,
                       const std::vector<LayerFile>& layers) {
  Loadable files = {named_by_digest(tar_end() + secret)};
  for (size_t i = 0; i < layers.size(); ++i)
    files.push_back(with_secret(secret, variant.layers.at(i), layers[i]));
  Variant extended = variant;
  extended.diff_ids.insert(extended.diff_ids.begin(), digest_of(files.front().content));
  return with_documents(std::move(files), name, extended);
}

Loadable pause_image(const std::string& name, std::string program) {
  const TarFile file{"pause", std::move(program)};
  const TarFile layer =
      named_by_digest(tar_header(file) + file.content + tar_padding(file) + tar_end());
  Variant variant;
  variant.architecture = own_architecture();
  variant.diff_ids.push_back(digest_of(layer.content));
  variant.settings =
      json::Members{{"User", "65535:65535"}, {"Entrypoint", json::Array(1, "/pause")}};
  return with_documents({layer}, name, variant);
}

std::string_view own_architecture() {
#if defined(__x86_64__)
  return "amd64";
#elif defined(__aarch64__)
  return "arm64";
#else
#error "Add the name that Go has for this architecture."
#endif
}

}  // namespace shoal::oci
