package io.levee;

import java.lang.reflect.Method;
import java.util.List;
import java.util.stream.Stream;
import org.apache.activemq.broker.region.Destination;
import org.apache.activemq.broker.region.Queue;
import org.apache.activemq.command.Message;

/** Brings a queue's messages into its memory, which a browse does not. */
public final class Pages {

  private Pages() {}

  /** Forces {@code count} more messages into the page, as far as the memory allows. */
  public static void pageIn(Destination queue, int count) {
    try {
      Method pageIn = Queue.class.getDeclaredMethod("pageInMessages", boolean.class, int.class);
      pageIn.setAccessible(true);
      pageIn.invoke(queue, true, count);
    } catch (ReflectiveOperationException e) {
      throw new LinkageError("Cannot page in " + queue, e);
    }
  }

  /** Pages in the first messages, and returns the queue's own objects. */
  public static List<Message> own(Destination queue) {
    pageIn(queue, queue.getMaxBrowsePageSize());
    return Stream.of(queue.browse())
        .map(copy -> ((Queue) queue).getMessage(copy.getMessageId().toString()).getMessage())
        .toList();
  }
}
