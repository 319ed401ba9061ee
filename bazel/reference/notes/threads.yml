directives:
  io-threads:
    - >-
      To save CPU, an I/O thread with at least 15 busy clients and 25,000 reads a second batches
      requests. That delays a request by at most 200 µs, and at most a third of the busiest client's
      time between requests. `io-threads-always-active yes` turns it off.
