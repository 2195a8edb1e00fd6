import java.util.Map;
import org.apache.storm.task.TopologyContext;
import org.apache.storm.topology.BasicOutputCollector;
import org.apache.storm.topology.FailedException;
import org.apache.storm.topology.OutputFieldsDeclarer;
import org.apache.storm.topology.base.BaseBasicBolt;
import org.apache.storm.tuple.Tuple;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.exceptions.JedisException;

/** Writes each record to its list. Storm acknowledges the tuple when `execute` returns. */
class ListBolt extends BaseBasicBolt {
  private transient RedisClient connection;

  @Override
  public void prepare(Map<String, Object> config, TopologyContext context) {
    connection = Redis.connect();
  }

  @Override
  public void execute(Tuple tuple, BasicOutputCollector output) {
    String[] keyAndValue = tuple.getString(0).split(":");
    try {
      connection.rpush("out:" + keyAndValue[0], keyAndValue[1]);
    } catch (JedisException error) {
      // This fails the tuple. Any other exception would end the worker.
      throw new FailedException(error);
    }
  }

  @Override
  public void declareOutputFields(OutputFieldsDeclarer declarer) {}
}
