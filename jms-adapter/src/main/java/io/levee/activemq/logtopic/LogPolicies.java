package io.levee.activemq.logtopic;

import io.levee.store.Bytes;
import io.levee.store.topic.TopicOptions;
import java.io.IOException;
import java.util.Optional;
import org.apache.activemq.command.ActiveMQDestination;
import org.apache.activemq.command.Message;

/** The configuration of the log topics. */
public interface LogPolicies {

  /** Whether a policy matches {@code topic}. The other methods require that one does. */
  boolean covers(ActiveMQDestination topic);

  /** The retention and compaction settings of {@code topic}. */
  TopicOptions options(ActiveMQDestination topic);

  /** The compaction key; empty if the message has none or its topic is not compacted. */
  Optional<Bytes> key(Message message) throws IOException;
}
