package io.levee.cli.message;

import io.levee.leveldb.edit.Subject;
import io.levee.store.StoredMessage;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/** An ordered set of messages: a destination, a subscription, a log topic or a scheduler. */
public interface MessageSource {

  /**
   * A page of a scan.
   *
   * @param candidates those of its messages that may be wanted
   * @param read how many messages it has in all
   * @param last the position of the last one
   */
  record Slice(List<FoundMessage> candidates, int read, Bookmark last) {}

  /** Its name with its scheme, such as {@code queue://orders}. */
  String name();

  /** How many messages it has, including held ones. */
  long count();

  /** Whether its positions have two parts. */
  boolean hasGroups();

  /** A bounded number of the messages after {@code position}; none at the end. */
  List<FoundMessage> after(Bookmark position);

  /**
   * As {@link #after(Bookmark)}, but empty at the end. It need not decode a message that is no
   * {@code candidate}.
   */
  default Optional<Slice> scan(Bookmark position, Predicate<StoredMessage> candidate) {
    return Optional.of(after(position))
        .filter(page -> !page.isEmpty())
        .map(page -> new Slice(page, page.size(), page.getLast().position()));
  }

  /** As {@link #after(Bookmark)}, among the messages that are {@code wanted}. */
  default List<FoundMessage> after(Bookmark position, Predicate<FoundMessage> wanted) {
    for (List<FoundMessage> page = after(position);
        !page.isEmpty();
        page = after(page.getLast().position())) {
      List<FoundMessage> found = page.stream().filter(wanted).toList();
      if (!found.isEmpty()) {
        return found;
      }
    }
    return List.of();
  }

  /** The message with this ID, if an index leads to it. Otherwise only a scan can tell. */
  default Optional<FoundMessage> lookUp(String id) {
    return Optional.empty();
  }

  /**
   * Its delayed jobs or messages, which it neither counts nor lists; empty if it cannot have any.
   */
  default Optional<MessageSource> delayed() {
    return Optional.empty();
  }

  /** The broker's scheduled jobs that send to it; empty if it cannot have any. */
  default Optional<DestinationJobs> jobs() {
    return Optional.empty();
  }

  /** Those of its messages that wait for a retry; empty if it cannot have any. */
  default Optional<MessageSource> retries() {
    return Optional.empty();
  }

  /** Names all its messages, if they can be deleted in one step. */
  default Optional<Subject> whole() {
    return Optional.empty();
  }
}
