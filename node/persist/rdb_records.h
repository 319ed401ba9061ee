// Finds where the records of an RDB file end (its header, notes, keys with their values), while its
// bytes arrive: what is whole can be loaded.
//
// Thread-compatible. Knows the shape of records and nothing of what they say: bytes that have none
// count as whole, for the loader to refuse. Formats: those of RdbFileReader. Each byte is looked at
// once, strings are passed over.
#ifndef SLOTMESH_NODE_PERSIST_RDB_RECORDS_H_
#define SLOTMESH_NODE_PERSIST_RDB_RECORDS_H_

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string_view>

namespace slotmesh::node {

class RdbRecords {
 public:
  // `bytes`: all that has come from behind the last call's whole ones. How many of them are whole
  // records now.
  size_t Whole(std::string_view bytes);
  // The file's last record was among them.
  bool ended() const { return ended_; }

 private:
  // A list in a record: its items have one shape.
  struct List {
    const char* item;
    uint64_t left;      // Items, with the one that is being passed.
    const char* after;  // Where the shape goes on.
  };
  static constexpr size_t kDepthMax = 5;

  // Each false if it takes more bytes than there are.
  bool BeginRecord(std::string_view rest);
  bool Pass(std::string_view rest);
  bool PassHeader(std::string_view rest);
  bool PassString(std::string_view rest);
  bool PassTextScore(std::string_view rest);
  bool PassModuleItem(std::string_view rest);
  bool BeginList(std::string_view rest);
  bool BeginArray(std::string_view rest);
  bool BeginArrayText(std::string_view rest);
  bool BeginTemplate(std::string_view rest);
  bool BeginTemplateValues(std::string_view rest);
  bool BeginSelfContainedHash(std::string_view rest);
  // The number of items in the listpack that `rest` starts with, which must be here as a whole.
  bool PassListpack(std::string_view rest, uint64_t* count);
  void BeginItems(const char* item, uint64_t count, const char* after);
  void EndItem();
  bool ReadLength(std::string_view rest, uint64_t* length);
  // More bytes would help, or nothing does.
  bool Lacks(std::string_view rest);
  // Passes a head of so many bytes and as many as it says follow.
  bool Go(size_t head, uint64_t more = 0);

  const char* shape_ = nullptr;  // What is still to come of the record; null between records.
  std::array<List, kDepthMax> lists_;
  size_t depth_ = 0;
  size_t position_ = 0;  // Passed of the record that is not whole.
  uint64_t more_ = 0;    // To be passed over, whatever they are.
  int version_ = 0;      // 0: the header is to come.
  bool valkey_ = false;  // By the header.
  bool last_ = false;
  bool ended_ = false;
  bool shapeless_ = false;
  uint8_t kind_ = 0;                              // The first byte of the record.
  std::map<uint64_t, uint64_t> template_fields_;  // The size of each hash template, by id.
};

}  // namespace slotmesh::node

#endif  // SLOTMESH_NODE_PERSIST_RDB_RECORDS_H_
