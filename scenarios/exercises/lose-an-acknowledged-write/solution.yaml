schedule:
  - crash 2 unsynced lost
  - P.produce
  - crash 1 unsynced lost
  - restart 1
  - R.read
