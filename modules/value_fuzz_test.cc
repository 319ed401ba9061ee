// Gives arbitrary bytes to a module's load callbacks, as a value and as auxiliary data. RESTORE
// must either refuse the value and create no key, or create a value that survives DUMP and RESTORE.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "modules/testing/families.h"
#include "node/codec/dump.h"
#include "node/codec/rdb_reader.h"
#include "node/types/module_values.h"
#include "slots/base/check.h"

namespace slotmesh::modules {
namespace {

constexpr std::string_view kOk = "+OK\r\n";

class EngineWithModule {
 public:
  EngineWithModule() { CHECK(Ask({"MODULE", "LOAD", "modules/testing/values.so"}) == kOk); }

  void TryValue(std::string_view body) {
    std::string payload(1, static_cast<char>(node::RdbType::kModule2));
    payload.append(body);
    node::SealDump(&payload);
    if (Ask({"RESTORE", "a", "0", payload}) != kOk) {
      CHECK(Ask({"EXISTS", "a"}) == ":0\r\n");
      return;
    }
    const std::string bulk = Ask({"DUMP", "a"});
    const size_t begin = bulk.find('\n') + 1;
    CHECK(Ask({"RESTORE", "b", "0", bulk.substr(begin, bulk.size() - begin - 2)}) == kOk);
    CHECK(Ask({"values.get", "a"}) == Ask({"values.get", "b"}));
    CHECK(Ask({"DEL", "a", "b"}) == ":2\r\n");
  }

  void TryAux(std::string_view bytes) {
    node::RdbReader reader(bytes);
    const bool loaded = engine_.engine().type_settings.module_values->LoadAux(reader).ok();
    CHECK(!loaded || reader.status().ok());
  }

  // Discards what the test engine and the module have recorded, so that memory stays bounded.
  void ClearRecords() {
    Ask({"values.told"});
    engine_.EndTurn();
    engine_.TakeEvents();
    engine_.journal().Clear();
  }

 private:
  std::string Ask(const std::vector<std::string_view>& words) {
    client_.output.Clear();
    engine_.dispatcher().Execute(client_, words, node::RequestOrigin::kClient);
    return client_.output.ToString();
  }

  node::TestEngine engine_{ModuleTestOptions()};
  node::Client client_{1, nullptr};
};

}  // namespace
}  // namespace slotmesh::modules

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  // All inputs share one engine, because starting it costs far more than an input does.
  static auto* const engine = new slotmesh::modules::EngineWithModule;
  const std::string_view bytes(reinterpret_cast<const char*>(data), size);
  engine->TryValue(bytes);
  engine->TryAux(bytes);
  engine->ClearRecords();
  return 0;
}
