#pragma once
// The templates that nearly all batches use. This file is a part of their precompiled header, so
// only common_templates.cpp generates their code. In C++20, libstdc++ does not do that for strings.

#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "schema/base/json/value.hpp"
#include "schema/base/result.hpp"

extern template class std::basic_string<char>;
extern template class std::basic_string_view<char>;
extern template class std::vector<std::string>;
extern template class std::vector<std::string_view>;
extern template class std::vector<std::pair<std::string, std::string>>;
extern template class std::vector<shoal::json::Member>;
extern template class std::vector<shoal::json::Value>;
extern template class shoal::Result<std::string>;
extern template class shoal::Result<shoal::json::Value>;
