#include "schema/base/instances/common_templates.hpp"

template class std::basic_string<char>;
template class std::basic_string_view<char>;
template class std::vector<std::string>;
template class std::vector<std::string_view>;
template class std::vector<std::pair<std::string, std::string>>;
template class std::vector<shoal::json::Member>;
template class std::vector<shoal::json::Value>;
template class shoal::Result<std::string>;
template class shoal::Result<shoal::json::Value>;
