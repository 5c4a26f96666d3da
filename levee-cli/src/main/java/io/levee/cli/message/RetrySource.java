package io.levee.cli.message;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The messages of a queue that wait for a retry, in the order and with the positions of the queue.
 */
record RetrySource(MessageSource queue, long count) implements MessageSource {

  @Override
  public String name() {
    return "retry schedule of " + queue.name();
  }

  @Override
  public boolean hasGroups() {
    return queue.hasGroups();
  }

  @Override
  public List<FoundMessage> after(Bookmark position) {
    return count == 0
        ? List.of()
        : waiting(queue.after(position, message -> message.delay().isPresent()).stream()).toList();
  }

  @Override
  public Optional<FoundMessage> lookUp(String id) {
    return waiting(queue.lookUp(id).stream()).findAny();
  }

  private static Stream<FoundMessage> waiting(Stream<FoundMessage> messages) {
    return messages
        .filter(message -> message.delay().isPresent())
        .map(FoundMessage::removedOnlyWhileWaiting);
  }
}
