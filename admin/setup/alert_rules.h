// The text of admin/monitoring/alerts.yml, which the build embeds.
#ifndef SLOTMESH_ADMIN_SETUP_ALERT_RULES_H_
#define SLOTMESH_ADMIN_SETUP_ALERT_RULES_H_

namespace slotmesh::admin::setup {

extern const char* const kAlertRules;

}  // namespace slotmesh::admin::setup

#endif  // SLOTMESH_ADMIN_SETUP_ALERT_RULES_H_
