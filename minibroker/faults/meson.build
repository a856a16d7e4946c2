minibroker_sources += files(
  'cut_points.cc',
  'fault_plan.cc',
  'id_pattern.cc',
  'links.cc',
  'network.cc',
)
