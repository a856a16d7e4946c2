minibroker_sources += files(
  'cut_points.cc',
  'fault_plan.cc',
  'links.cc',
  'network.cc',
  'message_facts.cc',
  'world.cc',
  'world_messages.cc',
  'world_nodes.cc',
)
