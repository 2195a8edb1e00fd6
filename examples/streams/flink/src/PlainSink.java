import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import redis.clients.jedis.Jedis;

/** Writes each record at once, so that the records since the last checkpoint are written again. */
class PlainSink implements Sink<String> {
  @Override
  public SinkWriter<String> createWriter(WriterInitContext context) {
    Jedis connection = Redis.connect();
    return new SinkWriter<>() {
      @Override
      public void write(String record, Context ignored) {
        String[] keyAndValue = record.split(":");
        connection.rpush("out:" + keyAndValue[0], keyAndValue[1]);
      }

      @Override
      public void flush(boolean isEndOfInput) {}

      @Override
      public void close() {
        connection.close();
      }
    };
  }
}
