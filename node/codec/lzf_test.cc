#include "node/codec/lzf.h"

#include <gtest/gtest.h>
#include <liblzf/lzf.h>

#include <optional>
#include <random>
#include <string>
#include <vector>

namespace slotmesh::node {
namespace {

// Random bytes, and repetitions of all distances and lengths.
std::string RepetitiveText(std::mt19937& random) {
  std::string text(1, 'a');
  for (size_t runs = random() % 40; runs > 0; --runs) {
    for (size_t count = random() % 50; count > 0; --count) text += static_cast<char>(random());
    const size_t distance = 1 + random() % (random() % 2 == 0 ? 20 : 9000) % text.size();
    for (size_t count = random() % (random() % 4 == 0 ? 600 : 20); count > 0; --count) {
      text += text[text.size() - distance];
    }
  }
  return text;
}

std::string PackWithLibrary(const std::string& text) {
  std::string packed(2 * text.size() + 16, '\0');
  packed.resize(lzf_compress(text.data(), text.size(), packed.data(), packed.size()));
  return packed;
}

std::optional<std::string> ExpandWithLibrary(const std::string& packed, size_t size) {
  std::string text(size, '\0');
  if (lzf_decompress(packed.data(), packed.size(), text.data(), size) != size) return std::nullopt;
  return text;
}

// Also checks that nothing is written behind the output.
std::optional<std::string> ExpandGuarded(const std::string& packed, size_t size) {
  const std::string guard(64, '#');
  const std::vector<char> exact(packed.begin(), packed.end());  // For the address sanitizer.
  std::string text = std::string(size, '\0') + guard;
  const bool expanded = ExpandLzf({exact.data(), exact.size()}, {text.data(), size});
  EXPECT_EQ(text.substr(size), guard);
  return expanded ? std::optional(text.substr(0, size)) : std::nullopt;
}

TEST(Lzf, ExpandsWhatTheLibraryPacksToExactlyItsSize) {
  std::mt19937 random(1);
  for (int round = 0; round < 3000; ++round) {
    const std::string text = RepetitiveText(random);
    const std::string packed = PackWithLibrary(text);
    ASSERT_EQ(ExpandGuarded(packed, text.size()), text) << round;
    ASSERT_EQ(ExpandGuarded(packed, text.size() - 1), std::nullopt) << round;
    ASSERT_EQ(ExpandGuarded(packed, text.size() + 1), std::nullopt) << round;
  }
}

TEST(Lzf, JudgesDamagedInputAsTheLibraryDoes) {
  std::mt19937 random(2);
  for (int round = 0; round < 10000; ++round) {
    const std::string text = RepetitiveText(random);
    std::string packed = PackWithLibrary(text);
    packed[random() % packed.size()] = static_cast<char>(random());
    if (round % 4 == 0) packed.resize(1 + random() % packed.size());
    ASSERT_EQ(ExpandGuarded(packed, text.size()), ExpandWithLibrary(packed, text.size())) << round;
  }
}

}  // namespace
}  // namespace slotmesh::node
