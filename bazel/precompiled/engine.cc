// The headers that most users of the engine include; see BUILD.

#include "node/engine/engine.h"

#include "node/codec/rdb_writer.h"
#include "node/config/config_store.h"
#include "node/engine/all_nodes.h"
#include "node/engine/command_context.h"
#include "node/stats/load_meter.h"
#include "node/types/value_loader.h"
