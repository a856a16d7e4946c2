// Prints test vectors of ListOffsets v0 in the format of messages.tsv. It needs the jars of Kafka 3.9.
import com.fasterxml.jackson.databind.JsonNode;
import java.util.HexFormat;
import java.util.List;
import org.apache.kafka.common.message.*;
import org.apache.kafka.common.message.ListOffsetsRequestData.*;
import org.apache.kafka.common.message.ListOffsetsResponseData.*;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.MessageUtil;

public class RemovedVersions {
  static final short VERSION = 0;

  static void print(String side, Message message, JsonNode json) {
    byte[] bytes = MessageUtil.byteBufferToArray(MessageUtil.toByteBuffer(message, VERSION));
    System.out.println("ListOffsets\t0\t" + side + "\t" + HexFormat.of().formatHex(bytes) + "\t" + json);
  }

  public static void main(String[] arguments) {
    var request = new ListOffsetsRequestData().setReplicaId(-1).setTopics(List.of(
        new ListOffsetsTopic().setName("orders").setPartitions(List.of(
            new ListOffsetsPartition().setTimestamp(-2),
            new ListOffsetsPartition().setPartitionIndex(7).setTimestamp(1L << 40).setMaxNumOffsets(300)))));
    print("request", request, ListOffsetsRequestDataJsonConverter.write(request, VERSION));
    var response = new ListOffsetsResponseData().setTopics(List.of(
        new ListOffsetsTopicResponse().setName("orders").setPartitions(List.of(
            new ListOffsetsPartitionResponse().setErrorCode((short) 6),
            new ListOffsetsPartitionResponse().setPartitionIndex(7).setOldStyleOffsets(List.of(1L << 33, 5L, 0L))))));
    print("response", response, ListOffsetsResponseDataJsonConverter.write(response, VERSION));
  }
}
