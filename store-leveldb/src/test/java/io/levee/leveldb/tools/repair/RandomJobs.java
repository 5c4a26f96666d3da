package io.levee.leveldb.tools.repair;

import io.levee.leveldb.LevelDbMessageStore;
import io.levee.store.BranchId;
import io.levee.store.Bytes;
import io.levee.store.Destination;
import io.levee.store.DestinationOptions;
import io.levee.store.Message;
import io.levee.store.MessageIdentity;
import io.levee.store.StoreTransaction;
import io.levee.store.WorkQueue;
import java.util.Random;

/** Random work with delayed jobs. Identities are few, so that they are often used again. */
final class RandomJobs {

  private static final int LANES = 2;

  private RandomJobs() {}

  static void step(LevelDbMessageStore store, Random random) {
    Destination queue = Destination.queue("jobs-" + random.nextInt(2));
    store.declare(queue, DestinationOptions.DEFAULT.withLanes(LANES));
    int choice = random.nextInt(200);
    if (choice < 120) {
      StoreTransaction transaction = store.begin();
      if (choice < 75) {
        transaction.enqueueAfter(queue, message(random), delayMillis(random));
      } else if (choice < 95) {
        transaction.enqueue(queue, message(random));
      } else {
        transaction.cancelDelayed(queue, identity(random));
      }
      transaction.commit();
    } else if (choice < 185) {
      consume(store.workQueue(queue), random);
    } else if (choice < 193) {
      prepare(store, queue, random);
    } else if (choice < 197) {
      store.purge(queue);
    } else if (choice < 198) {
      store.remove(queue);
    } else {
      store.runHousekeeping();
    }
  }

  private static void consume(WorkQueue queue, Random random) {
    queue
        .receive(0)
        .ifPresent(delivery -> {
          switch (random.nextInt(3)) {
            case 0 -> queue.acknowledge(delivery);
            case 1 -> queue.release(delivery, delayMillis(random));
            default -> queue.retry(delivery, "failed");
          }
        });
  }

  private static void prepare(LevelDbMessageStore store, Destination queue, Random random) {
    BranchId xid = new BranchId(7, Bytes.utf8(queue.name()), Bytes.EMPTY);
    if (store.dtx().find(xid).isPresent()) {
      store.dtx().commit(xid);
    } else {
      StoreTransaction work = store.begin();
      work.enqueueAfter(queue, message(random), delayMillis(random));
      store.dtx().prepare(xid, work);
    }
  }

  private static long delayMillis(Random random) {
    return 1L + random.nextInt(random.nextBoolean() ? 40 : 600);
  }

  private static Message message(Random random) {
    byte[] body = new byte[random.nextInt(4) == 0 ? random.nextInt(3000) : random.nextInt(90)];
    random.nextBytes(body);
    Message message = Message.of(Bytes.EMPTY, Bytes.wrap(body)).inLane(random.nextInt(LANES));
    return random.nextInt(3) == 0 ? message : message.withIdentity(identity(random));
  }

  private static MessageIdentity identity(Random random) {
    return MessageIdentity.of("jobs", random.nextInt(25));
  }
}
