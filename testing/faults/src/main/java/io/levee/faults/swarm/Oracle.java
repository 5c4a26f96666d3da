package io.levee.faults.swarm;

import io.levee.faults.swarm.Findings.Kind;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Records what the store has confirmed, and judges what it returns later. */
final class Oracle {

  /** A repair gives this name and a number to a queue whose own name is lost. */
  static final String LOST_AND_FOUND = "lost+found-";

  /** One damaged place, and the copies that the store had just before. */
  record Exposure(Census census, FileDamage damage) {

    boolean isIntact(int id) {
      return census.isComplete(id, this::isIntact);
    }

    boolean isIntact(Copy copy) {
      return !damage.touches(copy);
    }
  }

  /** What a repair said about itself. */
  record Report(boolean lossless, long lost, boolean exact, long mayRedeliver, LostList list) {}

  private enum State {
    /** Its send or its consumption was begun and not confirmed. */
    IN_DOUBT,
    STORED,
    CONSUMED,
    /** Never stored, or lost. Nothing is promised about it. */
    ABSENT
  }

  private static final class Message {
    final int size;
    final long digest;
    String queue;
    String jmsId = "";
    State state = State.IN_DOUBT;
    boolean received;

    Message(Transaction.Send send) {
      this.size = send.size();
      this.digest = Bodies.digest(Bodies.body(send.id(), send.size()));
      this.queue = send.queue();
    }
  }

  private final Map<Integer, Message> messages = new HashMap<>();
  private final Findings findings;

  Oracle(Findings findings) {
    this.findings = findings;
  }

  /** Records a transaction that was submitted, and the messages that it received. */
  void began(Transaction transaction, List<Seen> received) {
    transaction.sends().forEach(send -> messages.put(send.id(), new Message(send)));
    Set<Integer> ids = checkBodies("a consumer", received);
    findings.add(Kind.RESURRECTED, "a consumer", having(State.CONSUMED, ids));
    for (int id : ids) {
      messages.get(id).state = State.IN_DOUBT;
      messages.get(id).received = true;
    }
  }

  /** Records the commit of a transaction that {@link #began}. */
  void confirmed(Transaction transaction, List<Seen> received, List<String> jmsIds) {
    for (int i = 0; i < transaction.sends().size(); i++) {
      Message message = messages.get(transaction.sends().get(i).id());
      message.state = State.STORED;
      message.jmsId = jmsIds.isEmpty() ? "" : jmsIds.get(i);
    }
    for (Seen seen : received) {
      if (messages.containsKey(seen.id())) {
        messages.get(seen.id()).state = State.CONSUMED;
      }
    }
  }

  /** Takes back the confirmation of a commit that a power cut may have undone. */
  void doubt(Transaction transaction, List<Seen> received) {
    transaction.sends().forEach(send -> messages.get(send.id()).state = State.IN_DOUBT);
    received.forEach(seen -> messages.get(seen.id()).state = State.IN_DOUBT);
  }

  /** Returns the messages that must be in the store. */
  List<Integer> stored() {
    return having(State.STORED, messages.keySet());
  }

  /** Returns the number of stored messages in each queue that has any. */
  SortedMap<String, Integer> backlog() {
    SortedMap<String, Integer> backlog = new TreeMap<>();
    stored().forEach(id -> backlog.merge(messages.get(id).queue, 1, Integer::sum));
    return backlog;
  }

  long liveBytes() {
    return stored().stream().mapToLong(id -> messages.get(id).size).sum();
  }

  /** Checks the content of a store that has had no damage. */
  void checkExact(String context, List<Seen> content) {
    Set<Integer> ids = checkBodies(context, content);
    findings.add(Kind.LOST, context, missing(ids));
    findings.add(Kind.RESURRECTED, context, having(State.CONSUMED, ids));
  }

  /** Takes the content of the store that the seed continues with, which settles all doubt. */
  void adopt(List<Seen> content) {
    Map<Integer, String> queues = new HashMap<>();
    content.forEach(seen -> queues.put(seen.id(), seen.queue()));
    messages.forEach(
        (id, message) -> {
          if (queues.containsKey(id)) {
            message.state = State.STORED;
            message.queue = queues.get(id);
          } else if (message.state == State.IN_DOUBT && message.received) {
            message.state = State.CONSUMED;
          } else if (message.state != State.CONSUMED) {
            message.state = State.ABSENT;
          }
        });
  }

