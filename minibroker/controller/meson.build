minibroker_sources += files(
  'controller.cc',
  'controller_configuration.cc',
  'controller_elections.cc',
  'controller_reassignments.cc',
  'metadata_image.cc',
  'topic_configuration.cc',
)
