// The order that texts have in a language, for SORT ALPHA (locale-collate).
//
// Thread-compatible. Making one may read the locale's file.
#ifndef SLOTMESH_NODE_COMMANDS_COMMON_TEXT_ORDER_H_
#define SLOTMESH_NODE_COMMANDS_COMMON_TEXT_ORDER_H_

#include <clocale>
#include <memory>
#include <string>
#include <type_traits>

namespace slotmesh::node {

class TextOrder {
 public:
  // Of the locale of this name, or the environment's if it is "". If there is no such locale, texts
  // are in the order of their bytes.
  explicit TextOrder(const std::string& locale);

  // Texts that are the same to the locale are in the order of their bytes.
  bool IsBefore(const std::string& a, const std::string& b) const;

 private:
  struct Free {
    void operator()(locale_t locale) const { freelocale(locale); }
  };

  std::unique_ptr<std::remove_pointer_t<locale_t>, Free> locale_;
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_COMMANDS_COMMON_TEXT_ORDER_H_
