package io.levee.perf;

import static io.levee.perf.ByteCosts.READ;
import static io.levee.perf.ByteCosts.WRITE_BATCHES;
import static io.levee.perf.ByteCosts.WRITE_EACH;
import static io.levee.perf.Feature.BATCH;
import static io.levee.perf.Feature.BODY_BYTES;
import static io.levee.perf.Feature.timed;

import io.levee.dtx.XaResourceManager;
import io.levee.dtx.XaSession;
import io.levee.leveldb.LevelDbMessageStore;
import io.levee.leveldb.StoreOptions;
import io.levee.perf.Feature.Side;
import io.levee.perf.peer.Load;
import io.levee.perf.peer.Payload;
import io.levee.perf.peer.StorePeer;
import io.levee.perf.peer.StorePeers;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.MessageStore;
import io.levee.store.PageRequest;
import io.levee.store.QueueConsumer;
import io.levee.store.StoreTransaction;
import io.levee.store.StoredMessage;
import io.levee.store.WorkQueue;
import io.levee.store.topic.GroupOptions;
import io.levee.store.topic.Seek;
import io.levee.store.topic.Settlement;
import io.levee.store.topic.Topic;
import io.levee.store.topic.TopicConsumer;
import io.levee.store.topic.TopicMessage;
import io.levee.store.topic.TopicOptions;
import io.levee.store.topic.TopicPage;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.ObjIntConsumer;
import javax.transaction.xa.XAException;
import javax.transaction.xa.XAResource;
import javax.transaction.xa.Xid;

/** The features of the embedded store. Each measurement has a new store. */
final class LibraryFeatures {

  private interface OnStore {
    double seconds(MessageStore store, int n) throws Exception;
  }

  static final Destination QUEUE = Destination.queue("orders");
  static final Payload PAYLOAD = new Payload(BODY_BYTES);

  private static final Destination FAILED = Destination.deadLetterChannel("failed");
  private static final int WORKERS = 4;

  private static final Side KAHADB =
      new Side(
          "KahaDB",
          false,
          (bench, n) -> {
            try (StorePeer store =
                StorePeers.open("kahadb", bench.scratch("store"), PAYLOAD, StoreOptions.DEFAULT)) {
              StorePeer.Producer producer = store.producer(0);
              return timed(
                  n,
                  () -> {
                    int sent = 0;
                    for (int i = 0; i < n; i++) {
                      sent += producer.send();
                    }
                    return sent;
                  });
            }
          });

  static final List<Feature> ALL =
      List.of(
          row("library-send", 200, KAHADB, (store, n) -> send(store, n, 1)),
          row("library-send-batches", 2000, WRITE_BATCHES, (store, n) -> send(store, n, BATCH)),
          row(
              "library-browse",
              2000,
              READ,
              (store, n) -> {
                Load.fill(store, QUEUE, PAYLOAD, n);
                return timed(n, () -> browse(store, QUEUE).size());
              }),
          row(
              "library-acknowledge",
              2000,
              WRITE_BATCHES,
              (store, n) -> {
                Load.fill(store, QUEUE, PAYLOAD, n);
                return timed(
                    0,
                    () -> {
                      List<StoredMessage> all = browse(store, QUEUE);
                      commit(store, n, BATCH, (tx, i) -> tx.acknowledge(all.get(i).position()));
                      return size(store, QUEUE);
                    });
              }),
          row(
              "library-work-queue",
              200,
              WRITE_EACH,
              (store, n) -> {
                Load.fill(store, QUEUE, PAYLOAD, n);
                return timed(
                    0,
                    () -> {
                      QueueConsumer.start(store, QUEUE, WORKERS, (_, _) -> Settlement.ACKNOWLEDGE)
                          .drain();
                      return size(store, QUEUE);
                    });
              }),
          row(
              "library-delayed",
              1000,
              WRITE_BATCHES,
              (store, n) ->
                  timed(
                      0,
                      () -> {
                        commit(
                            store,
                            n,
                            BATCH,
                            (tx, i) -> tx.enqueueAfter(QUEUE, PAYLOAD.message(i), 1));
                        WorkQueue queue = store.workQueue(QUEUE);
                        commit(
                            store,
                            n,
                            BATCH,
                            (tx, _) ->
                                tx.acknowledge(
                                    queue
                                        .receive(ManagedBroker.PATIENCE.toMillis())
                                        .orElseThrow()));
                        return size(store, QUEUE);
                      })),
          row(
              "library-dead-letters",
              1000,
              WRITE_BATCHES,
              (store, n) -> {
                Load.fill(store, QUEUE, PAYLOAD, n);
                return timed(n, () -> deadLetter(store, n));
              }),
          row(
              "library-retry",
              1000,
              WRITE_BATCHES,
              (store, n) -> {
                Load.fill(store, QUEUE, PAYLOAD, n);
                deadLetter(store, n);
                return timed(
                    n,
                    () -> {
                      List<StoredMessage> all = browse(store, FAILED);
                      commit(
                          store,
                          n,
                          BATCH,
                          (tx, i) -> tx.restore(all.get(i).position(), Optional.empty()));
                      return size(store, QUEUE);
                    });
              }),
          row(
              "library-log-append",
              2000,
              WRITE_BATCHES,
              (store, n) -> timed(n, () -> log(store, n).info().count())),
          row(
              "library-log-read",
              2000,
              READ,
              (store, n) -> {
                Topic topic = log(store, n);
                return timed(
                    n,
                    () -> {
                      int read = 0;
                      for (TopicPage page = topic.read(Seek.beginning(), BATCH);
                          !page.messages().isEmpty();
                          page = topic.read(page.next(), BATCH)) {
                        read += page.messages().size();
                      }
                      return read;
                    });
              }),
          row(
              "library-log-group",
              200,
              WRITE_EACH,
              (store, n) -> {
                var group =
                    log(store, n)
                        .createGroup("workers", GroupOptions.withAckDeadlineMillis(60_000));
                return timed(
                    n,
                    () -> {
                      TopicConsumer.start(
                              store,
                              group,
                              WORKERS,
                              (_, tx) -> {
                                tx.enqueue(QUEUE, PAYLOAD.message(0));
                                return Settlement.ACKNOWLEDGE;
                              })
                          .drain();
                      return size(store, QUEUE);
                    });
              }),
          row(
              "library-collections",
              1000,
              WRITE_BATCHES,
              (store, n) -> {
                store.collections().declare("stock");
                return timed(
                    n,
                    () -> {
                      commit(
                          store,
                          n,
                          BATCH,
                          (tx, i) ->
                              tx.put("stock", Bytes.utf8("key" + i), Bytes.wrap(PAYLOAD.body(i))));
                      return store.collections().find("stock").orElseThrow().count();
                    });
              }),
          row(
              "library-xa",
              100,
              WRITE_EACH,
              (store, n) -> {
                try (XaSession session = new XaResourceManager(store).openSession()) {
                  return timed(
                      n,
                      () -> {
                        for (int i = 0; i < n; i++) {
                          session.resource().commit(prepare(session), false);
                        }
                        return size(store, QUEUE);
                      });
                }
              }));