  /**
   * Checks the content of a damaged store that has opened and could be read to the end.
   *
   * @param warned whether the store has logged a warning
   */
  void checkDamagedStart(String context, List<Seen> content, Exposure exposure, boolean warned) {
    Set<Integer> ids = checkBodies(context, content);
    List<Integer> back = checkDeletions(context, ids, exposure);
    if (!warned) {
      findings.add(Kind.UNREPORTED_LOSS, context, missing(ids));
      findings.add(Kind.UNREPORTED_REDELIVERY, context, back);
    }
  }

  /** Checks a repaired store, and returns the messages that it lacks despite an intact copy. */
  List<Integer> checkRepair(String context, List<Seen> content, Exposure exposure, Report report) {
    Set<Integer> ids = checkBodies(context, content);
    List<Integer> lost = missing(ids);
    List<Integer> back = checkDeletions(context, ids, exposure);
    if (report.lossless() || (report.exact() && report.lost() < lost.size())) {
      findings.add(Kind.UNREPORTED_LOSS, context + " reports " + report.lost() + " lost", lost);
    }
    if (report.lossless() || report.mayRedeliver() < back.size()) {
      findings.add(
          Kind.UNREPORTED_REDELIVERY, context + " reports up to " + report.mayRedeliver(), back);
    }
    findings.add(
        Kind.UNNAMED_LOSS, context, filter(lost, id -> !isNamed(id, exposure, report.list())));
    List<Integer> intact = filter(lost, exposure::isIntact);
    findings.add(Kind.LOST_INTACT, context, intact);
    return intact;
  }

  /**
   * A position is enough only if the message has no JMS id, or its header is damaged. A general
   * warning is enough only if nothing is left of its queue.
   */
  private boolean isNamed(int id, Exposure exposure, LostList list) {
    Message message = messages.get(id);
    Census census = exposure.census();
    Optional<Census.Position> position = census.position(id);
    boolean needsId = !message.jmsId.isEmpty() && census.hasHeader(id, exposure::isIntact);
    if (position.isEmpty() || (needsId && !list.hasMessageId(message.jmsId))) {
      return false;
    }
    return list.covers(message.queue, position.get(), message.jmsId)
        || (list.coversUnknownQueues()
            && !census.hasEntries(position.get().destination(), exposure::isIntact));
  }

  /** Returns the consumed messages that are back. */
  private List<Integer> checkDeletions(String context, Set<Integer> ids, Exposure exposure) {
    List<Integer> back = having(State.CONSUMED, ids);
    findings.add(
        Kind.RESURRECTED,
        context,
        filter(back, id -> exposure.census().isDeletionIntact(id, exposure.damage())));
    return back;
  }

  /** Returns the stored messages that an earlier repair saved and a later one does not. */
  List<Integer> destroyed(List<Seen> earlier, List<Seen> later) {
    Set<Integer> ids = new HashSet<>();
    earlier.stream().filter(this::isRight).forEach(seen -> ids.add(seen.id()));
    later.forEach(seen -> ids.remove(seen.id()));
    return having(State.STORED, ids);
  }

  /** Checks that each message was sent like this and is there once. Returns the known ones. */
  Set<Integer> checkBodies(String context, List<Seen> content) {
    Set<Integer> ids = new HashSet<>();
    List<Integer> wrong = new ArrayList<>();
    List<Integer> repeated = new ArrayList<>();
    for (Seen seen : content) {
      if (!isRight(seen)) {
        wrong.add(seen.id());
      }
      if (messages.containsKey(seen.id()) && !ids.add(seen.id())) {
        repeated.add(seen.id());
      }
    }
    findings.add(Kind.WRONG_BODY, context, wrong);
    findings.add(Kind.RESURRECTED, context + " has duplicates", repeated);
    return ids;
  }

  private boolean isRight(Seen seen) {
    Message sent = messages.get(seen.id());
    return sent != null
        && sent.digest == seen.digest()
        && (sent.queue.equals(seen.queue()) || seen.queue().startsWith(LOST_AND_FOUND));
  }

  private List<Integer> missing(Set<Integer> present) {
    return filter(stored(), id -> !present.contains(id));
  }

  private List<Integer> having(State state, Collection<Integer> ids) {
    return filter(ids, id -> messages.get(id).state == state);
  }

  private static List<Integer> filter(Collection<Integer> ids, Predicate<Integer> test) {
    return ids.stream().filter(test).toList();
  }
}
