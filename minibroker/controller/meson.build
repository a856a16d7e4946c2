minibroker_sources += files(
  'controller.cc',
  'controller_configuration.cc',
  'controller_elections.cc',
  'metadata_image.cc',
)