  private LibraryFeatures() {}

  private static Feature row(String name, int size, Side peer, OnStore work) {
    return new Feature(
        name,
        size,
        peer,
        (bench, n) -> {
          try (MessageStore store = open(bench.scratch("store"))) {
            return work.seconds(store, n);
          }
        });
  }

  static MessageStore open(Path directory) {
    MessageStore store = LevelDbMessageStore.open(directory, StoreOptions.DEFAULT);
    store.declare(QUEUE);
    return store;
  }

  /** Commits {@code n} operations, with a sync for each {@code batch}. */
  static void commit(
      MessageStore store, int n, int batch, ObjIntConsumer<StoreTransaction> operation) {
    for (int first = 0; first < n; first += batch) {
      StoreTransaction transaction = store.begin();
      for (int i = first; i < Math.min(n, first + batch); i++) {
        operation.accept(transaction, i);
      }
      transaction.commit();
    }
  }

  /** Prepares a branch that sends one message. */
  static Xid prepare(XaSession session) throws XAException {
    Xid xid = BrokerFeatures.newXid();
    session.resource().start(xid, XAResource.TMNOFLAGS);
    session.transaction().enqueue(QUEUE, PAYLOAD.message(0));
    session.resource().end(xid, XAResource.TMSUCCESS);
    session.resource().prepare(xid);
    return xid;
  }

  private static double send(MessageStore store, int n, int batch) throws Exception {
    return timed(
        n,
        () -> {
          commit(store, n, batch, (tx, i) -> tx.enqueue(QUEUE, PAYLOAD.message(i)));
          return size(store, QUEUE);
        });
  }

  private static long deadLetter(MessageStore store, int n) {
    store.declare(FAILED);
    List<StoredMessage> all = browse(store, QUEUE);
    commit(store, n, BATCH, (tx, i) -> tx.deadLetter(all.get(i).position(), FAILED.name(), "bad"));
    return size(store, FAILED);
  }

  /** Reads all messages with their bodies. */
  private static List<StoredMessage> browse(MessageStore store, Destination destination) {
    List<StoredMessage> all = new ArrayList<>();
    for (boolean more = true; more; ) {
      long after = all.isEmpty() ? 0 : all.getLast().position().sequence();
      var page = store.browse(destination, PageRequest.after(after, BATCH));
      page.items().forEach(message -> all.add(message.withBody(store.readBody(message))));
      more = page.more();
    }
    return all;
  }

  private static Topic log(MessageStore store, int n) {
    Topic topic = store.topics().createIfAbsent("events", TopicOptions.KEEP_ALL);
    commit(
        store,
        n,
        BATCH,
        (tx, i) -> tx.append("events", TopicMessage.of(Bytes.wrap(PAYLOAD.body(i)))));
    return topic;
  }

  private static long size(MessageStore store, Destination destination) {
    return store.find(destination).orElseThrow().messageCount();
  }
}
