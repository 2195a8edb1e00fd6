import java.util.Map;
import java.util.TreeMap;
import org.apache.storm.spout.SpoutOutputCollector;
import org.apache.storm.task.TopologyContext;
import org.apache.storm.topology.OutputFieldsDeclarer;
import org.apache.storm.topology.base.BaseRichSpout;
import org.apache.storm.tuple.Fields;
import org.apache.storm.tuple.Values;
import redis.clients.jedis.Jedis;

/**
 * Reads the list "in" as a log, and emits a record again if its tuple fails. It commits the lowest
 * offset that is not acknowledged yet, and resumes there after a restart.
 */
class ListSpout extends BaseRichSpout {
  static final Fields FIELDS = new Fields("record");
  private static final int MAX_BATCH = 100;
  private static final int COMMIT_INTERVAL_MS = 500;

  private final TreeMap<Long, String> pending = new TreeMap<>();
  private long offset;
  private long committedAtMs;
  private transient Jedis connection;
  private transient SpoutOutputCollector output;

  @Override
  public void open(Map<String, Object> config, TopologyContext context, SpoutOutputCollector output) {
    this.output = output;
    connection = Redis.connect();
    offset = connection.incrBy("offset", 0);
  }

  @Override
  public void nextTuple() {
    for (String record : connection.lrange("in", offset, offset + MAX_BATCH - 1)) {
      pending.put(offset, record);
      output.emit(new Values(record), offset++);
    }
    if (System.currentTimeMillis() - committedAtMs < COMMIT_INTERVAL_MS) return;
    connection.set("offset", Long.toString(pending.isEmpty() ? offset : pending.firstKey()));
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
