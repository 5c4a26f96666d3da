package io.levee.cli.transfer.dump;

import io.levee.activemq.admin.MessageScan;
import io.levee.activemq.schema.PriorityBand;
import io.levee.cli.message.Bookmark;
import io.levee.cli.message.DelayedJobSource;
import io.levee.cli.message.DestinationSource;
import io.levee.cli.message.FoundMessage;
import io.levee.cli.message.JmsMessage;
import io.levee.cli.message.RawBody;
import io.levee.cli.transfer.format.Address;
import io.levee.cli.transfer.format.JmsCodec;
import io.levee.cli.transfer.format.JmsFields;
import io.levee.cli.transfer.format.JmsNames;
import io.levee.cli.transfer.format.JsonLinesWriter;
import io.levee.cli.transfer.format.JsonObject;
import io.levee.cli.transfer.format.OptionFields;
import io.levee.cli.transfer.format.RecordType;
import io.levee.cli.transfer.format.Totals;
import io.levee.cli.transfer.format.Totals.Unit;
import io.levee.cli.transfer.scan.ExportSource;
import io.levee.cli.transfer.scan.SubscriptionScan;
import io.levee.store.Bytes;
import io.levee.store.DelayedJob;
import io.levee.store.Destination;
import io.levee.store.DestinationInfo;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.MessageStore;
import io.levee.store.PriorityLanes;
import io.levee.store.StoredMessage;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Exports queues, JMS topics and dead-letter channels. */
final class DestinationExport {

  private static final int PAGE = 1_000;

  private final ExportSource source;
  private final ExportFilter filter;
  private final MessageStore store;
  private final JmsCodec codec;
  private final JsonLinesWriter out;
  private final Totals totals;
  private final Runnable step;

  DestinationExport(
      ExportSource source, ExportFilter filter, JsonLinesWriter out, Totals totals, Runnable step) {
    this.source = source;
    this.filter = filter;
    this.store = source.store();
    this.codec = source.newCodec();
    this.out = out;
    this.totals = totals;
    this.step = step;
  }

  void run() throws IOException {
    List<DestinationInfo> destinations = source.destinations();
    for (DestinationInfo info : destinations) {
      boolean priorities = PriorityLanes.wereAdded(store, info);
      JsonObject options = OptionFields.of(PriorityLanes.declared(store, info));
      out.write(
          record(RecordType.DESTINATION, info)
              .put("options", JmsCodec.isBrokers(info) && !priorities ? null : options)
              .flag("priorities", priorities));
      totals.add(Unit.DESTINATIONS);
    }
    // An import passes dead letters through their origins, where no identity may collide yet.
    for (DestinationInfo info : destinations) {
      if (isChannel(info)) {
        deadLetters(info);
      }
    }
    for (DestinationInfo info : destinations) {
      if (!isChannel(info)) {
        messages(info);
        delayedJobs(info);
      }
      Optional<Message> retained = store.retained(info.destination());
      if (retained.isPresent()
          && takes(info.destination().toString(), () -> found(retained.get()))) {
        retained(info, retained.get());
      }
    }
  }

  private boolean takes(String from, Supplier<FoundMessage> message) {
    step.run();
    return filter.takes(from, message);
  }

  /** A retained message has no position, and no time of arrival. */
  private static FoundMessage found(Message retained) {
    return FoundMessage.detached(
        Bookmark.START, Map.of("header", retained.header()), body(retained), Optional.empty());
  }

  private static RawBody body(Message retained) {
    return RawBody.of(((Message.Inline) retained.body()).bytes());
  }

  private static boolean isChannel(DestinationInfo info) {
    return info.destination().kind() == Destination.Kind.DEAD_LETTER_CHANNEL;
  }

  private static JsonObject record(RecordType type, DestinationInfo info) {
    return JsonObject.of(type, Address.of(info.destination()));
  }

  private void messages(DestinationInfo info) throws IOException {
    List<SubscriptionScan> subscriptions = SubscriptionScan.of(store, info);
    for (int i = 0; i < subscriptions.size(); i++) {
      subscription(info, subscriptions.get(i), i + 1);
    }
    boolean queue = info.destination().kind() == Destination.Kind.QUEUE;
    boolean jms =
        JmsCodec.isBrokers(info) && (queue || !subscriptions.isEmpty() || source.isSelection());
    long left = info.messageCount();
    DestinationSource view = new DestinationSource(store, info);
    String name = view.name();
    filter.search().findOwnIds(view);
    // A limit must end at the same message as in a browse or an edit.
    for (MessageScan scan = new MessageScan(store, info, queue && filter.isLimited());
        filter.hasRoom() && scan.hasNext();
        left--) {
      StoredMessage message = scan.next();
      step.run();
      long sequence = message.position().sequence();
      boolean needed = subscriptions.isEmpty();
      List<Integer> acknowledgedBy = new ArrayList<>();
      for (int i = 0; i < subscriptions.size(); i++) {
        if (subscriptions.get(i).isPending(sequence, left)) {
          needed = true;
        } else if (sequence >= subscriptions.get(i).firstPending()) {
          acknowledgedBy.add(i + 1);
        }
      }
      // One that is not needed is consumed, and only waits to be erased.
      if (needed
          && filter.search().mayAccept(message)
          && filter.takes(name, () -> view.found(message))) {
        message(info, message, jms, acknowledgedBy);
      }
    }
  }

