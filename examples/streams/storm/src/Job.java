import org.apache.storm.Config;
import org.apache.storm.StormSubmitter;
import org.apache.storm.topology.TopologyBuilder;

/**
 * Submits a topology that copies each record "KEY:VALUE" of the Redis list "in" to the list
 * "out:KEY". The argument says whether acking is "on".
 */
public class Job {
  public static void main(String[] args) throws Exception {
    var builder = new TopologyBuilder();
    // Each of the two workers reads half of the records, and sends half of those to the other.
    builder.setSpout("read", new ListSpout(), 2);
    builder.setBolt("write", new ListBolt(), 2).fieldsGrouping("read", ListSpout.FIELDS);

    var config = new Config();
    config.setNumWorkers(2);
    config.setMessageTimeoutSecs(3);
    // Without ackers, Storm acknowledges a tuple as soon as the spout emits it.
    config.setNumAckers(args[0].equals("on") ? 1 : 0);
    StormSubmitter.submitTopology("copy", config, builder.createTopology());
  }
}
