# The worker of sidekiq_app.rb. By default it looks for due jobs only every five seconds.
:concurrency: 2
:poll_interval_average: 0.3
:queues:
  - default
  - low
