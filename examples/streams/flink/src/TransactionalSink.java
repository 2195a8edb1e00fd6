import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import org.apache.flink.api.connector.sink2.Committer;
import org.apache.flink.api.connector.sink2.CommitterInitContext;
import org.apache.flink.api.connector.sink2.CommittingSinkWriter;
import org.apache.flink.api.connector.sink2.Sink;
import org.apache.flink.api.connector.sink2.SinkWriter;
import org.apache.flink.api.connector.sink2.SupportsCommitter;
import org.apache.flink.api.connector.sink2.WriterInitContext;
import org.apache.flink.core.io.SimpleVersionedSerializer;
import redis.clients.jedis.Jedis;

/**
 * A two-phase commit. Each checkpoint stores the new records as a transaction, "ID RECORD RECORD",
 * which is published when the checkpoint is complete. Flink repeats that commit after a failure, so
 * Redis remembers the IDs.
 */
class TransactionalSink implements Sink<String>, SupportsCommitter<String> {
  private static final String COMMIT_ONCE =
      """
      if redis.call('SADD', 'committed', ARGV[1]) == 0 then return end
      for i = 2, #ARGV do
        local key, value = string.match(ARGV[i], '(.*):(.*)')
        redis.call('RPUSH', 'out:' .. key, value)
      end""";

  @Override
  public SinkWriter<String> createWriter(WriterInitContext context) {
    List<String> records = new ArrayList<>();
    return new CommittingSinkWriter<String, String>() {
      @Override
      public void write(String record, Context ignored) {
        records.add(record);
      }

      @Override
      public Collection<String> prepareCommit() {
        if (records.isEmpty()) return List.of();
        String transaction = UUID.randomUUID() + " " + String.join(" ", records);
        records.clear();
        return List.of(transaction);
      }

      @Override
      public void flush(boolean isEndOfInput) {}

      @Override
      public void close() {}
    };
  }

  @Override
  public Committer<String> createCommitter(CommitterInitContext context) {
    Jedis connection = Redis.connect();
    return new Committer<>() {
      @Override
      public void commit(Collection<CommitRequest<String>> requests) {
        for (var request : requests) {
          connection.eval(COMMIT_ONCE, 0, request.getCommittable().split(" "));
        }
      }

      @Override
      public void close() {
        connection.close();
      }
    };
  }

  @Override
  public SimpleVersionedSerializer<String> getCommittableSerializer() {
    return new SimpleVersionedSerializer<>() {
      @Override
      public int getVersion() {
        return 1;
      }

      @Override
      public byte[] serialize(String transaction) {
        return transaction.getBytes(StandardCharsets.UTF_8);
      }

      @Override
      public String deserialize(int version, byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
      }
    };
  }
}
