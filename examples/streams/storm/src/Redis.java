import redis.clients.jedis.RedisClient;

/** Each worker has the address of Redis in its environment, so that faults can tell their connections apart. */
class Redis {
  /** Returns a client that replaces a broken connection at the next command. */
  static RedisClient connect() {
    return RedisClient.create(System.getenv("REDIS_HOST"), Integer.parseInt(System.getenv("REDIS_PORT")));
  }
}
