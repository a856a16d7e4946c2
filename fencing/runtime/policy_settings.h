// The policies for bad records and for safety. A setting overrides the field of the same name, so
// that an incident needs no rebuild.
#pragma once

#include "client/settings/settings.h"
#include "fencing/task_options.h"

namespace fencepost::fencing {

// Sets task.on_bad_record, task.dead_letters and task.owner.safety. Errors go to the reader.
void read_policies(const ProcessorOptions& options, client::SettingReader& reader,
                   PartitionTaskOptions& task);

}  // namespace fencepost::fencing
