schedule:
  - P.produce
  - crash 2 unsynced lost
  - crash 1 unsynced lost
  - restart 1
  - restart 2
  - R.read