  private void subscription(DestinationInfo topic, SubscriptionScan scan, int number)
      throws IOException {
    JsonObject record = record(RecordType.SUBSCRIPTION, topic);
    scan.toJms()
        .filter(jms -> JmsCodec.isBrokers(topic))
        .ifPresentOrElse(
            jms -> {
              String subscribed = JmsNames.of(jms.getSubscribedDestination());
              record
                  .put("clientId", jms.getClientId())
                  .put("name", jms.getSubscriptionName())
                  .put("selector", jms.getSelector())
                  .flag("noLocal", jms.isNoLocal())
                  .flag("noLocalUnknown", scan.isNoLocalUnknown())
                  .put(
                      "subscribedDestination",
                      topic.destination().toString().equals(subscribed) ? null : subscribed);
            },
            () -> record.put("name", scan.info().name()).put("data", scan.info().data()));
    out.write(record.put("number", number).put("firstPending", scan.firstPending()));
    totals.add(Unit.SUBSCRIPTIONS);
  }

  private void message(
      DestinationInfo info, StoredMessage stored, boolean jms, List<Integer> acknowledgedBy)
      throws IOException {
    Optional<JmsMessage> message =
        jms ? codec.decode(stored.header(), RawBody.of(store, stored)) : Optional.empty();
    List<Bytes> pendingFor =
        info.destination().kind() == Destination.Kind.TOPIC
            ? source.pendingFor(stored.position())
            : List.of();
    JsonObject record =
        record(message.isPresent() ? RecordType.MESSAGE : RecordType.ENTRY, info)
            .put("sequence", stored.position().sequence())
            .put("acknowledgedBy", acknowledgedBy.isEmpty() ? null : acknowledgedBy)
            .put("pendingFor", pendingFor.isEmpty() ? null : pendingFor);
    if (store.delays().retryCount(info.destination()) > 0) {
      record.number("retryAt", store.delays().retryDueAt(stored.position()).orElse(0));
    }
    if (message.isPresent()) {
      record.flag(
          "prioritized",
          info.options().lanes() > 1 && stored.position().lane() != PriorityBand.DEFAULT.lane());
      write(JmsFields.write(record, message.get(), info.destination().toString()));
    } else {
      write(entry(record.put("storedAt", stored.storedAtMillis()), stored));
    }
  }

  private void delayedJobs(DestinationInfo queue) throws IOException {
    DelayedJobSource view = new DelayedJobSource(store.delays(), queue);
    Deque<DelayedJob> page = new ArrayDeque<>();
    DelayedJob.Key last = new DelayedJob.Key(0, 0);
    for (long read = 0; filter.hasRoom(); read++) {
      if (page.isEmpty()) {
        page.addAll(store.delays().jobsAfter(queue.destination(), last, PAGE).items());
      }
      if (page.isEmpty()) {
        if (read != queue.delayedCount()) {
          throw new IOException(
              "%s should hold %d delayed jobs, but %d were found. Run 'levee check', and 'levee repair' if it reports damage."
                  .formatted(queue.destination(), queue.delayedCount(), read));
        }
        return;
      }
      DelayedJob job = page.remove();
      last = job.key();
      if (!takes(view.name(), () -> view.found(job))) {
        continue;
      }
      JsonObject record =
          record(RecordType.DELAYED_ENTRY, queue)
              .put("dueAt", job.key().dueAtMillis())
              .put("storedAt", job.storedAtMillis());
      write(
          identity(record, job.identity())
              .number("lane", job.lane())
              .number("expiration", job.expiresAtMillis())
              .put("header", job.header().isEmpty() ? null : job.header())
              .body(RawBody.of(store.delays(), queue.destination(), job)));
      totals.add(Unit.DELAYED_JOBS);
    }
  }

  private void deadLetters(DestinationInfo channel) throws IOException {
    DestinationSource view = new DestinationSource(store, channel);
    source.forEachLetter(
        channel.destination(),
        letter -> {
          JsonObject record =
              record(RecordType.DEAD_LETTER, channel)
                  .put("origin", letter.origin().toString())
                  .put("reason", letter.reason())
                  .put("deadLetteredAt", letter.deadLetteredAtMillis());
          if (takes(view.name(), () -> view.found(letter))) {
            write(entry(record, letter.message()));
          }
          return filter.hasRoom();
        });
  }

  private JsonObject entry(JsonObject record, StoredMessage stored) throws IOException {
    return identity(record, stored.identity())
        .number("lane", stored.position().lane())
        .number("expiration", stored.expiresAtMillis())
        .number("redeliveryCount", stored.redeliveries())
        .put("header", stored.header().isEmpty() ? null : stored.header())
        .body(RawBody.of(store, stored));
  }

  private void retained(DestinationInfo info, Message message) throws IOException {
    write(
        identity(record(RecordType.RETAINED, info), message.identity())
            .number("lane", message.lane())
            .number("expiration", message.expiresAtMillis())
            .put("header", message.header().isEmpty() ? null : message.header())
            .body(body(message)));
  }

  private static JsonObject identity(JsonObject record, Optional<MessageIdentity> identity) {
    identity.ifPresent(
        id -> record.put("producer", id.producer()).put("producerSequence", id.sequence()));
    return record;
  }

  private void write(JsonObject message) throws IOException {
    out.write(message);
    totals.add(Unit.MESSAGES);
  }
}
