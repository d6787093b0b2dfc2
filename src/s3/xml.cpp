#include "s3/xml.h"

#include <expat.h>

#include "base/text.h"

namespace kcluster {
namespace {

constexpr std::size_t kDeepestElement = 16;

struct XmlTree {
  struct Element {
    Json children;
    std::string text;
  };
  XML_Parser parser;
  std::vector<Element> open{1};
};

void begin_element(void* data, const char*, const char**) {
  auto& tree = *static_cast<XmlTree*>(data);
  tree.open.emplace_back();
  if (tree.open.size() > kDeepestElement) XML_StopParser(tree.parser, XML_FALSE);
}

void end_element(void* data, const char* name) {
  auto& open = static_cast<XmlTree*>(data)->open;
  auto element = std::move(open.back());
  open.pop_back();
  open.back().children[name].push_back(element.children.is_null() ? Json(std::move(element.text))
                                                                  : std::move(element.children));
}

void add_text(void* data, const char* text, int size) {
  static_cast<XmlTree*>(data)->open.back().text.append(text, static_cast<std::size_t>(size));
}

void refuse_doctype(void* data, const char*, const char*, const char*, int) {
  XML_StopParser(static_cast<XmlTree*>(data)->parser, XML_FALSE);
}

}  // namespace

Json parse_xml(std::string_view text) {
  text = trim(text);  // a store that needs time keeps the connection alive with blanks
  const std::unique_ptr<XML_ParserStruct, void (*)(XML_Parser)> parser(XML_ParserCreate(nullptr),
                                                                       XML_ParserFree);
  if (!parser) throw std::bad_alloc();
  XmlTree tree{parser.get()};
  XML_SetUserData(parser.get(), &tree);
  XML_SetElementHandler(parser.get(), begin_element, end_element);
  XML_SetCharacterDataHandler(parser.get(), add_text);
  XML_SetStartDoctypeDeclHandler(parser.get(), refuse_doctype);
  const auto status = XML_Parse(parser.get(), text.data(), static_cast<int>(text.size()), XML_TRUE);
  return status == XML_STATUS_OK ? std::move(tree.open.front().children) : Json();
}

}  // namespace kcluster
