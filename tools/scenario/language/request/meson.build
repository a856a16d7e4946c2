# The `request` step: any API, by the codec's field tables.
scenario_sources += files(
  'expected_fields.cc',
  'message_field.cc',
  'request_fields.cc',
  'response_fields.cc',
)
