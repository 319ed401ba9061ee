# A Sidekiq project with two queues, scheduled jobs and bulk pushes. Sidekiq itself reads REDIS_URL.
# Run as a program, this file is the producer. producer.py describes the protocol.

require "json"
require "sidekiq"
require "sidekiq/api"

class DoubleJob
  include Sidekiq::Job

  def perform(name, value)
    Sidekiq.redis { |redis| redis.hset("results", name, 2 * value) }
    File.write(ENV.fetch("RUNS_FILE"), "#{name}\n", mode: "a")
  end
end

# Sidekiq 6 uses the gem redis, and Sidekiq 7 the gem redis-client.
CONNECTION_ERROR = defined?(RedisClient) ? RedisClient::ConnectionError : Redis::BaseConnectionError

def name_of(number)
  format("job-%06d", number)
end

def submit(number)
  arguments = [name_of(number), number]
  case number % 4
  when 0 then DoubleJob.perform_in(0.3, *arguments)
  when 1 then DoubleJob.set(queue: "low").perform_async(*arguments)
  when 2 then Sidekiq::Client.push_bulk("class" => DoubleJob, "args" => [arguments])
  else DoubleJob.perform_async(*arguments)
  end
  true
rescue CONNECTION_ERROR => e
  warn "#{name_of(number)}: #{e.inspect}"
  false
end

def backlog
  Sidekiq::RetrySet.new.retry_all
  stats = Sidekiq::Stats.new
  stats.scheduled_size + stats.retry_size + stats.enqueued
end

def wrong(numbers)
  results = Sidekiq.redis { |redis| redis.hgetall("results") }
  numbers.reject { |number| results[name_of(number)] == (2 * number).to_s }
end

if $PROGRAM_NAME == __FILE__
  answers = $stdout.dup
  answers.sync = true
  $stdout.reopen($stderr) # Sidekiq logs to standard output.
  $stdin.each_line { |line| answers.puts send(*JSON.parse(line)).to_json }
end
