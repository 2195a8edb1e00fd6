import java.util.Map;
import java.util.TreeMap;
import org.apache.storm.spout.SpoutOutputCollector;
import org.apache.storm.task.TopologyContext;
import org.apache.storm.topology.OutputFieldsDeclarer;
import org.apache.storm.topology.base.BaseRichSpout;
import org.apache.storm.tuple.Fields;
import org.apache.storm.tuple.Values;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisException;

/**
 * Reads its share of the list "in" as a log, and emits a record again if its tuple fails. It commits
 * the lowest offset that is not acknowledged yet, and resumes there after a restart.
 */
class ListSpout extends BaseRichSpout {
  static final Fields FIELDS = new Fields("record");
  private static final int MAX_BATCH = 100;
  private static final int COMMIT_INTERVAL_MS = 500;

  private final TreeMap<Long, String> pending = new TreeMap<>();
  private int shares;
  private int share;
  /** Null until the committed offset has been read. */
  private Long offset;
  private long committedAtMs;
  private transient RedisClient connection;
  private transient SpoutOutputCollector output;

  @Override
  public void open(Map<String, Object> config, TopologyContext context, SpoutOutputCollector output) {
    this.output = output;
    connection = Redis.connect();
    shares = context.getComponentTasks(context.getThisComponentId()).size();
    share = context.getThisTaskIndex();
  }

  @Override
  public void nextTuple() {
    try {
      if (offset == null) offset = connection.incrBy("offset:" + share, 0);
      emitNewRecords();
      if (System.currentTimeMillis() - committedAtMs >= COMMIT_INTERVAL_MS) commitOffset();
    } catch (JedisException error) {
      // Storm calls this method again. An exception would end the worker.
      System.err.println("Redis is unavailable: " + error.getMessage());
    }
  }

  private void emitNewRecords() {
    for (String record : connection.lrange("in", offset, offset + MAX_BATCH - 1)) {
      long id = offset++;
      if (id % shares != share) continue;
      pending.put(id, record);
      output.emit(new Values(record), id);
    }
  }

  private void commitOffset() {
    long lowest = pending.isEmpty() ? offset : pending.firstKey();
    connection.set("offset:" + share, Long.toString(lowest));
    committedAtMs = System.currentTimeMillis();
  }

  @Override
  public void ack(Object id) {
    pending.remove(id);
  }

  @Override
  public void fail(Object id) {
    output.emit(new Values(pending.get(id)), id);
  }

  @Override
  public void declareOutputFields(OutputFieldsDeclarer declarer) {
    declarer.declare(FIELDS);
  }
}
