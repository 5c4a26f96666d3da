package io.levee;

import java.util.List;
import java.util.stream.Stream;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.broker.util.InsertionCountList;
import org.apache.activemq.command.Message;

/** Brings a queue's messages into its memory, which a browse does not. */
public final class Pages {

  private Pages() {}

  /** Runs the expiry scan over {@code count} messages. */
  public static void pageIn(Destination queue, int count) {
    ((Queue) queue).doBrowse(new InsertionCountList<>(), count);
  }

  /** Pages in the first messages, and returns the queue's own objects. */
  public static List<Message> own(Destination queue) {
    pageIn(queue, queue.getMaxBrowsePageSize());
    return Stream.of(queue.browse())
        .map(copy -> ((Queue) queue).getMessage(copy.getMessageId().toString()).getMessage())
        .toList();
  }
}
