import java.util.Map;
import org.apache.storm.task.TopologyContext;
import org.apache.storm.topology.BasicOutputCollector;
import org.apache.storm.topology.OutputFieldsDeclarer;
import org.apache.storm.topology.base.BaseBasicBolt;
import org.apache.storm.tuple.Tuple;
import redis.clients.jedis.Jedis;

/** Writes each record to its list. Storm acknowledges the tuple when `execute` returns. */
class ListBolt extends BaseBasicBolt {
  private transient Jedis connection;

  @Override
  public void prepare(Map<String, Object> config, TopologyContext context) {
    connection = Redis.connect();
  }

  @Override
  public void execute(Tuple tuple, BasicOutputCollector output) {
    String[] keyAndValue = tuple.getString(0).split(":");
    connection.rpush("out:" + keyAndValue[0], keyAndValue[1]);
  }

  @Override
  public void declareOutputFields(OutputFieldsDeclarer declarer) {}
}
