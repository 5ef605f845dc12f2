// capnpc-shoal-sdk: generates the C++ header of a controller's schema. shoal_add_controller() runs
//
//   capnp compile -o- website.capnp | capnpc-shoal-sdk website.capnp build/website.capnp.hpp

#include <fstream>
#include <iostream>
#include <iterator>

#include "tools/sdk/cpp/generator/schema.hpp"

int main(int argc, char** argv) {
  using namespace shoal::sdk::generator;
  if (argc != 3) {
    std::cerr << "usage: capnp compile -o- SCHEMA | capnpc-shoal-sdk SCHEMA HEADER\n";
    return 2;
  }
  const std::string request(std::istreambuf_iterator<char>(std::cin), {});
  if (request.empty()) return 1;  // capnp has printed its error
  const auto schema = read_schema(request);
  if (!schema.ok()) {
    std::cerr << argv[1] << ": error: " << schema.status().message() << "\n";
    return 1;
  }
  if (std::ofstream(argv[2]) << header_of(*schema) << std::flush) return 0;
  std::cerr << "capnpc-shoal-sdk: cannot write " << argv[2] << "\n";
  return 1;
}
