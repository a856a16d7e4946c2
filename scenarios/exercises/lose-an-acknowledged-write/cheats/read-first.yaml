schedule:
  - R.read
  - P.produce
