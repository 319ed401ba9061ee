// Which seeds a simulation runs: those that its test names, or what the environment says, to go on
// for a night or to replay one: SLOTMESH_SIM_SEEDS is how many, SLOTMESH_SIM_FIRST_SEED from which
// on. `bazel test //:simulations --test_timeout=36000 --test_env=SLOTMESH_SIM_SEEDS=50000
// --test_env=SLOTMESH_SIM_FIRST_SEED=5000` is a night's work. What a night finds becomes a test:
// the seed's story in a file of its own, for the seed itself means another one after the next
// change.
#ifndef SLOTMESH_GOSSIP_SIM_SEEDS_H_
#define SLOTMESH_GOSSIP_SIM_SEEDS_H_

#include <cstdint>
#include <cstdlib>

namespace slotmesh::sim {

struct Seeds {
  uint64_t first = 1;
  uint64_t count = 0;

  uint64_t end() const { return first + count; }

  static Seeds FromEnvironment(uint64_t count, uint64_t first = 1) {
    // A sanitizer needs each path of the code once, and makes each seed five times slower.
    return AllFromEnvironment(__has_feature(address_sanitizer) ? (count + 9) / 10 : count, first);
  }
  // For a test whose checks need all its seeds, also under a sanitizer.
  static Seeds AllFromEnvironment(uint64_t count, uint64_t first = 1) {
    const auto number = [](const char* name, uint64_t otherwise) {
      const char* value = std::getenv(name);
      return value == nullptr ? otherwise : std::strtoull(value, nullptr, 10);
    };
    return {number("SLOTMESH_SIM_FIRST_SEED", first), number("SLOTMESH_SIM_SEEDS", count)};
  }
};

}  // namespace slotmesh::sim

#endif  // SLOTMESH_GOSSIP_SIM_SEEDS_H_
