// Reduces words to their stems with Snowball. Thread-compatible.
#ifndef SLOTMESH_NODE_SEARCH_TEXT_STEMMER_H_
#define SLOTMESH_NODE_SEARCH_TEXT_STEMMER_H_

#include <libstemmer.h>

#include <memory>
#include <string>
#include <string_view>

namespace slotmesh::node::search {

class Stemmer {
 public:
  // Unless IsLanguage(language), each word is its own stem.
  explicit Stemmer(const std::string& language)
      : snowball_(sb_stemmer_new(language.c_str(), "UTF_8"), &sb_stemmer_delete) {}

  // The result is valid until the next call, and while the word is.
  std::string_view Stem(std::string_view folded) {
    constexpr size_t kWordBytesMax = 128;
    if (snowball_ == nullptr || folded.empty() || folded.size() > kWordBytesMax) return folded;
    const sb_symbol* const stem = sb_stemmer_stem(
        snowball_.get(), reinterpret_cast<const sb_symbol*>(folded.data()), folded.size());
    if (stem == nullptr) return folded;
    return {reinterpret_cast<const char*>(stem),
            static_cast<size_t>(sb_stemmer_length(snowball_.get()))};
  }

 private:
  std::unique_ptr<sb_stemmer, decltype(&sb_stemmer_delete)> snowball_;
};

}  // namespace slotmesh::node::search

#endif  // SLOTMESH_NODE_SEARCH_TEXT_STEMMER_H_
