import java.util.List;
import org.apache.flink.api.common.state.ListState;
import org.apache.flink.api.common.state.ListStateDescriptor;
import org.apache.flink.runtime.state.FunctionInitializationContext;
import org.apache.flink.runtime.state.FunctionSnapshotContext;
import org.apache.flink.streaming.api.checkpoint.CheckpointedFunction;
import org.apache.flink.streaming.api.functions.source.legacy.SourceFunction;
import redis.clients.jedis.Jedis;

/**
 * Reads the list "in" as a log. After a failure, it resumes at the offset in the last checkpoint.
 * Without checkpoints, it commits its offset to Redis as it reads, as a Kafka consumer does by
 * default, so that a failure loses the records that were on their way to the sink.
 */
class ListSource implements SourceFunction<String>, CheckpointedFunction {
  private static final int MAX_BATCH = 500;
  private static final int IDLE_MS = 20;

  private final boolean hasCheckpoints;
  private long offset = 0;
  private transient ListState<Long> savedOffset;
  private volatile boolean isRunning = true;

  ListSource(boolean hasCheckpoints) {
    this.hasCheckpoints = hasCheckpoints;
  }

  @Override
  public void initializeState(FunctionInitializationContext context) throws Exception {
    var descriptor = new ListStateDescriptor<>("offset", Long.class);
    savedOffset = context.getOperatorStateStore().getListState(descriptor);
    for (long saved : savedOffset.get()) offset = saved;
  }

  @Override
  public void snapshotState(FunctionSnapshotContext context) throws Exception {
    savedOffset.update(List.of(offset));
  }

  @Override
  public void run(SourceContext<String> output) throws Exception {
    try (Jedis connection = Redis.connect()) {
      if (!hasCheckpoints) offset = connection.incrBy("offset", 0);
      while (isRunning) {
        List<String> batch = connection.lrange("in", offset, offset + MAX_BATCH - 1);
        // A checkpoint must not fall between a record and the offset that covers it.
        synchronized (output.getCheckpointLock()) {
          batch.forEach(output::collect);
          offset += batch.size();
        }
        if (batch.isEmpty()) Thread.sleep(IDLE_MS);
        else if (!hasCheckpoints) connection.set("offset", Long.toString(offset));
      }
    }
  }

  @Override
  public void cancel() {
    isRunning = false;
  }
}
