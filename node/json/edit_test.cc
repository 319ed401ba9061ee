#include "node/json/edit.h"

#include <gtest/gtest.h>

#include <random>
#include <string>
#include <vector>

#include "node/json/testing/texts.h"
#include "slots/base/strings.h"

namespace slotmesh::node::json {
namespace {

// A value as a plain tree.
struct Model {
  bool is_object() const { return text == "{}"; }
  bool is_container() const { return is_object() || text == "[]"; }
  std::string Text() const {
    if (children.empty()) return text;
    std::string all;
    for (const Model& child : children)
      all += (is_object() ? ",\"" + child.name + "\":" : ",") + child.Text();
    return text[0] + all.substr(1) + text[1];
  }

  std::string text;
  std::string name = {};
  std::vector<Model> children = {};
};

class EditTest : public testing::TestWithParam<int> {
 protected:
  size_t Below(size_t bound) { return random_() % bound; }

  Model RandomModel(int depth) {
    const std::string texts[] = {"null",
                                 "true",
                                 "0.25",
                                 "0.1234567890123",
                                 StrCat(random_() >> Below(64)),
                                 "\"" + std::string(Below(1 << Below(12)), 'x') + "\"",
                                 "\"\\n,\"",
                                 "[]",
                                 "{}",
                                 "{}"};
    Model model = {texts[Below(std::size(texts))],
                   StrCat("n", ++names_, Below(4) ? "" : "_long_name")};
    for (size_t i = model.is_container() && depth > 0 ? Below(24) : 0; i > 0; --i)
      model.children.push_back(RandomModel(depth - 1));
    return model;
  }

  void EditOnce(Model& model, std::vector<uint32_t> location) {
    std::vector<Model>& children = model.children;
    const View container = Resolve(root_.view(), location);
    ASSERT_EQ(container.size(), children.size());
    const auto position = [&](size_t index) -> uint32_t {
      return model.is_object() ? container.Find(children[index].name).value().position : index;
    };
    const size_t index = Below(children.size() + 1);
    Model added = RandomModel(Below(3));
    Value value = Parsed(added.Text());
    if (index == children.size() || Below(3) == 0) {
      model.is_object() ? AddMember(root_, location, added.name, std::move(value))
                        : Insert(root_, location, index, {&value, 1});
      children.insert(model.is_object() ? children.end() : children.begin() + index, added);
    } else if (Below(5) == 0) {
      std::vector<Range> ranges;
      for (size_t i = children.size(); i-- > index;) {
        if (Below(2) == 0) continue;
        ranges.insert(ranges.begin(), {position(i), 1});
        children.erase(children.begin() + i);
      }
      Erase(root_, location, ranges);
    } else {
      location.push_back(position(index));
      if (children[index].is_container() && Below(8) > 0)
        return EditOnce(children[index], location);
      Replace(root_, location, std::move(value));
      added.name = children[index].name;
      children[index] = added;
    }
  }

  // Writes the document in parts, and parses it from pieces that end anywhere.
  Value ThroughParts() {
    PieceParser parser;
    std::vector<uint32_t> trail;
    for (bool done = false; !done;) {
      TextWriter part;
      done = part.WritePart(root_.view(), Below(200), &trail);
      const size_t cut = Below(part.text().size());
      EXPECT_TRUE(parser.Add(part.text().substr(0, cut), false) &&
                  parser.Add(part.text().substr(cut), done));
    }
    return parser.Finish();
  }

  std::mt19937_64 random_{static_cast<uint64_t>(GetParam())};
  int names_ = 0;
  Value root_;
};

TEST_P(EditTest, AgreesWithATree) {
  Model model = {GetParam() % 2 == 0 ? "{}" : "[]"};
  root_ = Parsed(model.text);
  for (int step = 0; step < 400; ++step) {
    EditOnce(model, {});
    ASSERT_EQ(TextOf(root_.view()), model.Text()) << "step " << step;
    ASSERT_TRUE(Equal(ThroughParts().view(), root_.view(), Equality::kStrict));
    if (Below(50) == 0) root_ = Value::CopyOf(root_.view());
  }
}
INSTANTIATE_TEST_SUITE_P(Seeds, EditTest, testing::Range(0, 12));

TEST(Edit, LeavesTheRestOfALargeDocumentInPlace) {
  std::string text = "[";
  for (int i = 0; i < 1000; ++i) text += R"({"id":1,"name":"somebody"},)";
  Value root = Parsed(text + "0]");
  const char* const neighbour = root.view().At(501).encoded();
  const size_t bytes = root.bytes();
  Replace(root, {500, 1}, Value::OfString(std::string(500, 'x')));
  EXPECT_EQ(root.view().At(501).encoded(), neighbour);
  EXPECT_GE(root.bytes(), bytes + 490);
  Replace(root, {500, 1}, Value::OfString("somebody"));
  EXPECT_EQ(root.bytes(), bytes);
}

TEST(Edit, AMergePatchAddsReplacesAndRemovesMembers) {
  Value root = Parsed(R"({"a":1,"b":{"c":2,"d":3},"e":[4]})");
  Merge(root, {},
        Parsed(R"({"a":null,"b":{"c":[null]},"e":{"f":null},"g":{"h":5,"i":null}})").view());
  EXPECT_EQ(TextOf(root.view()), R"({"b":{"c":[null],"d":3},"e":{},"g":{"h":5}})");
}

}  // namespace
}  // namespace slotmesh::node::json
