import org.apache.flink.streaming.api.environment.StreamExecutionEnvironment;

/**
 * Copies each record "KEY:VALUE" of the Redis list "in" to the list "out:KEY". The argument is
 * the kind of sink.
 */
public class Job {
  public static void main(String[] args) throws Exception {
    var environment = StreamExecutionEnvironment.getExecutionEnvironment();
    boolean hasCheckpoints = environment.getCheckpointConfig().isCheckpointingEnabled();
    environment
        .addSource(new ListSource(hasCheckpoints))
        // Each of the two TaskManagers gets a share of the records.
        .rebalance()
        .sinkTo(args[0].equals("plain") ? new PlainSink() : new TransactionalSink());
    environment.execute("copy");
  }
}
