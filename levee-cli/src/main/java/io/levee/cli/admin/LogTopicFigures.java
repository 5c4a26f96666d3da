package io.levee.cli.admin;

import io.levee.store.topic.GroupInfo;
import io.levee.store.topic.TopicInfo;
import io.levee.store.topic.TopicInfo.ReaderInfo;
import java.util.List;

/**
 * A log topic as {@code levee stats} prints it.
 *
 * @param first the oldest retained position; one more than {@code last} if there is none
 * @param last the last position that was assigned
 * @param delayedCount messages that will be appended later
 */
record LogTopicFigures(
    String name,
    long messageCount,
    long messageBytes,
    long first,
    long last,
    long delayedCount,
    List<Reader> readers,
    List<Group> groups) {

  /** A named reader. */
  record Reader(String name, long position, long lag) {
    static Reader of(ReaderInfo reader) {
      return new Reader(reader.name(), reader.position(), reader.lag());
    }
  }

  /** A consumer group. Its lag counts from {@code committed}. */
  record Group(
      String name,
      long position,
      long committed,
      long lag,
      int inFlight,
      long redelivered,
      long givenUp) {
    static Group of(GroupInfo group) {
      return new Group(
          group.name(),
          group.position(),
          group.committed(),
          group.lag(),
          group.inFlight(),
          group.redelivered(),
          group.givenUp());
    }
  }

  static LogTopicFigures of(TopicInfo topic) {
    return new LogTopicFigures(
        topic.name(),
        topic.count(),
        topic.bytes(),
        topic.first(),
        topic.last(),
        topic.delayed().messages(),
        topic.readers().stream().map(Reader::of).toList(),
        topic.groups().stream().map(Group::of).toList());
  }
}
