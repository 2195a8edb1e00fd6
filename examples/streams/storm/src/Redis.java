import redis.clients.jedis.Jedis;

/** Each worker has the address of Redis in its environment, so that faults can tell their connections apart. */
class Redis {
  static Jedis connect() {
    return new Jedis(System.getenv("REDIS_HOST"), Integer.parseInt(System.getenv("REDIS_PORT")));
  }
}
