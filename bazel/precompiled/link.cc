// The headers that the control thread and the administration share; see BUILD.

#include "node/cluster/link/peers.h"
#include "slots/ledger/required_modules.h"
