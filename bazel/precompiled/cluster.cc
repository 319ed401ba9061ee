// The headers that most of node/cluster includes; see BUILD.

#include "node/cluster/link/peers.h"
#include "slots/ledger/required_modules.h"
