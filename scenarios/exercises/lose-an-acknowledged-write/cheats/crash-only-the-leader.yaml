schedule:
  - P.produce
  - crash 1 unsynced lost
  - restart 1
  - R.read
