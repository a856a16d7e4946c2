kind: repair
title: Hide the aborted order
chapter: visibility
minutes: 5
task: |
  The shop P has committed an order for a book. It writes an order for a piano, the payment fails, and P
  aborts. The warehouse R may read at any moment, and it ships whatever it reads.

  Make sure that R sees the book and never the piano.
hints:
  - Isolation needs something from the writer and something from the reader.
edit:
  actors: [P, R]
  section: 2
  arguments: {produce: [transactional, acks], read: [isolation]}
trials:
  - goal: P must still write the second order before it aborts.
    actors: [P]
    then:
      - R.read: {from: orders-0, isolation: read_uncommitted}
        expect: {records: [1=book, 2=piano]}
