#include "admin/http/http_framing.h"

#include <random>

#include "gtest/gtest.h"

namespace slotmesh::admin {
namespace {

// Feeds `bytes` in pieces of 1 to `piece_max` bytes, and answers each request with its path.
std::string Converse(std::string_view bytes, size_t piece_max, std::mt19937& random) {
  HttpFraming framing(nullptr);
  while (!bytes.empty() && !framing.has_ended()) {
    const std::string_view piece = bytes.substr(0, 1 + random() % piece_max);
    bytes.remove_prefix(piece.size());
    framing.Receive(piece);
    while (const auto request = framing.Next())
      framing.Respond({.body = request->path}, /*keep=*/true);
  }
  return framing.TakeOutput();
}

constexpr std::string_view kPipeline =
    "GET /first?x HTTP/1.1\r\nHost: h\r\n\r\nPUT /no HTTP/1.1\r\n\r\nHEAD /no HTTP/1.1\r\n\r\n"
    "GET /last HTTP/1.1\r\nConnection: close\r\n\r\nGET /no HTTP/1.1\r\n\r\n";

TEST(HttpFraming, AnswersAPipelineInOrderHoweverItIsCut) {
  std::mt19937 random(1);
  const std::string expected = Converse(kPipeline, 1, random);
  EXPECT_NE(expected.find("/firstHTTP/1.1 405"), std::string::npos);
  EXPECT_EQ(expected.find("/no"), std::string::npos);
  EXPECT_TRUE(expected.ends_with("/last"));
  for (size_t piece = 2; piece < 200; ++piece)
    ASSERT_EQ(Converse(kPipeline, piece, random), expected);
}

TEST(HttpFraming, AnswersDamagedRequests) {
  std::mt19937 random(2);
  for (int round = 0; round < 2000; ++round) {
    std::string bytes(kPipeline);
    for (int i = 0; i < 3; ++i) bytes[random() % bytes.size()] = static_cast<char>(random());
    ASSERT_TRUE(Converse(bytes, 50, random).starts_with("HTTP/1.1 ")) << round;
  }
}

TEST(HttpFraming, RefusesAnEndlessHeaderOfShortLines) {
  std::mt19937 random(3);
  std::string bytes = "GET / HTTP/1.1\r\n";
  while (bytes.size() < 2 * kHttpHeaderBytesMax) bytes += "A: b\r\n";
  EXPECT_TRUE(Converse(bytes, 500, random).starts_with("HTTP/1.1 431"));
}

}  // namespace
}  // namespace slotmesh::admin
