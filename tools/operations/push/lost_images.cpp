#include "tools/operations/push/lost_images.hpp"

#include <fmt/format.h>

#include "schema/kinds/images/image_constants.hpp"

namespace shoal::push {
namespace {

constexpr size_t image_lines_max = 50;

std::string line_of_image(const images::PushedImage& image) {
  const std::string& namespace_ = image.metadata.namespace_;
  return fmt::format("{}@{} (shoal push {})", image.spec.image, image.spec.digest,
                     namespace_ == images::shared_namespace ? "-A" : "-n " + namespace_);
}

}  // namespace

std::vector<std::string> all_images(const objects::View& view) {
  std::vector<std::string> lines;
  for (const auto& image : view.list<images::PushedImage>(""))
    lines.push_back(line_of_image(*image));
  return lines;
}

std::vector<std::string> lost_images(const objects::View& view) {
  std::vector<std::string> lines;
  for (const auto& image : view.list<images::PushedImage>(""))
    if (image->status.nodes.empty() && !image->status.problems.empty())
      lines.push_back(line_of_image(*image));
  return lines;
}

std::string image_lines(const std::vector<std::string>& images) {
  std::string text;
  for (size_t i = 0; i < std::min(images.size(), image_lines_max); ++i) text += "\n  " + images[i];
  if (images.size() > image_lines_max)
    text += fmt::format("\n  and {} more; see `kubectl get pushedimages -A`",
                        images.size() - image_lines_max);
  return text;
}

}  // namespace shoal::push
