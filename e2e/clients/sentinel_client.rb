# Counts through the Sentinel client of redis-rb, until it is stopped.
#
#   ruby sentinel_client.rb PORT PORT ...
require "redis"

sentinels = ARGV.map { |port| { host: "127.0.0.1", port: port.to_i } }
client = Redis.new(url: "redis://any", name: "any", sentinels: sentinels, role: :master)
loop do
  begin
    client.incr("redis-rb")
  rescue Redis::BaseConnectionError
    nil
  end
  sleep 0.05
end
